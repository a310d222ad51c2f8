import { SessionExpiredError } from '@copycat/protocol'
import {
  ClosedError,
  type Context,
  type CopycatError,
  type Listener,
  listenerOf,
  type Listeners,
  type SessionId,
  type Timer,
} from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { SessionSuspendedError } from './errors.ts'
import { type ClockReading, readClocks } from './clock-reading.ts'
import { SessionLease } from './session-lease.ts'

/**
 * - `CONNECTED`: the cluster keeps the session.
 * - `SUSPENDED`: the session was not renewed in time. By this client's clock the cluster may have ended it.
 * - `EXPIRED`: the cluster has ended the session.
 * - `CLOSED`: this client has ended the session.
 */
export type SessionState = 'CONNECTED' | 'SUSPENDED' | 'EXPIRED' | 'CLOSED'

/** The clocks of client and cluster may run at rates that differ by this fraction. */
const drift = 0.1

/** Safety margin, as a fraction of the session timeout: the lease ends this much earlier than clock drift alone requires. */
const margin = 0.05

/** What the cluster answered when the client registered the session. */
export interface Registration {
  readonly id: SessionId
  /** The session timeout that the cluster granted, in milliseconds. */
  readonly timeout: number
  /** When the client sent the request. The session counts as renewed from this moment. */
  readonly sentAt: ClockReading
}

/** What a {@link SessionTracker} uses of its client's options. */
export interface SessionTrackerOptions {
  readonly context: Context
  /** Listeners for the state changes of this session. */
  readonly listeners: Listeners<SessionState>
  /** Starts frequent renewals, which last until the result is closed. */
  readonly addHold: () => Listener
}

/** Where the events of a session come from. */
export interface SessionEventSource {
  onReceive(callback: (event: unknown) => void): Listener
  onGap(callback: () => void): Listener
}

/**
 * The session of a {@link RaftClient}: its identity in the cluster from registration until it ends. When a session has ended and
 * the client registers another one, that is a different object.
 */
export class RaftSession {
  readonly id: SessionId
  readonly #tracker: RaftSessionSource

  /** @internal */
  constructor(tracker: RaftSessionSource) {
    this.id = tracker.id
    this.#tracker = tracker
  }

  /** The cluster may end the session when it has not heard from the client for this many milliseconds. */
  get timeout(): number {
    return this.#tracker.timeout
  }

  /** The current state. It reads the clock, so it is accurate even if the timeout's timer has not fired yet. */
  get state(): SessionState {
    return this.#tracker.state
  }

  /** Whether it is certain at this moment that the cluster keeps the session. */
  get isValid(): boolean {
    return this.#tracker.isValid
  }

  /**
   * The time on the monotonic clock until which the session is guaranteed to be alive unless it is renewed. No server ends it
   * earlier, as long as the clocks drift no more than allowed:
   * sending time of the last acknowledged renewal + timeout × (1 - 2 × drift) - margin.
   */
  get validUntil(): number {
    return this.#tracker.validUntil
  }

  /** Milliseconds since the last acknowledged message was sent. */
  get age(): number {
    return this.#tracker.age
  }

  /**
   * The current session lease. It ends permanently when the session leaves `CONNECTED`; a session that is connected again gets a
   * new lease.
   */
  get lease(): SessionLease {
    return this.#tracker.lease
  }

  /** Whether its state is `EXPIRED` or `CLOSED`. */
  get hasEnded(): boolean {
    return this.#tracker.hasEnded
  }

  /**
   * Calls `callback` with each new state. All listeners get one change, in the order of registration, before any gets the next.
   * After a recovery they get the states of the new session.
   */
  onStateChange(callback: (state: SessionState) => void): Listener {
    return this.#tracker.onStateChange(callback)
  }

  /**
   * Calls `callback` with each event that the state machine publishes to this session: decoded, once, and in order.
   *
   * Events and results keep the order of the log: an event arrives before the result of a command or query that was answered
   * after it, and the code right after the `await` of that result runs before the next event. An event without a listener is
   * dropped; a listener that is added right after the `await` of `open` misses none. After a recovery the listener receives the
   * events of the new session.
   */
  onReceive(callback: (event: unknown) => void): Listener {
    return this.#tracker.onReceive(callback)
  }

  /**
   * Calls `callback` wherever events are missing, in order with {@link onReceive}. Events are lost when this client has too many
   * unacknowledged ones (`maxEventsPerSession`, `maxUnacknowledgedBytes`), or when a new session has replaced one that ended.
   */
  onGap(callback: () => void): Listener {
    return this.#tracker.onGap(callback)
  }
}

/** The read-only part of a {@link SessionTracker}. */
type RaftSessionSource = Pick<RaftSession, keyof RaftSession>

/** Keeps the state of a session up to date. Only the client may renew or end a session, so applications get its {@link view}. */
export class SessionTracker implements RaftSessionSource {
  readonly view: RaftSession
  readonly id: SessionId
  readonly timeout: number
  /** Whether the application held a lock or the like (see `SessionLease.hold`) when the session was last suspended. */
  hasLostHolds = false
  /** Whether the process was paused when the session was last suspended, and woke only after the session's timeout. */
  hasOverslept = false
  private readonly holds = new Set<Listener>()
  private readonly events: SessionEventSource
  private readonly context: Context
  private readonly listeners: Listeners<SessionState>
  private readonly addHold: () => Listener
  /** State changes not yet delivered. All listeners get one change before any gets the next. */
  private readonly pendingStates: SessionState[] = []
  private isNotifying = false
  private current: SessionState = 'CONNECTED'
  /** When the last message that the cluster acknowledged was sent for the first time. */
  private renewedAt: ClockReading
  /** The last value of `Context.suspended`: milliseconds for which the machine was suspended. */
  private suspendedBefore: number
  private timer: Timer | undefined
  private currentLease: SessionLease

