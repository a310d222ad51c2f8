import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { LogPosition, TermRun } from '@copycat/raft-types'

/** The terms of all log entries, run-length encoded, and the term of the entry before the first. */
export class TermHistory {
  private start: LogPosition
  private runs: TermRun[] = []

  /** @param start the log starts after this entry. */
  constructor(start: LogPosition) {
    this.start = start
  }

  get lastTerm(): Term {
    return this.runs.at(-1)?.term ?? this.start.term
  }

  all(): readonly TermRun[] {
    return [...this.runs]
  }

  append(firstIndex: LogIndex, term: Term): void {
    assert(term >= this.lastTerm, 'terms do not fall along the log')
    if (this.runs.length === 0 || term > this.lastTerm) this.runs.push({ firstIndex, term })
  }

  truncate(fromIndex: LogIndex): void {
    while (this.runs.length > 0 && this.runs.at(-1)!.firstIndex >= fromIndex) this.runs.pop()
  }

  /** Forgets the entries up to `start`, but keeps the term of the entry `start` itself. */
  compact(start: LogPosition, lastIndex: LogIndex): void {
    const firstIndex = start.index + 1
    const kept = this.runs.filter((run, position) => (this.runs[position + 1]?.firstIndex ?? lastIndex + 1) > firstIndex)
    this.runs = kept.map((run) => (run.firstIndex < firstIndex ? { firstIndex, term: run.term } : run))
    this.start = start
  }

  /** The term of an entry that is not before the start of the log. */
  termAt(index: LogIndex): Term {
    let low = 0
    let high = this.runs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.runs[middle]!.firstIndex <= index) low = middle + 1
      else high = middle
    }
    return low === 0 ? this.start.term : this.runs[low - 1]!.term
  }
}
