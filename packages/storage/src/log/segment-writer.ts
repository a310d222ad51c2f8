import type { LogIndex, Term } from '@copycat/utils'
import type { Block, LogPosition } from '@copycat/raft-types'
import { buggify, cover } from '@copycat/utils/instruments'
import type { LogContents } from './log-contents.ts'
import type { Segment } from './segment.ts'
import type { SegmentFiles } from './segment-files.ts'
import { blockHeaderBytes, storedBytes } from './block-format.ts'
import type { Checksum } from '../checksum.ts'
import { WriteBuffer } from './write-buffer.ts'

const noBody = new Uint8Array(0)

/**
 * Appends blocks and sync marks to the last segment, starts new segments, and truncates. `WriteQueue` decides when each may run.
 */
export class SegmentWriter {
  /** Last entry that was written to a file, synced or not. */
  writtenIndex: LogIndex
  /** Whether something was written that no sync has covered yet. */
  isDirty = false
  /** False while the last file is not where the log ends, because a later one is missing. */
  writesMarks = true
  private readonly contents: LogContents
  private readonly files: SegmentFiles
  private readonly checksum: Checksum
  private readonly buffer: WriteBuffer
  /** The highest `syncedIndex` that was recorded in a sync mark (an empty block). */
  private markedIndex: LogIndex = 0

  constructor(contents: LogContents, files: SegmentFiles, checksum: Checksum) {
    this.contents = contents
    this.files = files
    this.checksum = checksum
    this.buffer = new WriteBuffer(checksum)
    this.writtenIndex = contents.lastIndex
  }

  /** Whether the last segment has space for `block` and for a sync mark (an empty block) after it. */
  hasRoom(block: Block): boolean {
    const { last } = this.files
    if (buggify('segment-writer.early-roll') && last.blockCount > 0) return false
    return last.end + storedBytes(block) <= last.capacity - blockHeaderBytes
  }

  /** Appends a block to the last segment. {@link flush} hands it to the file. */
  append(block: Block): void {
    this.encode(this.files.last, block)
    this.isDirty = true
  }

  /**
   * Writes all buffered blocks to the file, without a sync.
   * @throws if the write fails.
   */
  flush(): void {
    const { last } = this.files
    const hasWritten = this.buffer.write(last)
    if (hasWritten && last.end > last.capacity / 4) this.files.prepareSpare()
  }

  /** Syncs everything that was flushed before. After a failed sync the content on disk is unknown, so never retry. */
  sync(): Promise<void> {
    return this.files.last.file.sync()
  }

  /** Whether the last segment has blocks that no sync mark records as synced yet. */
  get needsMark(): boolean {
    return this.writesMarks && this.files.last.blockCount > 0 && this.markedIndex !== this.contents.markableIndex
  }

  /**
   * Appends a sync mark: a block without entries that says how much is synced. With it, recovery can tell corruption of the last
   * blocks from an unfinished write.
   * @returns false when the segment has no space for it.
   * @throws as {@link flush}.
   */
  mark(): boolean {
    const { last } = this.files
    if (last.end + blockHeaderBytes > last.capacity) return false

    cover('segment-writer.marked')
    const { lastIndex, lastTerm, lastTime, markableIndex: syncedIndex } = this.contents
    this.markedIndex = syncedIndex
    this.buffer.put(
      last,
      {
        kind: 'mark',
        firstIndex: lastIndex + 1,
        count: 0,
        term: lastTerm,
        time: lastTime,
        bodyCrc: 0,
        bodyBytes: 0,
        syncedIndex,
      },
      noBody,
    )

    this.isDirty = true
    this.flush()
    return true
  }

  /**
   * Starts a new segment, which will begin with `block`. Everything before must be synced.
   * @param isSuperfluous polled while the disk is full. If it returns true, no segment is started.
   */
  async roll(block: Block, previousTerm: Term, isSuperfluous: () => boolean): Promise<void> {
    cover('segment-writer.rolled')
    const { files } = this
    const bytes = storedBytes(block) + blockHeaderBytes

    if (files.last.blockCount > 0) {
      await files.add({ firstIndex: block.firstIndex, generation: files.generation, previousTerm }, bytes, isSuperfluous)
      return
    }

    // The last segment is empty, but too small for the block. A further segment would have the same first index, so replace it.
    const empty = files.last
    await files.replaceLast(bytes)
    await files.remove(empty)
  }

  /**
   * Removes the entries from `fromIndex` on. It removes later segments from the end backwards, and then replaces the cut segment
   * by a new file, so that no removed block can ever be read again. Everything before must be synced.
   */
  async truncate(fromIndex: LogIndex): Promise<void> {
    const { files } = this
    while (files.count > 1 && files.last.firstIndex >= fromIndex) {
      cover('segment-writer.cut-across-segments')
      const later = files.dropLast()
      await files.remove(later)
    }

    cover('segment-writer.cut')
    const old = files.last
    const kept = await old.readBefore(fromIndex, this.checksum)
    const bytes = kept.reduce((sum, block) => sum + storedBytes(block), blockHeaderBytes)
    await files.replaceLast(bytes, (fresh) => {
      this.writtenIndex = Math.min(this.writtenIndex, fromIndex - 1)
      this.markedIndex = 0
      for (const block of kept) this.encode(fresh, block)
      this.buffer.write(fresh)
    })

    this.isDirty = false
    this.contents.handleFilesTruncated()
    await files.remove(old)
  }

  /** Removes all entries, and goes on after `start`. Everything before must be synced. */
  async reset(start: LogPosition): Promise<void> {
    cover('segment-writer.reset')
    await this.files.reset(start)

    this.writtenIndex = start.index
    this.markedIndex = 0
    this.contents.handleFilesReset()
  }

  private encode(segment: Segment, block: Block): void {
    const { kind, firstIndex, count, term, time, body, bodyCrc } = block
    const { markableIndex: syncedIndex } = this.contents

    segment.add(firstIndex, segment.end)
    this.buffer.put(segment, { kind, firstIndex, count, term, time, bodyCrc, bodyBytes: body.length, syncedIndex }, body)
    this.writtenIndex = firstIndex + count - 1
  }
}
