import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import type { LogPosition } from '@copycat/raft-types'
import { type Checksum, textBytes } from '../checksum.ts'
import { formatVersion } from '../format-version.ts'

/**
 * The file of a snapshot: a header, chunks, and an end. Integers are little endian. Nothing in it depends on the member.
 *
 * - Header, 72 bytes: u32 magic `CSNP`, u32 version, u64 index, u64 term, u64 size of the file, 32 bytes cluster id as text,
 *   u32 zero,
 *   u32 checksum of the 68 bytes before.
 * - Chunk, 16 bytes and the data: u32 magic `CSNC`, u32 bytes of the data, u32 checksum of the data, u32 checksum of the 12 bytes
 *   before, continued from this field of the chunk before; the first chunk continues from the checksum of the text
 *   `cluster/index/term`. So chunks of two files never fit together.
 * - End, 32 bytes: u32 magic `CSNE`, u32 zero, u64 number of chunks, u64 size of the file, u32 checksum field of the last
 *   chunk, u32
 *   checksum of the 28 bytes before, continued from the checksum of the text `cluster/index/term`.
 */
export const snapshotHeaderBytes = 72
export const chunkHeaderBytes = 16
export const snapshotEndBytes = 32

const headerMagic = 0x504e5343
const chunkMagic = 0x434e5343
const endMagic = 0x454e5343

/** Identifies the state in a snapshot: the cluster, and the last entry that it covers. */
export interface SnapshotSubject extends LogPosition {
  readonly clusterId: string
}

/** The initial value of the checksum chain over a snapshot's chunks. */
export function snapshotSeed({ clusterId, index, term }: SnapshotSubject, checksum: Checksum): number {
  return checksum(textBytes(`${clusterId}/${index}/${term}`))
}

export function encodeSnapshotHeader(subject: SnapshotSubject, size: number, checksum: Checksum): Uint8Array {
  const bytes = new Uint8Array(snapshotHeaderBytes)
  const view = new DataView(bytes.buffer)

  view.setUint32(0, headerMagic, true)
  view.setUint32(4, formatVersion, true)
  writeSafeInteger(view, 8, subject.index)
  writeSafeInteger(view, 16, subject.term)
  writeSafeInteger(view, 24, size)
  bytes.set(textBytes(subject.clusterId), 32)

  view.setUint32(68, checksum(bytes.subarray(0, 68)), true)
  return bytes
}

/** The fields of a snapshot's header. */
export interface SnapshotHeader extends SnapshotSubject {
  readonly version: number
  readonly size: number
}

/** @returns undefined when the header is corrupt. */
export function decodeSnapshotHeader(bytes: Uint8Array, checksum: Checksum): SnapshotHeader | undefined {
  if (bytes.length < snapshotHeaderBytes) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset, snapshotHeaderBytes)
  if (view.getUint32(0, true) !== headerMagic || view.getUint32(68, true) !== checksum(bytes.subarray(0, 68))) return undefined

  return {
    version: view.getUint32(4, true),
    index: readSafeInteger(view, 8),
    term: readSafeInteger(view, 16),
    size: readSafeInteger(view, 24),
    clusterId: String.fromCharCode(...bytes.subarray(32, 64)),
  }
}

/** A decoded chunk header, with the checksum (`chain`) that seeds the next chunk's header checksum. */
export interface ChunkHeader {
  readonly length: number
  readonly dataChecksum: number
  readonly chain: number
}

/**
 * Writes a chunk with its header to the start of `bytes`.
 * @param chain the `chain` of the previous chunk, or the seed for the first one.
 * @returns the `chain` of this chunk.
 */
export function writeChunk(bytes: Uint8Array, data: Uint8Array, chain: number, checksum: Checksum): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, chunkHeaderBytes)
  view.setUint32(0, chunkMagic, true)
  view.setUint32(4, data.length, true)
  view.setUint32(8, checksum(data), true)

  const next = checksum(bytes.subarray(0, 12), chain)
  view.setUint32(12, next, true)
  bytes.set(data, chunkHeaderBytes)
  return next
}

/** @returns undefined when the header is corrupt, or does not follow the chunk with the checksum `chain`. */
export function decodeChunkHeader(bytes: Uint8Array, chain: number, checksum: Checksum): ChunkHeader | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, chunkHeaderBytes)
  const next = view.getUint32(12, true)
  if (view.getUint32(0, true) !== chunkMagic || next !== checksum(bytes.subarray(0, 12), chain)) return undefined
  return { length: view.getUint32(4, true), dataChecksum: view.getUint32(8, true), chain: next }
}

/** The fields of a snapshot file's trailer. */
export interface SnapshotEnd {
  readonly chunks: number
  readonly size: number
  /** The checksum field of the last chunk. */
  readonly chain: number
}

export function encodeSnapshotEnd({ chunks, size, chain }: SnapshotEnd, seed: number, checksum: Checksum): Uint8Array {
  const bytes = new Uint8Array(snapshotEndBytes)
  const view = new DataView(bytes.buffer)

  view.setUint32(0, endMagic, true)
  writeSafeInteger(view, 8, chunks)
  writeSafeInteger(view, 16, size)
  view.setUint32(24, chain, true)

  view.setUint32(28, checksum(bytes.subarray(0, 28), seed), true)
  return bytes
}

/**
 * Decodes the trailer of a snapshot file.
 * @returns undefined when it is corrupt or missing.
 */
export function decodeSnapshotEnd(bytes: Uint8Array, seed: number, checksum: Checksum): SnapshotEnd | undefined {
  if (bytes.length < snapshotEndBytes) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset, snapshotEndBytes)
  if (view.getUint32(0, true) !== endMagic || view.getUint32(28, true) !== checksum(bytes.subarray(0, 28), seed)) return undefined

  return { chunks: readSafeInteger(view, 8), size: readSafeInteger(view, 16), chain: view.getUint32(24, true) }
}

/** Name of a snapshot's file. */
export function snapshotFileName({ index, term }: LogPosition): string {
  return `${String(index).padStart(20, '0')}-${term}.snap`
}

/**
 * Reads the name of a snapshot's file.
 * @returns undefined for other files.
 */
export function parseSnapshotFileName(name: string): LogPosition | undefined {
  const match = /^(\d{20})-(\d+)\.snap$/.exec(name)
  return match === null ? undefined : { index: Number(match[1]), term: Number(match[2]) }
}

/** Name of a snapshot's file while it is being written (`tmp`, with a serial number) or received (`part`, with its size). */
export function unfinishedName(position: LogPosition, number: number, extension: 'tmp' | 'part'): string {
  return `${snapshotFileName(position)}-${number}.${extension}`
}

/** Whether {@link unfinishedName} makes this name. */
export function isUnfinishedName(name: string): boolean {
  return /^\d{20}-\d+\.snap-\d+\.(tmp|part)$/.test(name)
}

/** Comparator that sorts snapshots from the newest to the oldest. */
export function newestFirst(a: LogPosition, b: LogPosition): number {
  return b.index === a.index ? b.term - a.term : b.index - a.index
}