  constructor({ id, timeout, sentAt }: Registration, events: SessionEventSource, options: SessionTrackerOptions) {
    const { context, listeners } = options
    this.id = id
    this.view = new RaftSession(this)
    this.timeout = timeout
    this.renewedAt = sentAt
    this.events = events
    this.context = context
    this.listeners = listeners
    this.addHold = options.addHold

    this.suspendedBefore = context.suspended?.() ?? 0
    this.currentLease = this.newLease()
    this.watch()
  }

  get state(): SessionState {
    this.assess()
    return this.current
  }

  get isValid(): boolean {
    return this.state === 'CONNECTED'
  }

  get validUntil(): number {
    return this.renewedAt.monotonic + this.timeout * (1 - 2 * drift) - this.timeout * margin
  }

  get age(): number {
    this.assess()
    return this.context.monotonic() - this.renewedAt.monotonic
  }

  get lease(): SessionLease {
    return this.currentLease
  }

  onStateChange(callback: (state: SessionState) => void): Listener {
    return this.listeners.add(callback)
  }

  onReceive(callback: (event: unknown) => void): Listener {
    return this.events.onReceive(callback)
  }

  onGap(callback: () => void): Listener {
    return this.events.onGap(callback)
  }

  /**
   * Suspends the session if its last renewal is too old. Must run before the client trusts a message, because the process may
   * have been paused since the last turn of the event loop.
   */
  assess(): void {
    const suspensionReason = this.current === 'CONNECTED' ? this.suspensionReason() : undefined
    if (suspensionReason === undefined) return

    cover('raft-session.suspended')
    this.hasLostHolds = this.holds.size > 0

    // A process that keeps running gets here at `validUntil`, well before the timeout.
    const { monotonic, wall } = readClocks(this.context)
    this.hasOverslept = Math.max(monotonic - this.renewedAt.monotonic, wall - this.renewedAt.wall) >= this.timeout

    this.change('SUSPENDED', new SessionSuspendedError(`the cluster may have ended session ${this.id}: ${suspensionReason}`))
  }

  /** The cluster acknowledged something that was first sent at `sentAt`. */
  renew(sentAt: ClockReading): void {
    this.assess()
    if (this.hasEnded || sentAt.monotonic <= this.renewedAt.monotonic) return

    this.renewedAt = sentAt
    if (this.current !== 'SUSPENDED' || this.suspensionReason() !== undefined) return

    cover('raft-session.connected-again')
    this.currentLease = this.newLease()
    this.change('CONNECTED', undefined)
    this.watch()
  }

  /** The session has ended. */
  end(state: 'EXPIRED' | 'CLOSED'): void {
    // Listeners get `SUSPENDED`, if it is due, before the final state.
    this.assess()
    if (this.hasEnded) return

    this.timer?.cancel()
    this.change(
      state,
      state === 'EXPIRED'
        ? new SessionExpiredError(`session ${this.id} has ended`, { outcome: 'not-applied' })
        : new ClosedError(`session ${this.id} was closed`, { outcome: 'not-applied' }),
    )
  }

  get hasEnded(): boolean {
    return this.current === 'EXPIRED' || this.current === 'CLOSED'
  }

  /**
   * Why the session may have expired by now, or undefined if it is certainly alive. The monotonic clock stands still while the
   * machine is suspended, so the wall clock is compared too.
   */
  private suspensionReason(): string | undefined {
    const now = readClocks(this.context)
    if (now.monotonic >= this.validUntil) return 'it was not renewed in time'

    const jump = now.wall - this.renewedAt.wall - (now.monotonic - this.renewedAt.monotonic)
    if (jump <= this.timeout * margin) return undefined

    const suspended = this.context.suspended?.()
    if (suspended === undefined)
      return `the wall clock jumped by ${Math.round(jump)} ms, which may mean that the machine was suspended`

    const sinceLast = suspended - this.suspendedBefore
    this.suspendedBefore = suspended
    if (sinceLast > (this.timeout * margin) / 2) return `the machine was suspended for ${Math.round(sinceLast)} ms`

    // The wall clock was adjusted, and the machine was not suspended. Shift the renewal time by the same amount.
    this.renewedAt = { monotonic: this.renewedAt.monotonic, wall: this.renewedAt.wall + jump }
    return undefined
  }

  private newLease(): SessionLease {
    return new SessionLease(
      () => this.assess(),
      () => this.hold(),
    )
  }

  /** Whether the application holds a lock or the like. */
  get hasHolds(): boolean {
    return this.holds.size > 0
  }

  private hold(): Listener {
    const hold = this.addHold()
    this.holds.add(hold)

    return listenerOf(() => {
      // The lease may have run out unnoticed, while this was still held.
      this.assess()
      this.holds.delete(hold)
      hold.close()
    })
  }

  private watch(): void {
    this.timer?.cancel()
    this.timer = this.context.timer(this.validUntil, () => {
      if (this.current !== 'CONNECTED') return

      this.assess()
      if (this.current === 'CONNECTED') this.watch()
    })
  }

  private change(state: SessionState, reason: CopycatError | undefined): void {
    this.current = state
    if (reason !== undefined) this.currentLease.end(reason)

    this.pendingStates.push(state)
    if (this.isNotifying) return

    this.isNotifying = true
    while (this.pendingStates.length > 0) {
      const next = this.pendingStates.shift()!
      this.listeners.notify(next)
    }
    this.isNotifying = false
  }
}
