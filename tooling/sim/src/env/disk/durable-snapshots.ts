import {
  chunkHeaderBytes,
  decodeSnapshotHeader,
  parseSnapshotFileName,
  SnapshotCheck,
  snapshotEndBytes,
  snapshotHeaderBytes,
} from '@copycat/storage/test/white-box'
import type { LogPosition } from '@copycat/raft-types'
import { crc32 } from 'node:zlib'
import type { DurableFiles } from './log-coverage.ts'
import { folderOf } from './name-table.ts'

/** Offset of the length of the data in a chunk's header. */
const chunkLengthOffset = 4

/** The path and log position of a published snapshot file, whose content may be corrupt. */
export interface SnapshotName extends LogPosition {
  readonly path: string
}

/** The snapshots that were published in this folder and would exist after a power cut, newest first. */
export function snapshotNames(files: DurableFiles, folder: string): readonly SnapshotName[] {
  const found: SnapshotName[] = []
  for (const path of files.durablePaths()) {
    const position = folderOf(path) === folder ? parseSnapshotFileName(path.slice(folder.length + 1)) : undefined
    if (position !== undefined) found.push({ ...position, path })
  }

  return found.sort((a, b) => (a.index === b.index ? b.term - a.term : b.index - a.index))
}

/** Whether every byte of a snapshot would survive a power cut now. */
export function isWholeSnapshot(files: DurableFiles, { path, index, term }: SnapshotName): boolean {
  const bytes = files.durableFile(path)
  const header = bytes === undefined ? undefined : decodeSnapshotHeader(bytes.subarray(0, snapshotHeaderBytes), crc32)
  if (bytes === undefined || header?.index !== index || header.term !== term || header.size !== bytes.length) return false

  const check = new SnapshotCheck({ path, subject: header, size: header.size }, crc32)
  try {
    check.add(bytes)
  } catch {
    return false
  }

  return check.isComplete
}

/** The chunks of each snapshot in this folder that is complete, newest first. */
export function wholeSnapshots(files: DurableFiles, folder: string): readonly (readonly Uint8Array[])[] {
  return snapshotNames(files, folder)
    .filter((snapshot) => isWholeSnapshot(files, snapshot))
    .map(({ path }) => chunksIn(files.durableFile(path)!))
}

function chunksIn(bytes: Uint8Array): readonly Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const chunks: Uint8Array[] = []
  for (let at = snapshotHeaderBytes; at < bytes.length - snapshotEndBytes;) {
    const start = at + chunkHeaderBytes
    at = start + view.getUint32(at + chunkLengthOffset, true)
    chunks.push(bytes.slice(start, at))
  }

  return chunks
}
