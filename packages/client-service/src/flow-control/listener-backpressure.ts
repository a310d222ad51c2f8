import type { EventLoad, ReplicatedState, Session } from '@copycat/replicated-state'
import type { Broadcast } from '@copycat/state-machine/runtime'
import type { Context, LogIndex, SessionId, Timer } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { ListenerLag } from './listener-lag.ts'
import { PublisherPatience, type Wait } from './publisher-patience.ts'

/**
 * A message waits for listeners until this many milliseconds after its arrival. The later calls of its session wait behind it,
 * and a rate limit gives up after a second.
 */
const maxWait = 400

/** Milliseconds after which a publisher that waits is checked again, even if no entry was applied. */
const retryInterval = 50

/** An upper bound for the bytes by which an event is longer than the command that publishes it. */
const envelopeBytes = 64

const noLoad: Readonly<EventLoad> = Object.freeze({ count: 0, bytes: 0, chargedBytes: 0 })

/** What {@link ListenerBackpressure} uses of its leader. */
export interface BackpressurePorts {
  readonly context: Pick<Context, 'monotonic' | 'timer'>
  /** The event index of a session's acknowledgement that has arrived, but is not applied yet. */
  readonly pendingAcknowledgement: (session: SessionId) => LogIndex | undefined
  /** Lets the commands that wait try again. */
  readonly resume: () => void
}

/**
 * Reserves room in the listeners' sessions for a command that is about to be logged.
 * @returns a function to call when the command has been applied, or will not be.
 */
export type Reserve = () => () => void

/**
 * Makes publishers wait on the leader until all their listeners have room for another message. Once a command is in the log, it
 * is too late: a session that is full drops its oldest events.
 *
 * Nobody waits for the acknowledgements of a slow listener, and an overdue message waits for none at all. Such messages are still
 * paced by the log, because what is applied together must fit into a session, or not even a fast connection would get it.
 */
export class ListenerBackpressure {
  private readonly state: Pick<ReplicatedState, 'sessions' | 'eventQuotas'>
  private readonly ports: BackpressurePorts
  /** The events of the commands that are logged but not applied: for each listener, and in all. */
  private expected = { bySession: new Map<SessionId, EventLoad>(), length: 0, chargedBytes: 0 }
  /** The listeners that have been full, until they have caught up. */
  private readonly lags = new Map<SessionId, ListenerLag>()
  /** The publishers that have waited for late listeners. */
  private readonly publishers = new Map<SessionId, PublisherPatience>()
  private timer: Timer | undefined

  constructor(state: Pick<ReplicatedState, 'sessions' | 'eventQuotas'>, ports: BackpressurePorts) {
    this.state = state
    this.ports = ports
  }

  /**
   * Decides whether a command that publishes these messages may be logged now.
   * @param arrivedAt the monotonic time at which the command reached this leader.
   */
  admit(broadcast: Broadcast, arrivedAt: number, publisher: SessionId): Reserve | 'wait' {
    const { sessions, eventQuotas } = this.state
    const { expected } = this
    const length = broadcast.bytes + broadcast.count * envelopeBytes
    const load = eventQuotas.loadOf({ count: broadcast.count, length }, expected.length)
    const allChargedBytes = expected.chargedBytes + broadcast.sessions.length * load.chargedBytes
    const now = this.ports.context.monotonic()
    const isOverdue = now - arrivedAt >= maxWait
    const isImpatient = this.publishers.get(publisher)?.isSpentAt(now) === true

    // Check every listener even if one is full, so that several slow ones use up their time together.
    const listeners: SessionId[] = []
    let mustWait = false
    let awaitsLateOne = false
    for (const id of broadcast.sessions) {
      const session = sessions.get(id)
      if (session === undefined) continue

      listeners.push(id)
      const inFlight = expected.bySession.get(id) ?? noLoad
      const isFull = !eventQuotas.hasRoom(session, inFlight, load, allChargedBytes)
      const isSlow = this.updateLag(session, isFull, now)
      if (!isFull) continue

      const isLate = this.lags.get(id)?.isLate === true
      const awaitsListener = !isSlow && !isOverdue && !(isLate && isImpatient)
      awaitsLateOne ||= awaitsListener && isLate
      if (awaitsListener || eventQuotas.isFilledBy(session, inFlight, expected.chargedBytes)) mustWait = true
      else cover('listener-backpressure.listener-left-behind')
    }

    const wait = mustWait ? 'other' : 'nothing'
    this.recordWait(publisher, awaitsLateOne ? 'late listener' : wait, now)
    if (!mustWait) return () => this.reserve(listeners, load, length)

    cover('listener-backpressure.publisher-waits')
    this.retryLater()
    return 'wait'
  }

  sessionEnded(session: SessionId): void {
    this.lags.delete(session)
    this.publishers.delete(session)
  }

  /** Called when the leadership ends. */
  clear(): void {
    this.expected = { bySession: new Map(), length: 0, chargedBytes: 0 }
    this.lags.clear()
    this.publishers.clear()
    this.timer?.cancel()
    this.timer = undefined
  }

  /** Returns whether the listener is slow. The time that the log takes is not its fault. */
  private updateLag({ id, events }: Session, isFull: boolean, now: number): boolean {
    const lag = isFull ? this.lags.getOrInsertComputed(id, () => new ListenerLag()) : this.lags.get(id)
    if (lag === undefined) return false

    const pending = this.ports.pendingAcknowledgement(id)
    const lastIndex = events?.lastIndex ?? 0
    const acknowledged = Math.max(events?.acknowledged ?? 0, Math.min(pending ?? 0, lastIndex))
    const awaitsLog = acknowledged >= lastIndex && (pending !== undefined || this.expected.bySession.has(id))

    lag.update(now, { lastIndex, acknowledged, isFull, awaitsLog })
    if (lag.hasCaughtUp) this.lags.delete(id)
    return lag.isSlow
  }

  private recordWait(publisher: SessionId, wait: Wait, now: number): void {
    if (wait === 'late listener') this.publishers.getOrInsertComputed(publisher, () => new PublisherPatience())

    const patience = this.publishers.get(publisher)
    patience?.waitsFor(wait, now)
    if (patience?.isWhole === true) this.publishers.delete(publisher)
  }

  private reserve(listeners: readonly SessionId[], load: EventLoad, length: number): () => void {
    const { expected } = this
    const add = (sign: 1 | -1): void => {
      expected.length += sign * length
      expected.chargedBytes += sign * listeners.length * load.chargedBytes

      for (const id of listeners) {
        const sum = expected.bySession.getOrInsertComputed(id, () => ({ ...noLoad }))
        sum.count += sign * load.count
        sum.bytes += sign * load.bytes
        sum.chargedBytes += sign * load.chargedBytes
        if (sum.count === 0) expected.bySession.delete(id)
      }
    }

    add(1)
    return () => add(-1)
  }

  private retryLater(): void {
    const { context, resume } = this.ports
    this.timer ??= context.timer(context.monotonic() + retryInterval, () => {
      this.timer = undefined
      resume()
    })
  }
}
