import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'

const beforeAll: LogPosition = Object.freeze({ index: 0, term: 0 })

/**
 * Maps indexes to terms. Terms never fall along a log (§3.5), so it is enough to store the index at which each term begins.
 *
 * The entries up to the start of the log have been compacted. They were committed and are the same on every server, so they
 * count as equal in each comparison. The term of the last of them is kept, because it is the `prevLogTerm` of the next.
 */
export class TermRuns {
  /** The first index of each run (consecutive entries of one term). Never empty: the first run begins at {@link startIndex}. */
  readonly #firstIndexes: LogIndex[]
  readonly #terms: Term[]
  #lastIndex: LogIndex
  #lastTerm: Term
  /** The first index of the last run. Nearly all lookups fall into that run, and need no search. */
  #lastRunStart: LogIndex

  constructor({ index, term }: LogPosition = beforeAll) {
    this.#firstIndexes = [index]
    this.#terms = [term]
    this.#lastRunStart = index
    this.#lastIndex = index
    this.#lastTerm = term
  }

  /** The index just before the first entry of the log. */
  get startIndex(): LogIndex {
    return this.#firstIndexes[0]!
  }

  get lastIndex(): LogIndex {
    return this.#lastIndex
  }

  /** The term of the last entry, even if it was compacted. 0 if there never was an entry. */
  get lastTerm(): Term {
    return this.#lastTerm
  }

  /**
   * Term at `index`; 0 at index 0.
   * @throws {InvariantError} if the entry does not exist or was compacted.
   */
  term(index: LogIndex): Term {
    if (index === 0) return 0
    assert(index >= this.startIndex && index <= this.#lastIndex, 'a term is asked of an entry that the log has')

    if (index >= this.#lastRunStart) return this.#lastTerm
    return this.#terms[this.#runOf(index)]!
  }

  /** Adds `count` entries of `term` after the last one. */
  append(count: number, term: Term): void {
    assert(count >= 1 && Number.isSafeInteger(this.#lastIndex + count), 'indexes are safe integers')
    assert(term >= this.#lastTerm && Number.isSafeInteger(term) && term >= 1, 'terms never fall along a log')

    if (term > this.#lastTerm) {
      this.#lastRunStart = this.#lastIndex + 1
      this.#firstIndexes.push(this.#lastRunStart)
      this.#terms.push(term)
      this.#lastTerm = term
    }
    this.#lastIndex += count
  }

  /** Forgets `index` and all after it. */
  truncateFrom(index: LogIndex): void {
    assert(index > this.startIndex && index <= this.#lastIndex, 'truncation removes at least one entry, and none that is gone')

    while (this.#firstIndexes.at(-1)! >= index) {
      this.#firstIndexes.pop()
      this.#terms.pop()
    }

    this.#lastIndex = index - 1
    this.#lastTerm = this.#terms.at(-1)!
    this.#lastRunStart = this.#firstIndexes.at(-1)!
  }

  /** Forgets the entries up to `index`, except for the term of that entry. */
  startAfter(index: LogIndex): void {
    assert(index >= this.startIndex && index <= this.#lastIndex, 'the start of a log moves forward, within the log')

    const run = this.#runOf(index)
    this.#firstIndexes.splice(0, run)
    this.#terms.splice(0, run)
    this.#firstIndexes[0] = index
    this.#lastRunStart = this.#firstIndexes.at(-1)!
  }

  /**
   * The last index at or below `index` whose term is at most `term`, or 0 if there is none. An index before the start of the
   * log is returned unchanged, because its term is no longer known.
   */
  lastIndexNotAbove(index: LogIndex, term: Term): LogIndex {
    const last = Math.min(index, this.#lastIndex)
    if (last < this.startIndex) return last

    let run = this.#runOf(last)
    if (this.#terms[run]! <= term) return last

    cover('term-runs.hint-skips-a-term')
    while (run >= 0 && this.#terms[run]! > term) run--
    return run < 0 ? 0 : this.#firstIndexes[run + 1]! - 1
  }

  /** First index from `first` to `last` at which the log has another term, or has nothing; `last + 1` when there is none. */
  firstDifference(first: LogIndex, last: LogIndex, term: Term): LogIndex {
    const from = Math.max(first, this.startIndex)
    if (from > last) return last + 1
    if (from > this.#lastIndex) return from

    const run = this.#runOf(from)
    if (this.#terms[run] !== term) return from

    const nextRunStart = this.#firstIndexes[run + 1] ?? this.#lastIndex + 1
    return Math.min(nextRunStart, last + 1)
  }

  /** Number of the run that holds `index`, by binary search. */
  #runOf(index: LogIndex): number {
    let low = 0
    let high = this.#firstIndexes.length - 1
    while (low < high) {
      const middle = Math.ceil((low + high) / 2)
      if (this.#firstIndexes[middle]! <= index) low = middle
      else high = middle - 1
    }
    return low
  }
}
