import { assert, type LogIndex } from '@copycat/utils'
import type { Block } from '@copycat/raft-types'
import { StorageError } from '../errors.ts'

/**
 * Cuts a block to its entries from `fromIndex` through `throughIndex`. Verifies the old checksum, and then makes a new one.
 * @returns the block itself when it has no other entries.
 * @throws {StorageError} when the checksum does not match.
 */
export function cutBlock(
  block: Block,
  fromIndex: LogIndex,
  throughIndex: LogIndex,
  checksum: (bytes: Uint8Array) => number,
): Block {
  const last = block.firstIndex + block.count - 1
  const from = Math.max(fromIndex, block.firstIndex)
  const through = Math.min(throughIndex, last)
  assert(from <= through, 'a block is cut to some of its entries')
  if (from === block.firstIndex && through === last) return block

  const count = through - from + 1
  if (checksum(block.body) !== block.bodyCrc)
    throw new StorageError('COPYCAT_STORAGE_CORRUPTION', `the block at ${block.firstIndex} is corrupt in memory`)

  const view = new DataView(block.body.buffer, block.body.byteOffset, block.body.length)
  let offset = 0
  for (let index = block.firstIndex; index < from; index++) offset += 4 + view.getUint32(offset, true)

  const start = offset
  for (let index = from; index <= through; index++) offset += 4 + view.getUint32(offset, true)

  const body = block.body.subarray(start, offset)
  return { ...block, firstIndex: from, count, body, bodyCrc: checksum(body) }
}
