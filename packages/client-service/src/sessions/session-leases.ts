import type { Session } from '@copycat/replicated-state'
import type { Context, SessionId } from '@copycat/utils'

interface Lease {
  readonly session: SessionId
  readonly timeout: number
  /** The monotonic time of the last keep-alive or command. */
  renewedAt: number
  /** Whether an expiry of the session is logged but not applied. The lease cannot be renewed meanwhile. */
  expiring: boolean
  /**
   * The sequence number of the session's last command as of its last keep-alive, and the monotonic time of the first keep-alive
   * after that command. They are used to detect an idle session.
   */
  lastSequence: number
  idleSince: number
}

/** Leases are grouped by deadline into time slices of this many milliseconds. An overdue lease may be noticed this much late. */
const sliceMillis = 50

/**
 * Tracks when the client of each session was last heard. Only the leader knows this, so a new leader gives every session a full
 * timeout.
 *
 * Leases are grouped into time slices by the earliest moment at which they can end. A renewal does not move a lease; it is
 * filed again when its slice comes due. So the leader checks each lease about once per timeout, however often it is renewed.
 */
export class SessionLeases {
  /** Called for each new lease, with the monotonic time at which it needs its first check. */
  onAdded: ((checkAt: number) => void) | undefined
  private readonly context: Context
  private readonly leases = new Map<SessionId, Lease>()
  private readonly slices = new Map<number, Lease[]>()
  /** The first slice that has not been checked yet. */
  private nextSlice = 0

  constructor(context: Context) {
    this.context = context
  }

  /** Gives every session a full timeout. Called when this leader starts to serve. */
  start(sessions: Iterable<Session>): void {
    this.clear()
    this.nextSlice = this.sliceAt(this.context.monotonic())
    for (const session of sessions) this.add(session, this.context.monotonic())
  }

  /** Called when leadership is lost. */
  clear(): void {
    this.leases.clear()
    this.slices.clear()
  }

  add(session: Session, renewedAt: number = this.context.monotonic()): void {
    const lease = {
      session: session.id,
      renewedAt,
      timeout: session.timeout,
      expiring: false,
      lastSequence: 0,
      idleSince: renewedAt,
    }
    this.leases.set(session.id, lease)

    // Without leases there were no checks, and the next one need not walk through all that time.
    if (this.slices.size === 0) this.nextSlice = this.sliceAt(this.context.monotonic())
    this.file(lease)
    this.onAdded?.(renewedAt + lease.timeout + sliceMillis)
  }

  /** The monotonic time before which {@link collectOverdue} finds nothing, or Infinity. */
  get nextCheck(): number {
    let first = Infinity
    for (const slice of this.slices.keys()) first = Math.min(first, slice)
    return (first + 1) * sliceMillis
  }

  remove(session: SessionId): void {
    this.leases.delete(session)
  }

  isExpiring(session: SessionId): boolean {
    return this.leases.get(session)?.expiring === true
  }

  /** Milliseconds since the last renewal, or undefined if the session is unknown. */
  age(session: SessionId): number | undefined {
    const lease = this.leases.get(session)
    return lease === undefined ? undefined : this.context.monotonic() - lease.renewedAt
  }

  /** Records that the client was heard at the monotonic `time`. It has no effect while an expiry is pending. */
  renew(session: SessionId, time: number = this.context.monotonic()): void {
    const lease = this.leases.get(session)
    if (lease !== undefined && !lease.expiring) lease.renewedAt = Math.max(lease.renewedAt, time)
  }

  /**
   * Records a keep-alive that arrived at the monotonic `time`.
   * @returns whether the session has had no new command for a whole timeout.
   */
  isIdle({ id, lastSequence }: Session, time: number): boolean {
    const lease = this.leases.get(id)
    if (lease === undefined) return false

    if (lease.lastSequence !== lastSequence) {
      lease.lastSequence = lastSequence
      lease.idleSince = time
    }
    return time - lease.idleSince >= lease.timeout
  }

  /**
   * Sets whether an expiry of the session is logged but not applied. If the expiry turns out to have no effect, the session gets
   * a full timeout again.
   */
  setExpiring(session: SessionId, expiring: boolean): void {
    const lease = this.leases.get(session)
    if (lease === undefined) return

    lease.expiring = expiring
    if (!expiring) lease.renewedAt = this.context.monotonic()
  }

  /** Whether the client has been silent for longer than its timeout, and no expiry is logged yet. */
  isOverdue(session: SessionId): boolean {
    const lease = this.leases.get(session)
    return lease !== undefined && !lease.expiring && this.hasEnded(lease, this.context.monotonic())
  }

  /** Returns the overdue sessions. Later calls return them again, until they are renewed or their expiry is logged. */
  collectOverdue(): SessionId[] {
    const now = this.context.monotonic()
    const last = this.sliceAt(now)

    const due: Lease[] = []
    for (; this.nextSlice < last; this.nextSlice++) {
      const slice = this.slices.get(this.nextSlice)
      if (slice === undefined) continue
      this.slices.delete(this.nextSlice)
      // `push(...slice)` could overflow the stack with a hundred thousand leases.
      for (const lease of slice) due.push(lease)
    }

    const result: SessionId[] = []
    for (const lease of due) {
      if (this.leases.get(lease.session) !== lease) continue
      this.file(lease)
      if (!lease.expiring && this.hasEnded(lease, now)) result.push(lease.session)
    }
    return result
  }

  private hasEnded({ renewedAt, timeout }: Lease, now: number): boolean {
    return now - renewedAt > timeout
  }

  /** Puts a lease into the time slice of its deadline or, if that slice has been checked already, into the next unchecked one. */
  private file(lease: Lease): void {
    const sliceNumber = Math.max(this.nextSlice, this.sliceAt(lease.renewedAt + lease.timeout))
    const slice = this.slices.get(sliceNumber)
    if (slice === undefined) this.slices.set(sliceNumber, [lease])
    else slice.push(lease)
  }

  private sliceAt(time: number): number {
    return Math.floor(time / sliceMillis)
  }
}
