import {
  decodeRegisterResponse,
  decodeResponse,
  encodeRegisterRequest,
  encodeUnregisterRequest,
  MessageType,
  sessionKeyBytes,
} from '@copycat/protocol/wire'
import type { Connection } from '@copycat/transport'
import { CopycatError, hasRule, type Listener, Listeners, type LogIndex } from '@copycat/utils'
import { listenerLogger } from '@copycat/utils/internal'
import { SessionTracker, type SessionState } from './raft-session.ts'
import { behindClientError } from './connection/check-cluster.ts'
import type { ClusterConnection } from './connection/cluster-connection.ts'
import type { EventReceiver } from './event-receiver.ts'
import { type ClockReading, readClocks } from './clock-reading.ts'
import { KeepAlive, keepAliveIntervalOf, renewSession } from './keep-alive.ts'
import type { ResolvedRaftClientOptions } from './options.ts'
import { type ClientStall, StallWatch } from './stall-watch.ts'

/** Callbacks from a {@link SessionManager} to its client. */
export interface SessionManagerPorts {
  /** Whether the client is being closed. */
  isStopping(): boolean
  /** The connection over which the session is served, if there is one. */
  serving(): Connection | undefined
  /** Every result up to this sequence number has reached the application. */
  acknowledgedSequence(): number
  /** The highest log index in any response or event. */
  seenIndex(): LogIndex
  /** `session` was registered to replace `previous`, which had ended. */
  onRecovered(previous: SessionTracker, session: SessionTracker): void
  /** The cluster has ended the session. */
  onExpired(error: CopycatError): void
}

/** The event loop is checked for stalls at most this often, in milliseconds. */
const minStallInterval = 100

/** Diagnostics channel on which clients publish their stalls, as `ClientStall`. */
const clientChannel = 'copycat:client'

/**
 * Registers the sessions of a client, one after the other, and keeps the current one alive. It also watches the event
 * loop for stalls.
 */
export class SessionManager {
  private readonly options: ResolvedRaftClientOptions
  private readonly connection: ClusterConnection
  private readonly receiver: EventReceiver
  private readonly ports: SessionManagerPorts
  private readonly stallWatch: StallWatch
  private readonly stalls: Listeners<ClientStall>
  /** State listeners. They carry over from each session to the next. */
  readonly states: Listeners<SessionState>
  /** The random secret key with which the next session will be registered. */
  private nextKey: Uint8Array
  /** The secret key of the current session. Keep-alives present it to the cluster. */
  private key: Uint8Array = new Uint8Array(sessionKeyBytes)
  private keepAlive: KeepAlive | undefined
  private current: SessionTracker | undefined
  /** What the client had seen before it asked for the next session, whose id is a later log index. */
  private seenBefore: LogIndex = 0
  /** Whether a cluster was behind this client. Its log grows, so its index says nothing from then on. */
  private hasMetOldCopy = false

  constructor(
    options: ResolvedRaftClientOptions,
    connection: ClusterConnection,
    receiver: EventReceiver,
    ports: SessionManagerPorts,
  ) {
    const { context, logger, stallThreshold } = options
    this.options = options
    this.connection = connection
    this.receiver = receiver
    this.ports = ports

    this.stalls = new Listeners(listenerLogger(logger, context))
    this.states = new Listeners(listenerLogger(logger, context))
    this.states.add((state) => {
      if (state === 'SUSPENDED') this.keepAlive?.sendNow()
    })

    // Rare checks are enough, and cheaper with thousands of clients.
    const stallInterval = Math.max(minStallInterval, stallThreshold / 4)
    this.stallWatch = new StallWatch(context, stallInterval, stallThreshold, (milliseconds) => this.reportStall(milliseconds))

    this.nextKey = this.newKey()
  }

  /** The session that was registered last. It may have ended. */
  get session(): SessionTracker | undefined {
    return this.current
  }

  onStall(callback: (stall: ClientStall) => void): Listener {
    return this.stalls.add(callback)
  }

  /**
   * Registers the first or the next session.
   * @throws (rejects) the error of the server, or {TransportError}.
   */
  async register(connection: Connection): Promise<void> {
    const { context, requestTimeout, sessionTimeout, stallThreshold, serializer } = this.options
    if (this.hasMetOldCopy) await this.checkKnowsSession(connection)

    const previous = this.current
    const sentAt = readClocks(context)
    const key = this.nextKey
    const request = encodeRegisterRequest({
      key,
      timeout: sessionTimeout,
      replaces: previous?.id ?? 0,
      replacedKey: this.key,
      name: this.options.name,
    })

    const answer = await connection.request(MessageType.register, [request], { timeout: requestTimeout })
    const response = decodeRegisterResponse(decodeResponse(answer))
    if (this.ports.isStopping()) return
    if (response.session <= this.seenBefore) throw this.rejectOldCopy(connection)

    this.connection.learn(response)
    const events = {
      onReceive: (callback: (event: unknown) => void) => this.receiver.onEvent((bytes) => callback(serializer.readObject(bytes))),
      onGap: (callback: () => void) => this.receiver.onGap(callback),
    }

    const session = new SessionTracker({ id: response.session, timeout: response.timeout, sentAt }, events, {
      ...this.options,
      listeners: this.states,
      addHold: () => keepAlive.addHold(),
    })
    this.current = session
    this.key = key
    if (previous === undefined && stallThreshold !== Infinity) this.stallWatch.start()

    const keepAlive: KeepAlive = new KeepAlive(context, session.timeout, {
      age: () => session.age,
      hasUnacknowledged: () => this.receiver.hasUnacknowledged,
      send: () => this.renewNow(false),
    })
    this.keepAlive = keepAlive
    keepAlive.start()

    this.receiver.start(response.session, this.responseTimeoutFor(session))
    if (previous === undefined) return

    this.ports.onRecovered(previous, session)
    // If the process was paused while the response was in flight, the session is already suspended and the listeners know it.
    if (session.isValid) this.states.notify('CONNECTED')
  }

