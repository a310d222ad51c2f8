import { decodeEvents, decodeSessionEnded, type EventBatch, eventsSession, MessageType } from '@copycat/protocol/wire'
import { type Connection, retainBytes } from '@copycat/transport'
import {
  type Context,
  type CopycatError,
  type Listener,
  Listeners,
  type LogIndex,
  type Logger,
  type SessionId,
  type Timer,
} from '@copycat/utils'
import { listenerLogger } from '@copycat/utils/internal'
import { buggify, cover } from '@copycat/utils/instruments'

/** What an {@link EventReceiver} uses of its client's options. */
export interface EventReceiverOptions {
  readonly context: Context
  readonly logger: Logger
}

/** What an {@link EventReceiver} asks of its client. */
export interface EventReceiverPorts {
  /** Called before the application receives the events of the log entry at `index`, or a gap notification for them. */
  onDelivering(index: LogIndex): void
  /** Whether a request is in flight. Its response may have to be delivered before the events that arrive now. */
  isAwaitingAnswers(): boolean
  /** Events were skipped on this connection: bind the session again, so that the server resends from the last received one. */
  rebind(): void
  /** This server does not deliver events that the cluster has: bind the session to another server. */
  leave(): void
  /** Many events are delivered and not acknowledged: send a keep-alive. */
  acknowledge(): void
  /** The cluster has ended the session. */
  onEnded(error: CopycatError): void
}

/** A response that is held back until the events that precede it in the log are delivered. */
interface HeldAnswer {
  readonly eventIndex: LogIndex
  readonly settle: () => void
}

/**
 * The client sends an extra keep-alive to acknowledge events after this many events or bytes, but at most once per interval
 * (milliseconds).
 */
const maxUnacknowledged = 256
const maxUnacknowledgedBytes = 128 * 1024
const acknowledgeInterval = 25

/**
 * This many events or bytes are acknowledged within `delay` milliseconds. A publisher may be waiting for it, and the leader soon
 * stops waiting.
 */
const promptly = { events: 10, bytes: 2_048, delay: 250 } as const

/**
 * Microtasks to wait between two events. If a listener resolves a promise, the code that awaits it runs before the next event,
 * even through a few nested async functions.
 */
const hops = 4

/** Events that are delivered in one turn of the event loop. */
const eventsPerTurn = 128

/** Maximum event messages buffered while the registration response is outstanding. Later ones are dropped and requested again. */
const maxEarly = 16

/** A binding ties a session's event stream to one connection. They are numbered, and registration creates the first. */
const firstBinding = 1

/**
 * Receives the events of a client's session and delivers them to the listeners: each once, in the order of the log, and in that
 * order relative to the answers of operations. It asks again for missing events, and reports a gap where events are lost
 * permanently.
 */
export class EventReceiver {
  /** Listeners that get all events of a log entry at once, before the events are delivered one by one. */
  readonly batchListeners: Listeners<readonly Uint8Array[]>
  private readonly options: EventReceiverOptions
  private readonly ports: EventReceiverPorts
  private readonly listeners: Listeners<Uint8Array>
  private readonly gapListeners: Listeners<void>
  private session: SessionId = 0
  /** The session that was started last, also after it has ended. */
  private lastSession: SessionId = 0
  /**
   * Messages for a newer session: a state machine may publish to a session as soon as it is registered, before the client knows
   * its number.
   */
  private early: Uint8Array[] = []
  private binding = 0
  /**
   * Whether a batch has arrived since the last `bind` that continues the events received before. After that, a hole in the
   * stream means a lost message, not events that the server dropped.
   */
  private isChained = false
  /** Every event up to this log index has been received, or is known to be lost. */
  private received: LogIndex = 0
  /** Every event up to this index is delivered. */
  private delivered: LogIndex = 0
  /** Every event up to this index is acknowledged, or a keep-alive with the acknowledgement is on its way. */
  private acknowledged: LogIndex = 0
  private unacknowledged = 0
  private unacknowledgedBytes = 0
  private acknowledgedAt = -Infinity
  private batches: EventBatch[] = []
  /** Number of events of the oldest queued batch that are already delivered. */
  private eventsDone = 0
  private eventsOfTurn = 0
  private held: HeldAnswer[] = []
  /** Highest event index that a response has reported. Events up to it must still arrive. */
  private expected: LogIndex = 0
  /** The client switches servers if none of the missing events arrives within this many milliseconds. */
  private gapTimeout = Infinity
  private isScheduled = false
  private isPaused = true
  private timer: Timer | undefined
  private acknowledgement: { readonly at: number; readonly timer: Timer } | undefined

  constructor(options: EventReceiverOptions, ports: EventReceiverPorts) {
    this.options = options
    this.ports = ports
    const logger = listenerLogger(options.logger, options.context)
    this.listeners = new Listeners(logger)
    this.gapListeners = new Listeners(logger)
    this.batchListeners = new Listeners(logger)
  }

  /** Every event up to this index is delivered. */
  get eventIndex(): LogIndex {
    return this.delivered
  }

