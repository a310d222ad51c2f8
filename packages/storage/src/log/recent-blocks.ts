import type { LogIndex } from '@copycat/utils'
import type { Block } from '@copycat/raft-types'
import { buggify } from '@copycat/utils/instruments'
import { cutBlock } from './cut-block.ts'
import { storedBytes } from './block-format.ts'
import type { Checksum } from '../checksum.ts'

/**
 * An in-memory cache of the log's last blocks. It evicts the oldest blocks once they are no longer needed or exceed its size
 * limit, but only if they are synced.
 */
export class RecentBlocks {
  private blocks: (Block | undefined)[] = []
  /** Array index of the oldest cached block. Earlier slots are undefined, and are removed from time to time. */
  private first = 0
  private bytes = 0
  private readonly maxBytes: number
  private readonly checksum: Checksum

  constructor(maxBytes: number, checksum: Checksum) {
    this.maxBytes = maxBytes
    this.checksum = checksum
  }

  /** Logged time of the last entry, or undefined when no block is in memory. */
  get lastTime(): number | undefined {
    return this.blocks.length > this.first ? this.blocks.at(-1)!.time : undefined
  }

  clear(): void {
    this.blocks = []
    this.first = 0
    this.bytes = 0
  }

  add(block: Block): void {
    this.blocks.push(block)
    this.bytes += costOf(block)
  }

  /** Drops the oldest blocks while they end before `neededFrom` or there are too many bytes, but no entry above `syncedIndex`. */
  evict(syncedIndex: LogIndex, neededFrom: LogIndex = 0): void {
    while (this.first < this.blocks.length) {
      const block = this.blocks[this.first]!
      const lastIndex = block.firstIndex + block.count - 1
      const isWanted = lastIndex >= neededFrom && this.bytes <= this.maxBytes && !buggify('recent-blocks.evicted-early')
      if (isWanted || lastIndex > syncedIndex) break

      this.bytes -= costOf(block)
      this.blocks[this.first] = undefined
      this.first += 1
    }

    if (this.first < 256 || this.first * 2 < this.blocks.length) return
    this.blocks = this.blocks.slice(this.first)
    this.first = 0
  }

  /** Removes the entries from `fromIndex` on. Cuts a block if needed. */
  truncate(fromIndex: LogIndex): void {
    while (this.blocks.length > this.first) {
      const block = this.blocks.at(-1)!
      if (block.firstIndex + block.count <= fromIndex) return

      this.blocks.pop()
      this.bytes -= costOf(block)
      if (block.firstIndex < fromIndex) this.add(cutBlock(block, block.firstIndex, fromIndex - 1, this.checksum))
    }
  }

  /** As `Log.recent`. `fromIndex` is in the log. */
  get(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex): readonly Block[] | undefined {
    let position = this.placeOf(fromIndex)
    if (position === undefined) return undefined

    const result: Block[] = []
    let bytes = 0
    for (; position < this.blocks.length; position++) {
      const block = this.blocks[position]!
      if (block.firstIndex > throughIndex || (result.length > 0 && bytes + storedBytes(block) > maxBytes)) break
      result.push(cutBlock(block, fromIndex, throughIndex, this.checksum))
      bytes += storedBytes(block)
    }
    return result
  }

  private placeOf(index: LogIndex): number | undefined {
    let low = this.first
    let high = this.blocks.length - 1
    if (high < low || this.blocks[low]!.firstIndex > index) return undefined

    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.blocks[middle]!.firstIndex <= index) low = middle
      else high = middle - 1
    }
    return low
  }
}

/** The memory that a block takes: its body, and about 200 bytes for its objects. */
function costOf(block: Block): number {
  return block.body.length + 200
}
