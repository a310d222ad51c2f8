import { assert, type LogIndex } from '@copycat/utils'
import type { Block } from '@copycat/raft-types'
import { cutBlock } from './cut-block.ts'
import type { LogContents } from './log-contents.ts'
import type { SegmentFiles } from './segment-files.ts'
import { storedBytes } from './block-format.ts'
import type { Checksum } from '../checksum.ts'

/** Reads blocks from memory where it can, and from the segments otherwise. */
export class LogReader {
  private readonly contents: LogContents
  private readonly files: SegmentFiles
  private readonly checksum: Checksum

  constructor(contents: LogContents, files: SegmentFiles, checksum: Checksum) {
    this.contents = contents
    this.files = files
    this.checksum = checksum
  }

  /** As `Log.read`. */
  async read(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex): Promise<readonly Block[]> {
    for (;;) {
      const { truncations } = this.contents
      const blocks = await this.readOnce(fromIndex, maxBytes, throughIndex)
      if (truncations === this.contents.truncations) return blocks
    }
  }

  /**
   * One attempt to read. If the log was truncated meanwhile, the result is meaningless and the caller tries again.
   * @returns an arbitrary result when the log was truncated meanwhile.
   */
  private async readOnce(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex): Promise<readonly Block[]> {
    const { contents } = this
    const result: Block[] = []
    let bytes = 0

    let index = fromIndex
    while (index > contents.start.index && index <= Math.min(throughIndex, contents.lastIndex)) {
      const recent = contents.recent(index, maxBytes - bytes, throughIndex)
      if (recent !== undefined) {
        const fitting = recent.filter((block) => result.length === 0 || bytes + storedBytes(block) <= maxBytes)
        return [...result, ...fitting]
      }

      const blocks = await this.readSegment(index, maxBytes - bytes, throughIndex)
      if (blocks === undefined) return []

      for (const block of blocks) {
        if (result.length > 0 && bytes + storedBytes(block) > maxBytes) return result
        result.push(cutBlock(block, fromIndex, throughIndex, this.checksum))
        bytes += storedBytes(block)
        index = block.firstIndex + block.count
      }
    }

    return result
  }

  /**
   * Reads the block of `index` and the blocks after it in the same segment: as many as fit into `maxBytes` with their headers,
   * and none after `throughIndex`. Only synced entries are read from a file. Later entries are cached in memory, and while a
   * truncation is pending, the file may still hold stale entries at their indexes.
   * @returns undefined when the log was truncated meanwhile.
   */
  private async readSegment(index: LogIndex, maxBytes: number, throughIndex: LogIndex): Promise<readonly Block[] | undefined> {
    const { checksum } = this
    const { truncations, syncedIndex } = this.contents
    const through = Math.min(throughIndex, syncedIndex)
    const segment = this.files.holding(index)
    assert(segment !== undefined, () => `entry ${index} is not in the log`)

    try {
      const blocks = await segment.read(index, maxBytes, through, checksum)
      return blocks.map((block) => cutBlock(block, block.firstIndex, through, checksum))
    } catch (error) {
      if (truncations === this.contents.truncations) throw error
      return undefined
    }
  }
}