  /** Whether events are delivered that are not acknowledged. */
  get hasUnacknowledged(): boolean {
    return this.delivered > this.acknowledged
  }

  /**
   * Calls `callback` with every event. It may keep the bytes but must not change them, because all listeners get the same array.
   */
  onEvent(callback: (bytes: Uint8Array) => void): Listener {
    return this.listeners.add(callback)
  }

  /** Calls `callback` where events are missing. */
  onGap(callback: () => void): Listener {
    return this.gapListeners.add(callback)
  }

  /**
   * A session was registered. If it replaces one that ended, listeners get a gap notification. Events are delivered only after
   * {@link resume}.
   * @param gapTimeout milliseconds after which the client switches servers if it receives none of the missing events.
   */
  start(session: SessionId, gapTimeout: number): void {
    const isAnother = this.binding > 0
    const { early } = this

    this.session = session
    this.lastSession = session
    this.early = []
    this.binding = firstBinding
    this.isChained = false
    this.received = 0
    this.delivered = 0
    this.acknowledged = 0
    this.expected = 0
    this.gapTimeout = gapTimeout
    this.unacknowledged = 0
    this.unacknowledgedBytes = 0
    this.batches = []
    this.eventsDone = 0
    this.isPaused = true

    if (isAnother) this.gapListeners.notify()
    for (const bytes of early) this.receive(bytes)
  }

  /** Starts delivering events. Called after the application has had a turn of the event loop to add its listeners. */
  resume(): void {
    this.isPaused = false
    this.schedule()
  }

  /**
   * Starts a new binding of the session's event stream to a connection.
   * @returns its number.
   */
  bind(): number {
    this.binding += 1
    this.isChained = false
    return this.binding
  }

  /**
   * Receives events over this connection.
   * @param onMalformed called with the error when a message cannot be decoded.
   */
  listen(connection: Connection, onMalformed: (error: unknown) => void): void {
    const handle = (type: number, handler: (bytes: Uint8Array) => void): void =>
      connection.handle(type, (bytes) => {
        try {
          handler(bytes)
        } catch (error) {
          onMalformed(error)
        }
      })

    handle(MessageType.events, (bytes) => this.receive(bytes))
    handle(MessageType.sessionEnded, (bytes) => {
      const { session, error } = decodeSessionEnded(bytes)
      if (session === this.session) this.ports.onEnded(error)
    })
  }

  /** Whether an answer must wait: `eventIndex` was the session's last event when the server made the answer. */
  mustWait(eventIndex: LogIndex): boolean {
    return eventIndex > this.delivered && this.session !== 0
  }

  /** Calls `settle` when every event up to `eventIndex` is delivered, or the session has ended. */
  hold(eventIndex: LogIndex, settle: () => void): void {
    cover('event-receiver.answer-is-held')
    this.held.push({ eventIndex, settle })
    this.expect(eventIndex)
  }

  /**
   * Records that the cluster has published events up to `eventIndex`, and starts a timeout for them: a lagging or removed server
   * may never deliver them.
   */
  expect(eventIndex: LogIndex): void {
    this.expected = Math.max(eventIndex, this.expected)
    if (this.timer === undefined && this.expected > this.received) this.watch()
  }

  /** A keep-alive is about to acknowledge every event up to `index`. */
  markAcknowledged(index: LogIndex): void {
    this.acknowledged = index
    this.acknowledgedAt = this.options.context.monotonic()
    this.cancelAcknowledgement()
    this.unacknowledged = 0
    this.unacknowledgedBytes = 0
  }

  /** Called when a keep-alive that acknowledged events has failed, so that the next one acknowledges them again. */
  resetAcknowledged(): void {
    this.acknowledged = 0
  }

  /** The session has ended. Drops its events and settles the answers that waited for them. */
  end(): void {
    this.session = 0
    this.batches = []
    this.eventsDone = 0
    this.timer?.cancel()
    this.timer = undefined
    this.cancelAcknowledgement()
    this.release(Infinity)
  }

  private receive(bytes: Uint8Array): void {
    const session = eventsSession(bytes)
    if (this.session === 0 && session > this.lastSession && this.early.length < maxEarly) this.early.push(retainBytes(bytes))
    if (session !== 0 && session !== this.session) return

    const { binding, batches } = decodeEvents(retainBytes(bytes))
    if (binding !== this.binding) {
      cover('event-receiver.of-an-earlier-binding')
      return
    }

    for (const batch of batches) {
      const canContinue = this.take(batch)
      if (!canContinue) break
    }

    // With no request in flight, no response can precede these events, so deliver them in this turn of the event loop. This saves
    // one turn per lock handover.
    this.schedule(!this.ports.isAwaitingAnswers())
  }

