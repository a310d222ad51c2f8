import { encodeEvents, encodeSessionEnded, type EventBatch, MessageType } from '@copycat/protocol/wire'
import type { SessionEvents, SessionRegistry } from '@copycat/replicated-state'
import type { Connection } from '@copycat/transport'
import { type Context, CopycatError, type LogIndex, markDisposable, type SessionId } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'

/** Returns an event as a client may see it, or undefined if the client must be told of a gap instead. */
export type EventFilter = (event: Uint8Array) => Uint8Array | undefined

/** A session whose client is connected to this server. */
interface Binding {
  readonly session: SessionId
  readonly number: number
  readonly outlet: EventConnection
  readonly filter: EventFilter | undefined
  /** The index up to which the session's events were sent, or were already known to the client. */
  cursor: LogIndex
}

/** A connection with the sessions that are bound to it. */
interface EventConnection {
  readonly connection: Connection
  readonly bindings: Map<SessionId, Binding>
  /** The bindings that may have events to send. */
  readonly waiting: Set<Binding>
  /** Whether the connection's buffer is full. Sending resumes when it has drained. */
  isFull: boolean
}

/** After `'sent-and-full'`, the connection must drain first. A message that is `'too-large'` for it was not sent. */
type SendOutcome = 'sent' | 'sent-and-full' | 'too-large'

/** The most bytes of events in one message. A single larger batch is still sent. */
const maxMessageBytes = 65_536

/** The most messages sent in one turn of the event loop, so that a flood of events does not delay other work. */
const messagesPerTurn = 512

/** The most bytes of events sent in one turn of the event loop, because a single message may have megabytes. */
const bytesPerTurn = 4 * 1024 * 1024

/**
 * Sends events to the clients that are connected to this server, whether it leads or not. The events are stored in the replicated
 * sessions, and nowhere else: this class keeps only a cursor for each session, so a slow connection costs no memory here.
 */
export class EventDelivery {
  /** Called when a session gets a binding to this server, or loses it with its connection. */
  onBindingChange: ((session: SessionId) => void) | undefined
  private readonly context: Pick<Context, 'nextTurn'>
  private readonly sessions: SessionRegistry
  private readonly maxBindings: () => number
  private readonly outlets = new Map<Connection, EventConnection>()
  private readonly bindings = new Map<SessionId, Binding>()
  /** The connections that have waiting bindings and are not full. */
  private readonly ready = new Set<EventConnection>()
  private isScheduled = false
  /** True while a snapshot is being installed. Sessions are missing then, and so are the resource paths that permissions need. */
  private isPaused = false
  /** Bytes sent since delivery last yielded to the event loop. */
  private sentBytes = 0

  /** @param maxBindings returns how many sessions may be bound at a time. */
  constructor(context: Pick<Context, 'nextTurn'>, sessions: SessionRegistry, maxBindings: () => number) {
    this.context = context
    this.sessions = sessions
    this.maxBindings = maxBindings
  }

  /**
   * Sends the events of a session after `eventIndex` over this connection from now on. The session may be one that is not applied
   * here yet.
   * @param filter hides events that the client may not read. Omitted if it may read everything.
   */
  bind(session: SessionId, number: number, eventIndex: LogIndex, connection: Connection, filter?: EventFilter): void {
    if (!connection.isOpen) return

    const before = this.bindings.get(session)
    if (before !== undefined) {
      // Ignore a delayed keep-alive from an earlier connection: its binding number is lower.
      if (before.number > number) return
      this.release(before)
    } else if (this.bindings.size >= this.maxBindings() && !this.evictBinding()) return

    const outlet = this.ensureOutlet(connection)
    const binding = { session, number, outlet, filter, cursor: eventIndex }
    this.bindings.set(session, binding)
    outlet.bindings.set(session, binding)

    if (before === undefined) this.onBindingChange?.(session)
    this.enqueue(binding)
    this.deliver()
  }

  /** Releases the bindings of sessions that this server does not know. */
  private evictBinding(): boolean {
    if (this.isPaused) return false

    for (const binding of [...this.bindings.values()]) {
      if (this.sessions.get(binding.session) === undefined) this.release(binding)
    }
    return this.bindings.size < this.maxBindings()
  }

  /** Notes that a session has new events. The next call of {@link deliver} sends them. */
  published(session: SessionId): void {
    const binding = this.bindings.get(session)
    if (binding !== undefined) this.enqueue(binding)
  }

  /**
   * Releases the binding of a session that has ended.
   * @param error is sent to the client; undefined if the client ended the session itself.
   */
  ended(session: SessionId, error: CopycatError | undefined): void {
    const binding = this.bindings.get(session)
    if (binding === undefined) return
    this.release(binding)

    const { connection } = binding.outlet
    if (error === undefined || !connection.isOpen) return

    const message = encodeSessionEnded({ session, error })
    // If the message is too large for this client, it learns of the end from its next keep-alive.
    if (message.length <= connection.maxMessageBytes) connection.send(MessageType.sessionEnded, [message])
  }

  /** Called before a snapshot is installed. Pauses the delivery of events until {@link stateReplaced}. */
  stateDropped(): void {
    this.isPaused = true
  }

  /** Called when a snapshot has replaced the state: sessions may have ended, and others have new events. */
  stateReplaced(lastApplied: LogIndex): void {
    this.isPaused = false
    for (const session of [...this.bindings.keys()]) {
      if (this.sessions.get(session) !== undefined) this.published(session)
      // End only sessions that the snapshot covers. A newer session may be bound although its registration is not applied yet.
      else if (session <= lastApplied) this.ended(session, this.sessions.endOf(session))
    }

    this.deliver()
  }

