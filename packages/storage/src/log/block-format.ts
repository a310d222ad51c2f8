import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import type { LogIndex } from '@copycat/utils'
import type { Block, BlockKind } from '@copycat/raft-types'
import type { Checksum } from '../checksum.ts'

/** Bytes of a block's header. */
export const blockHeaderBytes = 64

/** Bytes that a block takes in a segment: header and body. */
export function storedBytes({ body }: Pick<Block, 'body'>): number {
  return blockHeaderBytes + body.length
}

export const blockMagic = 0x4b4c4243 // 'CBLK'

const kinds: readonly (BlockKind | 'mark')[] = ['commands', 'noop', 'configuration', 'session', 'tick', 'mark', 'control']

/** A block as it is stored in a segment, without its body. */
export interface StoredBlock extends Omit<Block, 'kind' | 'body'> {
  readonly kind: BlockKind | 'mark'
  readonly bodyBytes: number
  /**
   * The highest index that was known to be synced when the block was written. Recovery uses it to tell corruption from a torn
   * write.
   */
  readonly syncedIndex: LogIndex
}

/** Makes a block from its stored header and its body. */
export function toBlock(stored: StoredBlock, body: Uint8Array): Block {
  const { kind, firstIndex, count, term, time, bodyCrc } = stored
  return { kind: kind as Block['kind'], firstIndex, count, term, time, body, bodyCrc }
}

/** Writes the header of a block at `offset`. The body follows it. */
export function encodeBlockHeader(
  bytes: Uint8Array,
  view: DataView,
  offset: number,
  block: StoredBlock,
  seed: number,
  checksum: Checksum,
): void {
  view.setUint32(offset, blockMagic, true)
  view.setUint8(offset + 4, kinds.indexOf(block.kind))
  view.setUint8(offset + 5, 0)
  view.setUint16(offset + 6, 0, true)
  writeSafeInteger(view, offset + 8, block.firstIndex)
  writeSafeInteger(view, offset + 16, block.count)
  writeSafeInteger(view, offset + 24, block.term)
  writeSafeInteger(view, offset + 32, block.time)
  writeSafeInteger(view, offset + 40, block.syncedIndex)
  view.setUint32(offset + 48, block.bodyBytes, true)
  view.setUint32(offset + 52, block.bodyCrc, true)
  view.setUint32(offset + 56, 0, true)

  view.setUint32(offset + 60, checksum(bytes.subarray(offset, offset + 60), seed), true)
}

/**
 * Reads the header of a block at `offset`.
 * @returns undefined when there is no valid header of this segment.
 */
export function decodeBlockHeader(bytes: Uint8Array, offset: number, seed: number, checksum: Checksum): StoredBlock | undefined {
  if (offset + blockHeaderBytes > bytes.length || !isMagicAt(bytes, offset)) return undefined

  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  if (view.getUint32(offset + 60, true) !== checksum(bytes.subarray(offset, offset + 60), seed)) return undefined

  const kind = kinds[view.getUint8(offset + 4)]
  if (kind === undefined) return undefined

  return {
    kind,
    firstIndex: readSafeInteger(view, offset + 8),
    count: readSafeInteger(view, offset + 16),
    term: readSafeInteger(view, offset + 24),
    time: readSafeInteger(view, offset + 32),
    syncedIndex: readSafeInteger(view, offset + 40),
    bodyBytes: view.getUint32(offset + 48, true),
    bodyCrc: view.getUint32(offset + 52, true),
  }
}

/** Compares bytes without a `DataView`, because a search for headers calls this very often. */
function isMagicAt(bytes: Uint8Array, offset: number): boolean {
  return (
    (bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16) | (bytes[offset + 3]! << 24)) >>> 0 === blockMagic
  )
}