  /**
   * Queues a batch for delivery.
   * @returns false if earlier events are missing, so that the rest of the message must be dropped.
   */
  private take(batch: EventBatch): boolean {
    const { index, previousIndex, events } = batch
    if (index <= this.received) {
      cover('event-receiver.had-it-before')
      this.isChained = true
      return true
    }

    if (events.length > 0 && previousIndex !== this.received) {
      if (this.isChained) {
        cover('event-receiver.hole')
        this.ports.rebind()
        return false
      }
      // Report a gap: the server knew this client's position and still skipped events, so it has dropped them.
      this.batches.push({ index: previousIndex, previousIndex: this.received, events: [] })
    }

    // Fault injection for the simulator: drops a single batch, which no real transport does.
    if (buggify('event-receiver.batch-is-lost') && this.isChained) return true

    this.isChained = true
    this.received = Math.max(index, this.received)
    this.batches.push(batch)
    return true
  }

  /** Delivers in a later turn: by then the answers that arrived earlier are settled, and the code after their `await` has run. */
  private schedule(isSoon = false): void {
    if (this.isScheduled || this.isPaused || this.batches.length === 0) return

    this.isScheduled = true
    const begin = (): void => this.begin()
    if (isSoon) this.options.context.execute(begin)
    else this.options.context.nextTurn(begin)
  }

  private begin(): void {
    this.eventsOfTurn = 0
    this.step()
  }

  private step(): void {
    this.isScheduled = false
    const batch = this.batches[0]
    if (batch === undefined || this.isPaused) return

    const event = batch.events[this.eventsDone]
    this.ports.onDelivering(batch.index)
    if (event === undefined) {
      cover('event-receiver.gap')
      this.gapListeners.notify()
    } else {
      if (this.eventsDone === 0 && this.batchListeners.size > 0) this.batchListeners.notify(batch.events)
      if (this.batches[0] === batch) this.deliver(event)
      // A listener may have ended the session.
      if (this.batches[0] !== batch) return
      this.eventsDone += 1
    }

    if (this.eventsDone < batch.events.length) this.deliverNext()
    else this.finish(batch)
  }

  private deliver(event: Uint8Array): void {
    this.eventsOfTurn += 1
    this.unacknowledged += 1
    this.unacknowledgedBytes += event.length
    this.listeners.notify(event)
  }

  private finish(batch: EventBatch): void {
    this.batches.shift()
    this.eventsDone = 0
    this.delivered = Math.max(batch.index, this.delivered)

    const isSettled = this.release(this.delivered)
    if (this.batches.length === 0) this.acknowledgeIfDue()
    else if (isSettled) this.schedule()
    else this.deliverNext()
  }

  /** Delivers the next event once the microtasks started by this one have run. */
  private deliverNext(): void {
    if (this.eventsOfTurn >= eventsPerTurn) {
      this.acknowledgeIfDue()
      this.schedule()
      return
    }

    this.isScheduled = true
    this.hop(hops)
  }

  private hop(left: number): void {
    this.options.context.execute(() => {
      if (left > 1) this.hop(left - 1)
      else this.step()
    })
  }

  /**
   * Settles the answers that waited only for events up to `index`.
   * @returns whether there were any.
   */
  private release(index: LogIndex): boolean {
    const { held } = this
    if (held.length === 0) return false

    this.held = held.filter(({ eventIndex }) => eventIndex > index)
    for (const { eventIndex, settle } of held) if (eventIndex <= index) settle()
    return this.held.length < held.length
  }

  private acknowledgeIfDue(): void {
    const isMuch =
      this.unacknowledged >= maxUnacknowledged
      || this.unacknowledgedBytes >= maxUnacknowledgedBytes
      || buggify('event-receiver.acknowledges-early')
    if (!isMuch && this.unacknowledged < promptly.events && this.unacknowledgedBytes < promptly.bytes) return

    const now = this.options.context.monotonic()
    const at = isMuch ? this.acknowledgedAt + acknowledgeInterval : now + promptly.delay
    if (at > now) this.acknowledgeAt(at)
    else this.acknowledgeNow()
  }

  private acknowledgeNow(): void {
    cover('event-receiver.acknowledges-early')
    this.ports.acknowledge()

    // Nothing is sent while another keep-alive is in flight, or without a connection.
    if (this.unacknowledged > 0) this.acknowledgeAt(this.options.context.monotonic() + acknowledgeInterval)
  }

  private acknowledgeAt(at: number): void {
    if (this.session === 0 || (this.acknowledgement !== undefined && this.acknowledgement.at <= at)) return

    this.cancelAcknowledgement()
    const timer = this.options.context.timer(at, () => {
      this.acknowledgement = undefined
      this.acknowledgeNow()
    })
    this.acknowledgement = { at, timer }
  }

  private cancelAcknowledgement(): void {
    this.acknowledgement?.timer.cancel()
    this.acknowledgement = undefined
  }

  /** Switches servers if none of the missing events arrives in time. */
  private watch(): void {
    const { context } = this.options
    const { received } = this
    this.timer = context.timer(context.monotonic() + this.gapTimeout, () => {
      this.timer = undefined
      if (this.expected <= this.received) return

      if (this.received === received) {
        cover('event-receiver.waits-for-long')
        this.ports.leave()
      }
      this.watch()
    })
  }
}
