import { encodeSessionRecord, type SessionRegistry } from '@copycat/replicated-state'
import type { Context, LogIndex, SessionId, Timer } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { ReplicatedLog } from '../interfaces/replicated-log.ts'
import type { SessionLeases } from './session-leases.ts'

/** The fewest milliseconds between two checks of the session leases. */
const checkInterval = 100

/** Ends sessions whose clients are silent for too long. The decision is logged, so that every server agrees on it. */
export class SessionExpiry {
  private readonly context: Context
  private readonly replicatedLog: ReplicatedLog
  private readonly sessions: SessionRegistry
  private readonly leases: SessionLeases
  private readonly onPlaced: (index: LogIndex, onApplied: () => void) => void
  /** Sessions whose expiry is in the log and not applied, with the renewals that wait for the outcome. */
  private readonly expiring = new Map<SessionId, (() => void)[]>()
  private timer: Timer | undefined
  private checkAt = Infinity

  /** @param onPlaced called with the index of each logged expiry, and with a function to call when that entry is applied. */
  constructor(
    context: Context,
    replicatedLog: ReplicatedLog,
    sessions: SessionRegistry,
    leases: SessionLeases,
    onPlaced: (index: LogIndex, onApplied: () => void) => void,
  ) {
    this.context = context
    this.replicatedLog = replicatedLog
    this.sessions = sessions
    this.leases = leases
    this.onPlaced = onPlaced
  }

  /**
   * Starts to check for overdue sessions. A session expires only if it is still overdue after a read round. If this process was
   * paused, renewals may be waiting in its sockets, and the round gives it time to read them.
   */
  start(): void {
    this.leases.onAdded = (time) => this.checkBy(time)
    this.checkBy(this.leases.nextCheck)
  }

  stop(): void {
    this.timer?.cancel()
    this.checkAt = Infinity
    this.leases.onAdded = undefined

    // This server will not learn the outcome of these expiries as leader. Release the renewals that wait, so that they fail.
    const waiting = [...this.expiring.values()].flat()
    this.expiring.clear()
    for (const goOn of waiting) goOn()
  }

  /**
   * If an expiry of the session is logged but not applied, calls `goOn` when it is. Until then the leader must not confirm a
   * renewal, because the session may be about to end.
   * @returns false if no expiry is pending; `goOn` is not called then.
   */
  afterPendingExpiry(id: SessionId, goOn: () => void): boolean {
    if (!this.leases.isExpiring(id)) return false

    this.expiring.get(id)?.push(goOn)
    return true
  }

  private checkBy(due: number): void {
    const time = Math.max(due, this.context.monotonic() + checkInterval)
    if (time >= this.checkAt) return

    this.timer?.cancel()
    this.checkAt = time
    this.timer = this.context.timer(time, () => {
      const overdue = this.leases.collectOverdue()
      this.checkAt = Infinity
      this.checkBy(this.leases.nextCheck)
      if (overdue.length > 0) this.replicatedLog.reads.add({ ready: () => this.expire(overdue), failed: noop })
    })
  }

  private expire(candidates: readonly SessionId[]): void {
    for (const id of candidates) {
      const session = this.sessions.get(id)
      if (session === undefined || !this.leases.isOverdue(id)) {
        cover('session-expiry.renewed-meanwhile')
        continue
      }

      const record = { kind: 'expire', session: id, lastRenewal: session.lastRenewal } as const
      this.leases.setExpiring(id, true)
      this.expiring.set(id, [])
      this.replicatedLog.openBlock.add('session', encodeSessionRecord(record), 1, (index) => {
        if (index !== undefined) this.onPlaced(index, () => this.handleExpiryApplied(id))
      })
    }

    // Close the block at once. If the process were paused before the end of the turn, it would log an outdated decision that
    // ignores the renewals which arrived meanwhile.
    this.replicatedLog.openBlock.close()
  }

  private handleExpiryApplied(id: SessionId): void {
    // If the session still exists, its expiry had no effect, because a renewal was logged before it. Its timeout starts again.
    this.leases.setExpiring(id, false)

    const waiting = this.expiring.get(id) ?? []
    this.expiring.delete(id)
    for (const goOn of waiting) goOn()
  }
}

function noop(): void {}
