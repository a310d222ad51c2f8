import type { EventLoad, ReplicatedState, Session } from '@copycat/replicated-state'
import type { Broadcast } from '@copycat/state-machine/runtime'
import type { Context, LogIndex, SessionId, Timer } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'

/** A listener without room holds up publishers for at most this many milliseconds, unless it acknowledges something meanwhile. */
const maxSilence = 1_000

/** Milliseconds after which a publisher that waits is checked again, even if no entry was applied. */
const retryInterval = 100

/** An upper bound for the bytes by which an event is longer than the command that publishes it. */
const envelopeBytes = 64

const noLoad: Readonly<EventLoad> = Object.freeze({ count: 0, bytes: 0, chargedBytes: 0 })

/** What {@link ListenerBackpressure} uses of its leader. */
export interface BackpressurePorts {
  readonly context: Pick<Context, 'monotonic' | 'timer'>
  /** Whether an acknowledgement of this session has arrived, but is not applied yet. */
  readonly isAcknowledging: (session: SessionId) => boolean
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
 * is too late: a session that is full drops its oldest events. A silent listener is not waited for, and gets a gap.
 */
export class ListenerBackpressure {
  private readonly state: Pick<ReplicatedState, 'sessions' | 'eventQuotas'>
  private readonly ports: BackpressurePorts
  /** The events of the commands that are logged but not applied: for each listener, and in all. */
  private expected = { bySession: new Map<SessionId, EventLoad>(), length: 0, chargedBytes: 0 }
  /** For each listener without room: what it had acknowledged when it was last heard of, and the monotonic time of that. */
  private readonly silences = new Map<SessionId, { readonly acknowledged: LogIndex; readonly since: number }>()
  private timer: Timer | undefined

  constructor(state: Pick<ReplicatedState, 'sessions' | 'eventQuotas'>, ports: BackpressurePorts) {
    this.state = state
    this.ports = ports
  }

  /** Decides whether a command that publishes these messages may be logged now. */
  admit(broadcast: Broadcast): Reserve | 'wait' {
    const { sessions, eventQuotas } = this.state
    const { expected } = this
    const length = broadcast.bytes + broadcast.count * envelopeBytes
    const load = eventQuotas.loadOf({ count: broadcast.count, length }, expected.length)
    const allChargedBytes = expected.chargedBytes + broadcast.sessions.length * load.chargedBytes

    // Check every listener even if one is full, so that several silent ones use up their time together.
    const listeners: SessionId[] = []
    let mustWait = false
    for (const id of broadcast.sessions) {
      const session = sessions.get(id)
      if (session === undefined) continue

      if (eventQuotas.hasRoom(session, expected.bySession.get(id) ?? noLoad, load, allChargedBytes)) listeners.push(id)
      else if (!this.isSilent(session)) mustWait = true
    }

    if (!mustWait) return () => this.reserve(listeners, load, length)

    cover('listener-backpressure.publisher-waits')
    this.retryLater()
    return 'wait'
  }

  sessionEnded(session: SessionId): void {
    this.silences.delete(session)
  }

  /** Called when the leadership ends. */
  clear(): void {
    this.expected = { bySession: new Map(), length: 0, chargedBytes: 0 }
    this.silences.clear()
    this.timer?.cancel()
    this.timer = undefined
  }

  /** Whether a listener without room has held up publishers for too long. The time that the log takes is not its fault. */
  private isSilent({ id, events }: Session): boolean {
    if (this.ports.isAcknowledging(id)) {
      this.silences.delete(id)
      return false
    }

    const now = this.ports.context.monotonic()
    const acknowledged = events?.acknowledged ?? 0
    const silence = this.silences.get(id)
    if (silence?.acknowledged === acknowledged) return now - silence.since >= maxSilence

    if (!this.expected.bySession.has(id)) this.silences.set(id, { acknowledged, since: now })
    return false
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