  /** Releases all bindings of a connection that has closed. */
  closed(connection: Connection): void {
    const outlet = this.outlets.get(connection)
    if (outlet === undefined) return

    this.outlets.delete(connection)
    this.ready.delete(outlet)
    for (const binding of outlet.bindings.values()) this.bindings.delete(binding.session)
    for (const session of outlet.bindings.keys()) this.onBindingChange?.(session)
  }

  /** The sessions whose clients are connected to this server. */
  get boundSessions(): Iterable<SessionId> {
    return this.bindings.keys()
  }

  /** Whether the session is bound to a connection of this server, and so gets its events from here. */
  isBound(session: SessionId): boolean {
    return this.bindings.has(session)
  }

  /** Whether the session is bound to this connection. */
  isBoundTo(session: SessionId, connection: Connection): boolean {
    return this.bindings.get(session)?.outlet.connection === connection
  }

  /** The network address of the session's client, if that client is connected to this server. */
  addressOf(session: SessionId): string | undefined {
    return this.bindings.get(session)?.outlet.connection.remoteAddress
  }

  /**
   * Sends waiting events until the connections are full or the limit per event loop turn is reached. Sessions of a connection
   * take turns.
   */
  deliver(): void {
    if (this.isPaused || this.ready.size === 0) return

    let left = buggify('event-delivery.short-turn') ? 1 : messagesPerTurn
    for (const outlet of this.ready) {
      let hasSent = false
      for (const binding of outlet.waiting) {
        if (left === 0 || this.sentBytes >= bytesPerTurn) {
          cover('event-delivery.turn-is-over')
          // Move this connection to the back of the queue, so that the next event loop turn begins with another one.
          if (hasSent && this.ready.delete(outlet)) this.ready.add(outlet)
          this.schedule()
          return
        }

        outlet.waiting.delete(binding)
        if (!this.sendNext(binding)) continue

        left -= 1
        hasSent = true
        // The session may have more events, so it goes to the back of the queue.
        outlet.waiting.add(binding)
        if (outlet.isFull) break
      }
      this.ready.delete(outlet)
    }
  }

  /**
   * Sends the session's next message of events.
   * @returns false if there was nothing to send.
   */
  private sendNext(binding: Binding): boolean {
    const { outlet, cursor } = binding
    const events = this.sessions.get(binding.session)?.events
    if (events === undefined) return false

    const batches = filtered(batchesToSend(events, cursor), binding.filter)
    const last = batches.at(-1)
    if (last === undefined) return false

    binding.cursor = last.index
    let outcome = this.send(binding, batches)
    if (outcome === 'too-large') outcome = this.sendAlone(binding, batches[0]!, cursor)

    const hasRoom = outcome !== 'sent-and-full'
    if (hasRoom && !buggify('event-delivery.connection-is-full')) return true

    cover('event-delivery.connection-is-full')
    outlet.isFull = true
    if (hasRoom) this.context.nextTurn(() => this.handleDrain(outlet))
    return true
  }

  /** Sends a single batch after a message was too large for the client. If that is too large as well, reports it as lost. */
  private sendAlone(binding: Binding, batch: EventBatch, cursor: LogIndex): SendOutcome {
    binding.cursor = batch.index
    const outcome = this.send(binding, [batch])
    if (outcome !== 'too-large') return outcome

    const gap = { index: batch.index, previousIndex: cursor, events: [] }
    return this.send(binding, [gap])
  }

  private send({ session, number, outlet }: Binding, batches: readonly EventBatch[]): SendOutcome {
    try {
      const message = encodeEvents({ session, binding: number, batches })
      this.sentBytes += message.length
      const hasRoom = outlet.connection.send(MessageType.events, [markDisposable(message)])
      return hasRoom ? 'sent' : 'sent-and-full'
    } catch (error) {
      if (CopycatError.is(error, 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE')) return 'too-large'
      throw error
    }
  }

  private handleDrain(outlet: EventConnection): void {
    outlet.isFull = false
    if (outlet.waiting.size > 0) this.ready.add(outlet)
    this.deliver()
  }

  private enqueue(binding: Binding): void {
    const { outlet } = binding
    outlet.waiting.add(binding)
    if (!outlet.isFull) this.ready.add(outlet)
  }

  private schedule(): void {
    if (this.isScheduled) return

    this.isScheduled = true
    this.context.nextTurn(() => {
      this.isScheduled = false
      this.sentBytes = 0
      this.deliver()
    })
  }

  private ensureOutlet(connection: Connection): EventConnection {
    const known = this.outlets.get(connection)
    if (known !== undefined) return known

    const outlet: EventConnection = { connection, bindings: new Map(), waiting: new Set(), isFull: false }
    this.outlets.set(connection, outlet)
    connection.onDrain(() => this.handleDrain(outlet))
    return outlet
  }

  private release(binding: Binding): void {
    const { outlet, session } = binding
    this.bindings.delete(session)
    outlet.bindings.delete(session)
    outlet.waiting.delete(binding)
  }
}

/** The next batches for a client that has all events up to `cursor`. A batch without events tells it that some were dropped. */
function batchesToSend(events: SessionEvents, cursor: LogIndex): readonly EventBatch[] {
  if (events.lostThrough <= cursor) return events.batchesAfter(cursor, maxMessageBytes)

  cover('event-delivery.gap')
  return [
    { index: events.lostThrough, previousIndex: cursor, events: [] },
    ...events.batchesAfter(events.lostThrough, maxMessageBytes),
  ]
}

function filtered(batches: readonly EventBatch[], filter: EventFilter | undefined): readonly EventBatch[] {
  if (filter === undefined) return batches

  return batches.map(({ index, previousIndex, events }) => {
    const visible = events.map(filter)
    return { index, previousIndex, events: visible.every((event) => event !== undefined) ? visible : [] }
  })
}
