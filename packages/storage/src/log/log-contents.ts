import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { Block, LogPosition, TermRun } from '@copycat/raft-types'
import type { RecentBlocks } from './recent-blocks.ts'
import { TermHistory } from './term-history.ts'

/** The position before the first entry of a new log. */
export const beforeFirst: LogPosition = Object.freeze({ index: 0, term: 0 })

/**
 * The log as its readers see it. Appends and truncations take effect here at once, and the files catch up later. This class
 * also tracks how far the files agree with it, and how much of that is synced.
 */
export class LogContents {
  /** The entry just before the first one of the log. */
  start: LogPosition = beforeFirst
  /** The index of the last entry, or that of {@link start} if the log is empty. */
  lastIndex: LogIndex = 0
  /** Logged time of the last entry; 0 when there are no entries. */
  lastTime = 0
  /** All entries up to this index are synced to disk, and survive a power cut. */
  syncedIndex: LogIndex = 0
  /** Counts truncations and resets. A reader compares it before and after a disk read, to notice that its blocks are outdated. */
  truncations = 0
  private terms = new TermHistory(beforeFirst)
  private readonly recentBlocks: RecentBlocks
  /** How many truncations and resets have not been carried out in the files yet. */
  private truncationsAhead = 0
  private resetsAhead = 0
  /** Above this index, the files may still hold entries that a pending truncation removes. Infinity if none is pending. */
  filesAgreeThrough: LogIndex = Infinity

  constructor(recentBlocks: RecentBlocks) {
    this.recentBlocks = recentBlocks
  }

  get lastTerm(): Term {
    return this.terms.lastTerm
  }

  /** Whether a reset has not been carried out in the files yet, so that they still hold the old log. */
  get isResetAhead(): boolean {
    return this.resetsAhead > 0
  }

  /**
   * The index that a block header or sync mark may record as synced. It is 0 while a reset is pending: `syncedIndex` then refers
   * to the new snapshot, whose entries the old files lack, and recovery would report them as lost.
   */
  get markableIndex(): LogIndex {
    return this.isResetAhead ? 0 : this.syncedIndex
  }

  termAt(index: LogIndex): Term {
    assert(
      index >= this.start.index && index <= this.lastIndex,
      () => `entry ${index} is not in the log, which goes from after ${this.start.index} to ${this.lastIndex}`,
    )
    return this.terms.termAt(index)
  }

  /** Whether the log has this entry. An entry before the start counts as held, because a snapshot covers it. */
  holds({ index, term }: LogPosition): boolean {
    return index < this.start.index || (index <= this.lastIndex && this.terms.termAt(index) === term)
  }

  termRuns(): readonly TermRun[] {
    return this.terms.all()
  }

  /**
   * Sets the entry after which the segment files start. Called before the first {@link recover}, or to discard what was
   * recovered.
   */
  recoverFrom(start: LogPosition): void {
    this.restart(start)
  }

  /** Adds a block that was read from the files when the log was opened. */
  recover(block: Block): void {
    this.add(block)
    this.syncedIndex = this.lastIndex
    this.recentBlocks.evict(this.syncedIndex)
  }

  append(block: Block): void {
    assert(
      block.firstIndex === this.lastIndex + 1 && block.count >= 1,
      () => `block ${block.firstIndex} does not follow entry ${this.lastIndex}`,
    )
    assert(block.time >= (this.recentBlocks.lastTime ?? 0), 'logged time does not go back')
    this.add(block)
  }

  /** Removes the entries from `fromIndex` on. The files follow later: {@link handleFilesTruncated}. */
  truncate(fromIndex: LogIndex): void {
    this.recentBlocks.truncate(fromIndex)
    this.terms.truncate(fromIndex)
    this.lastIndex = fromIndex - 1
    this.syncedIndex = Math.min(this.syncedIndex, this.lastIndex)
    this.filesAgreeThrough = Math.min(this.filesAgreeThrough, this.lastIndex)

    this.truncationsAhead += 1
    this.truncations += 1

    // The new last entry may be older than the removed ones. If it is no longer cached, its timestamp is unknown, so keep the
    // later one. That is safe, because a new leader only uses `lastTime` as the start of its clock.
    this.lastTime = this.recentBlocks.lastTime ?? this.lastTime
  }

  /** Moves the start of the log to `start`. Compacted entries that are still cached in memory stay readable. */
  compact(start: LogPosition): void {
    assert(start.index >= this.start.index, 'a log does not start earlier than before')
    this.terms.compact(start, this.lastIndex)
    this.start = start
  }

  /** Removes all entries, and goes on after `start`. The files follow later: {@link handleFilesReset}. */
  reset(start: LogPosition): void {
    this.restart(start)
    this.filesAgreeThrough = start.index
    this.truncationsAhead += 1
    this.resetsAhead += 1
    this.truncations += 1
  }

  /** Called when the oldest pending truncation has been carried out in the files. */
  handleFilesTruncated(): void {
    this.truncationsAhead -= 1
    if (this.truncationsAhead === 0) this.filesAgreeThrough = Infinity
  }

  /** Called when the oldest pending reset has been carried out in the files. */
  handleFilesReset(): void {
    this.resetsAhead -= 1
    this.handleFilesTruncated()
  }

  /** Called when the files are synced up to `through`. Entries that were replaced meanwhile do not count as synced. */
  handleFilesSynced(through: LogIndex): void {
    this.syncedIndex = Math.max(this.syncedIndex, Math.min(through, this.filesAgreeThrough, this.lastIndex))
    this.recentBlocks.evict(this.syncedIndex)
  }

  /** As `Log.evictBefore`. */
  evictBefore(index: LogIndex): void {
    this.recentBlocks.evict(this.syncedIndex, index)
  }

  /** As `Log.recent`. */
  recent(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex): readonly Block[] | undefined {
    if (fromIndex > this.lastIndex) return []
    return this.recentBlocks.get(fromIndex, maxBytes, Math.min(throughIndex, this.lastIndex))
  }

  private restart({ index, term }: LogPosition): void {
    // Copy the position: callers pass a complete snapshot object, which must not stay referenced.
    const start = { index, term }
    this.recentBlocks.clear()
    this.terms = new TermHistory(start)
    this.start = start
    this.lastIndex = start.index
    this.lastTime = 0

    // The entries up to `start` count as durable, because a snapshot covers them.
    this.syncedIndex = start.index
  }

  private add(block: Block): void {
    this.terms.append(block.firstIndex, block.term)
    this.recentBlocks.add(block)
    this.lastIndex = block.firstIndex + block.count - 1
    this.lastTime = block.time
  }
}
