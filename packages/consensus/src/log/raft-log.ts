import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { LogPosition, TermRun } from '@copycat/raft-types'
import type { BlockRange } from '../messages.ts'
import { TermRuns } from './term-runs.ts'
import { UnstableTail } from './unstable-tail.ts'

/**
 * The log as the core sees it: indexes, terms and how much is durable, but no contents. A snapshot covers the entries before
 * its start.
 */
export class RaftLog {
  #runs: TermRuns
  /**
   * The most up-to-date last entry that the log had before a truncation or reset. With it, entries that a leader overwrote are
   * not mistaken for lost writes.
   */
  #lostEnd: LogPosition = { index: 0, term: 0 }
  readonly tail: UnstableTail

  /** @param termRuns the first index of each term in the durable log after `start`, ascending. Empty if the log is empty. */
  constructor(start: LogPosition, termRuns: readonly TermRun[], lastIndex: LogIndex) {
    assert(
      termRuns.length > 0 ? termRuns[0]!.firstIndex === start.index + 1 : lastIndex === start.index,
      'the term runs cover the log from its start',
    )

    this.#runs = new TermRuns(start)
    termRuns.forEach((run, position) => {
      const end = termRuns[position + 1]?.firstIndex ?? lastIndex + 1
      this.#runs.append(end - run.firstIndex, run.term)
    })

    this.tail = new UnstableTail(lastIndex)
  }

  /** The index just before the first entry of the log. That entry cannot be sent any more, but its term is still known. */
  get startIndex(): LogIndex {
    return this.#runs.startIndex
  }

  get lastIndex(): LogIndex {
    return this.#runs.lastIndex
  }

  get lastTerm(): Term {
    return this.#runs.lastTerm
  }

  /** The most up-to-date last entry that the log has had since the server started, even if it was truncated later. */
  get furthest(): LogPosition {
    const end = { index: this.lastIndex, term: this.lastTerm }
    return isLater(this.#lostEnd, end) ? this.#lostEnd : end
  }

  /** The last index that is synced to disk, and so survives a crash. */
  get durableIndex(): LogIndex {
    return this.tail.durableIndex
  }

  term(index: LogIndex): Term {
    return this.#runs.term(index)
  }

  /**
   * Whether the log holds an entry of `term` at `index`; index 0 of term 0 is always there (§3.5). Compacted entries count as
   * present, because they were committed, and are the same everywhere.
   */
  holds(index: LogIndex, term: Term): boolean {
    return index < this.startIndex || (index <= this.lastIndex && this.term(index) === term)
  }

  append(block: BlockRange): void {
    assert(block.firstIndex === this.lastIndex + 1, 'blocks are contiguous')
    this.#runs.append(block.count, block.term)
  }

  /** Removes `index` and all after it, which starts a new epoch. */
  truncateFrom(index: LogIndex): void {
    this.#lostEnd = this.furthest
    this.#runs.truncateFrom(index)
    this.tail.truncateFrom(index)
  }

  /** Compacts the log: a durable snapshot replaces the entries up to `index`. */
  startAfter(index: LogIndex): void {
    this.#runs.startAfter(index)
  }

  /** A snapshot replaces the whole log, which starts after `position` and is empty. This starts a new epoch. */
  reset(position: LogPosition): void {
    this.#lostEnd = this.furthest
    this.#runs = new TermRuns(position)
    this.tail.reset()
  }

  lastIndexNotAbove(index: LogIndex, term: Term): LogIndex {
    return this.#runs.lastIndexNotAbove(index, term)
  }

  firstDifference(first: LogIndex, last: LogIndex, term: Term): LogIndex {
    return this.#runs.firstDifference(first, last, term)
  }

  /** Whether a log that ends in (`lastTerm`, `lastIndex`) is at least as up to date: term first, then index (§3.6.1). */
  isUpToDate(lastTerm: Term, lastIndex: LogIndex): boolean {
    return lastTerm !== this.lastTerm ? lastTerm > this.lastTerm : lastIndex >= this.lastIndex
  }
}

/** Whether a log that ends with `one` is more up to date than a log that ends with `other`: term first, then index (§3.6.1). */
export function isLater(one: LogPosition, other: LogPosition): boolean {
  return one.term === other.term ? one.index > other.index : one.term > other.term
}
