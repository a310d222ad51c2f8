import {
  encodeSnapshotEnd,
  encodeSnapshotHeader,
  snapshotEndBytes,
  snapshotHeaderBytes,
  snapshotSeed,
} from '@copycat/storage/test/white-box'
import type { LogPosition } from '@copycat/raft-types'
import { crc32 } from 'node:zlib'

const clusterId = '0123456789abcdef0123456789abcdef'

/** The file of a whole snapshot without chunks. */
export function snapshotFile(position: LogPosition): Uint8Array {
  const subject = { clusterId, ...position }
  const size = snapshotHeaderBytes + snapshotEndBytes
  const seed = snapshotSeed(subject, crc32)
  const bytes = new Uint8Array(size)
  bytes.set(encodeSnapshotHeader(subject, size, crc32))
  bytes.set(encodeSnapshotEnd({ chunks: 0, size, chain: seed }, seed, crc32), snapshotHeaderBytes)

  return bytes
}
