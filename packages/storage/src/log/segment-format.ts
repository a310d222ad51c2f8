import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import type { LogIndex, MemberId, Term } from '@copycat/utils'
import { type Checksum, textBytes } from '../checksum.ts'
import { formatVersion } from '../format-version.ts'

/** The member that a log belongs to. */
export interface LogOwner {
  readonly clusterId: string
  readonly memberId: MemberId
  readonly incarnation: string
}

/** The header of a segment. */
export interface SegmentHeader {
  readonly generation: number
  readonly firstIndex: LogIndex
  /** Term of the entry before the first one. */
  readonly previousTerm: Term
}

/** The fields of a segment's header on disk, without the cluster and member that own it. */
export interface StoredSegmentHeader extends SegmentHeader {
  /** Size of the file, in bytes. It never changes. */
  readonly size: number
}

/** Bytes of a segment's header. The first block follows it. */
export const segmentHeaderBytes = 512

const segmentMagic = 0x47455343 // 'CSEG'
/**
 * Seed for the checksums of a segment's block headers. It binds the blocks to the cluster, the member and this file: a block that
 * the disk has written to another segment is not valid there.
 */
export function segmentSeed(
  owner: LogOwner,
  { firstIndex, generation }: Pick<SegmentHeader, 'firstIndex' | 'generation'>,
  checksum: Checksum,
): number {
  return checksum(textBytes(`${owner.clusterId}/${owner.memberId}/${owner.incarnation}/${firstIndex}/${generation}`))
}

export function encodeSegmentHeader(header: StoredSegmentHeader, owner: LogOwner, checksum: Checksum): Uint8Array {
  const bytes = new Uint8Array(segmentHeaderBytes)
  const view = new DataView(bytes.buffer)

  view.setUint32(0, segmentMagic, true)
  view.setUint32(4, formatVersion, true)
  writeSafeInteger(view, 8, header.generation)
  writeSafeInteger(view, 16, header.firstIndex)
  writeSafeInteger(view, 24, header.previousTerm)
  writeSafeInteger(view, 32, owner.memberId)
  bytes.set(textBytes(owner.clusterId), 40)
  bytes.set(textBytes(owner.incarnation), 72)
  writeSafeInteger(view, 88, header.size)

  view.setUint32(segmentHeaderBytes - 4, checksum(bytes.subarray(0, segmentHeaderBytes - 4)), true)
  return bytes
}

/**
 * Reads the header of a segment.
 * @returns undefined when it is corrupt or belongs to another member; `newer` with the version when this code is too old for it.
 */
export function decodeSegmentHeader(
  bytes: Uint8Array,
  owner: LogOwner,
  checksum: Checksum,
): StoredSegmentHeader | { readonly newer: number } | undefined {
  if (bytes.length < segmentHeaderBytes) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  if (view.getUint32(0, true) !== segmentMagic) return undefined
  if (view.getUint32(segmentHeaderBytes - 4, true) !== checksum(bytes.subarray(0, segmentHeaderBytes - 4))) return undefined

  const version = view.getUint32(4, true)
  if (version > formatVersion) return { newer: version }

  const header = {
    generation: readSafeInteger(view, 8),
    firstIndex: readSafeInteger(view, 16),
    previousTerm: readSafeInteger(view, 24),
    size: readSafeInteger(view, 88),
  }

  const expected = encodeSegmentHeader(header, owner, checksum)
  return expected.every((byte, offset) => byte === bytes[offset]) ? header : undefined
}

/** The member that a segment's header names, or undefined if the header is corrupt. */
export function decodeSegmentOwner(bytes: Uint8Array, checksum: Checksum): LogOwner | undefined {
  if (bytes.length < segmentHeaderBytes) return undefined

  const textAt = (start: number, end: number): string => String.fromCharCode(...bytes.subarray(start, end).filter(Boolean))
  const memberId = new DataView(bytes.buffer, bytes.byteOffset).getUint32(32, true)
  const owner = { memberId, clusterId: textAt(40, 72), incarnation: textAt(72, 88) }
  const isValid = decodeSegmentHeader(bytes, owner, checksum) !== undefined
  return isValid ? owner : undefined
}

/** Name of a segment's file. */
export function segmentFileName(firstIndex: LogIndex, generation: number): string {
  return `${String(firstIndex).padStart(20, '0')}-${generation}.seg`
}

/**
 * Reads a segment's file name.
 * @returns undefined for other files.
 */
export function parseSegmentFileName(name: string): { readonly firstIndex: LogIndex; readonly generation: number } | undefined {
  const match = /^(\d{20})-(\d+)\.seg$/.exec(name)
  return match === null ? undefined : { firstIndex: Number(match[1]), generation: Number(match[2]) }
}