  /**
   * Renews the session.
   * @param binds whether to bind the session's event stream to this connection. Otherwise the leader may wait for its next
   *   heartbeat before it answers.
   * @throws (rejects) as {@link register}.
   */
  async renew(connection: Connection, binds: boolean): Promise<void> {
    const { receiver } = this
    const { context } = this.options
    const session = this.current!
    const { eventIndex } = receiver
    const binding = binds ? receiver.bind() : 0
    const request = {
      session: session.id,
      acknowledgedSequence: this.ports.acknowledgedSequence(),
      eventIndex,
      binding,
      key: this.key,
      seenIndex: binds && hasRule(this.connection.revision, 'seenIndex') ? this.seenIndex : undefined,
    }

    receiver.markAcknowledged(eventIndex)
    try {
      const { answer, sentAt } = await renewSession(connection, request, this.responseTimeoutFor(session, !binds), context)
      this.connection.learn(answer)
      this.hasMetOldCopy = false
      if (session !== this.current) return

      this.recordRenewal(sentAt)
      receiver.expect(answer.eventIndex)
    } catch (error) {
      receiver.resetAcknowledged()
      if (CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') && session === this.current) this.ports.onExpired(error)
      throw CopycatError.is(error, 'COPYCAT_LOST_WRITES') ? this.rejectOldCopy(connection) : error
    }
  }

  /** Renews the session over the current connection, if there is one. A failure goes to the connection, which tries again. */
  async renewNow(binds: boolean): Promise<void> {
    const serving = this.ports.serving()
    if (serving === undefined) return

    try {
      await this.renew(serving, binds)
    } catch (error) {
      this.connection.retry(serving, error, true)
    }
  }

  /** The cluster has acknowledged something that was first sent at `sentAt`. */
  recordRenewal(sentAt: ClockReading): void {
    this.connection.recordProgress()
    this.current?.renew(sentAt)
  }

  /**
   * Asks the cluster to end the session.
   * @throws (rejects) as {@link register}.
   */
  async unregister(connection: Connection, timeout: number): Promise<void> {
    const request = encodeUnregisterRequest(this.current!.id)
    const response = await connection.request(MessageType.unregister, [request], { timeout })
    decodeResponse(response)
  }

  /** The session has ended, and another one will replace it. */
  prepareNext(): void {
    this.keepAlive?.stop()
    this.nextKey = this.newKey()
    this.seenBefore = this.seenIndex
  }

  /** Stops the keep-alives and the stall watch. */
  stop(): void {
    this.keepAlive?.stop()
    this.stallWatch.stop()
  }

  /**
   * Milliseconds that the client waits for an answer about its session. It then tries another server, before the session is in
   * danger.
   */
  private responseTimeoutFor({ timeout }: SessionTracker, withHeartbeat = false): number {
    // A server may delay a keep-alive's answer until its next heartbeat, but only if that is at most a tenth of the timeout.
    return Math.min(this.options.requestTimeout + (withHeartbeat ? timeout / 10 : 0), keepAliveIntervalOf(timeout))
  }

  /** The entry that a cluster must have to serve this client. */
  private get seenIndex(): LogIndex {
    return this.options.followsServer ? 0 : Math.max(this.ports.seenIndex(), this.current?.id ?? 0)
  }

  private rejectOldCopy(connection: Connection): CopycatError {
    this.hasMetOldCopy = true
    return behindClientError(connection)
  }

  /** The last session has ended in the old copy, if it ever existed there. So a cluster that still has it is the original. */
  private async checkKnowsSession(connection: Connection): Promise<void> {
    const { context, requestTimeout } = this.options
    const request = { session: this.current!.id, acknowledgedSequence: 0, eventIndex: 0, binding: 0, key: this.key }
    try {
      await renewSession(connection, request, requestTimeout, context)
      this.hasMetOldCopy = false
    } catch (error) {
      const isUnknown = CopycatError.is(error, 'COPYCAT_SESSION_EXPIRED') || CopycatError.is(error, 'COPYCAT_FORBIDDEN')
      throw isUnknown ? behindClientError(connection) : error
    }
  }

  private newKey(): Uint8Array {
    return this.options.context.random('session-key').bytes(sessionKeyBytes)
  }

  private reportStall(milliseconds: number): void {
    const { current } = this
    if (current === undefined || current.hasEnded) return

    const { context, logger } = this.options
    const stall: ClientStall = { type: 'stalled', session: current.id, milliseconds, isValid: current.isValid }
    const fate = stall.isValid ? 'is still alive' : 'may have ended'
    const advice =
      'The cause may be garbage collection (see "Memory" in the manual). '
      + 'Otherwise, move blocking work to a worker thread, give the process more CPU, or raise sessionTimeout'
    logger.warn(`the event loop was blocked for ${Math.round(milliseconds)} ms; session ${current.id} ${fate}. ${advice}`)

    context.channel(clientChannel).publish(stall)
    this.stalls.notify(stall)
  }
}
