import type { CheckPorts } from './check-ports.ts'
import type { ServerView } from './server-view.ts'

/**
 * Checks `crash-recovery` and `log-durability`: a restarted server finds everything that it had made durable, and nothing that
 * was never written.
 */
export class RecoveryChecks {
  private readonly ports: CheckPorts

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  /** Checks `crash-recovery`: a server quarantines its files only if they are corrupt. */
  wasReset(view: ServerView): void {
    if (!view.hasAnotherDisk && !view.hasLost)
      this.ports.fail('crash-recovery', `member ${view.server.id} has reset itself to a new incarnation, but its disk is intact`)
  }

  started(view: ServerView): void {
    const log = view.log!
    if (!view.hasAnotherDisk) this.checkNothingLost(view)

    const isLogKnown = this.rebuildMirror(view)
    if (!isLogKnown) return

    if (view.hasLostPower) view.durable.recovered(log.lastIndex, (index) => view.mirror.term(index)!)
    else view.durable.restarted()
    view.hasLostPower = false

    view.logStart = log.start.index
    if (log.start.index > 0) view.durable.startAfter(log.start)
    view.commitIndex = view.provenCommit = view.core!.commitIndex
    view.applied = 0
  }

  /** Makes the checks' copy of the log equal to what the server has found. @returns false if nobody wrote one of its entries. */
  private rebuildMirror(view: ServerView): boolean {
    const log = view.log!
    const { id } = view.server
    view.mirror.truncate(1)

    let run = 0
    const runs = log.termRuns()
    const { committed } = this.ports

    for (let index = committed.origin.first; index <= log.lastIndex; index++) {
      while (run + 1 < runs.length && runs[run + 1]!.firstIndex <= index) run += 1

      // Entries before the start of the log are covered by a snapshot, so they must be committed. Take their terms from the
      // history.
      const term = index <= log.start.index ? (committed.log.term(index) ?? 0) : runs[run]!.term
      const known = committed.entry(index, term)
      if (known === undefined) {
        this.ports.fail('crash-recovery', `member ${id} finds an entry ${index} of term ${term} that no server ever wrote`)
        return false
      }

      if (view.mirror.append(term, known.hash) !== known.link)
        this.ports.fail('log-matching', `member ${id} finds a log that no server ever had, from entry ${index} on`)
    }

    return true
  }

  private checkNothingLost(view: ServerView): void {
    const { durable } = view
    const log = view.log!
    if (log.lastIndex < durable.index) {
      this.ports.fail(
        'log-durability',
        `member ${view.server.id} finds entries up to ${log.lastIndex}, but those up to ${durable.index} were durable`,
      )
    } else if (durable.index >= Math.max(1, log.start.index) && log.term(durable.index) !== durable.term(durable.index)) {
      this.ports.fail('crash-recovery', `member ${view.server.id} finds another entry at ${durable.index} than the durable one`)
    }
  }
}
