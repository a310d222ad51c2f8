import { crc32 } from 'node:zlib'
import type { LogIndex } from '@copycat/utils'
import {
  blockHeaderBytes,
  decodeBlockHeader,
  decodeSegmentHeader,
  type LogOwner,
  parseSegmentFileName,
  segmentHeaderBytes,
  segmentSeed,
} from '@copycat/storage/test/white-box'
import { folderOf } from './name-table.ts'

/** The durable files of a disk. */
export interface DurableFiles {
  durablePaths(): readonly string[]
  durableFile(path: string): Uint8Array | undefined
}

/**
 * Byte offsets in a log segment's header: of the cluster id, the incarnation (both in ASCII), the file size, and the member
 * id.
 */
const clusterOffset = 40
const incarnationOffset = 72
const sizeOffset = 88
const memberOffset = 32

/** The magic number of a log block's header, and byte offsets in it: first index, entry count, synced index and body length. */
const blockMagic = 0x4b4c4243
const firstIndexOffset = 8
const countOffset = 16
const markOffset = 40
const bodyBytesOffset = 48

/**
 * Paths of the segments that a recovery of the log would read, by first index. Of each segment, only the newest generation
 * counts.
 */
export function segmentPaths(files: DurableFiles, folder: string): readonly string[] {
  const newest = new Map<LogIndex, { readonly path: string; readonly generation: number }>()
  for (const path of files.durablePaths()) {
    if (folderOf(path) !== folder) continue

    const parsed = parseSegmentFileName(path.slice(folder.length + 1))
    if (parsed === undefined) continue

    const known = newest.get(parsed.firstIndex)
    if (known === undefined || known.generation < parsed.generation)
      newest.set(parsed.firstIndex, { path, generation: parsed.generation })
  }

  return [...newest].sort(([a], [b]) => a - b).map(([, { path }]) => path)
}

/**
 * Whether a recovery is certain to notice that these bytes of a segment have changed. A change of the segment's header is always
 * noticed. A change of blocks is noticed only if a block header in the same segment, outside of the range, records them as
 * synced. (Headers in later segments do not count, because a truncation may remove those.) Any other corrupt block could be an
 * unfinished write.
 */
export function isNoticed(segment: Uint8Array, offset: number, length: number): boolean {
  const end = offset + length
  if (end <= segmentHeaderBytes) return true
  if (offset < segmentHeaderBytes) return false

  const last = lastIndexBefore(segment, end)
  const seed = seedOf(segment)
  if (last === undefined || seed === undefined || !isMarked(segment, seed, last, offset, end)) return false

  let covered = segmentHeaderBytes
  while (covered < end) {
    const block = decodeBlockHeader(segment, covered, seed, crc32)
    if (block === undefined) return false

    const body = covered + blockHeaderBytes
    if (crc32(segment.subarray(body, body + block.bodyBytes)) !== block.bodyCrc) return false

    covered = body + block.bodyBytes
  }

  return true
}

/**
 * The highest index of the blocks that start before `end`, according to their headers. Undefined when the headers do not form a
 * chain.
 */
function lastIndexBefore(segment: Uint8Array, end: number): LogIndex | undefined {
  const view = new DataView(segment.buffer, segment.byteOffset, segment.length)
  let last = 0
  for (let at = segmentHeaderBytes; at < end;) {
    if (at + blockHeaderBytes > segment.length || view.getUint32(at, true) !== blockMagic) return undefined

    // Count an empty block (a sync mark) as one entry: if it is corrupt, recovery misses the entry that follows it.
    last = Math.max(last, safeInteger(view, at + firstIndexOffset) + Math.max(1, safeInteger(view, at + countOffset)) - 1)
    at += blockHeaderBytes + view.getUint32(at + bodyBytesOffset, true)
  }

  return last
}

/**
 * Whether a valid header outside of the range says that this index, or a higher one, was synced. The index is compared first,
 * because that excludes most headers without computing their checksums.
 */
function isMarked(segment: Uint8Array, seed: number, index: LogIndex, from: number, to: number): boolean {
  const view = new DataView(segment.buffer, segment.byteOffset, segment.length)
  const first = blockMagic & 0xff
  for (
    let at = segment.indexOf(first, segmentHeaderBytes);
    at !== -1 && at + blockHeaderBytes <= segment.length;
    at = segment.indexOf(first, at + 1)
  ) {
    if (view.getUint32(at, true) !== blockMagic || safeInteger(view, at + markOffset) < index) continue
    if ((at + blockHeaderBytes <= from || at >= to) && decodeBlockHeader(segment, at, seed, crc32) !== undefined) return true
  }

  return false
}

function safeInteger(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * 0x1_0000_0000
}

/** The seed of a segment's checksums, read from its header; undefined when the header is corrupt. */
function seedOf(segment: Uint8Array): number | undefined {
  if (segment.length < segmentHeaderBytes) return undefined

  const owner: LogOwner = {
    clusterId: asciiAt(segment, clusterOffset, incarnationOffset),
    memberId: new DataView(segment.buffer, segment.byteOffset).getUint32(memberOffset, true),
    incarnation: asciiAt(segment, incarnationOffset, sizeOffset),
  }
  const header = decodeSegmentHeader(segment.subarray(0, segmentHeaderBytes), owner, crc32)
  return header === undefined || 'newer' in header ? undefined : segmentSeed(owner, header, crc32)
}

function asciiAt(bytes: Uint8Array, from: number, to: number): string {
  const end = bytes.indexOf(0, from)
  return String.fromCharCode(...bytes.subarray(from, end === -1 ? to : Math.min(end, to)))
}
