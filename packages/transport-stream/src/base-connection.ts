import {
  type CloseReason,
  type Connection,
  type MessageHandler,
  type Parts,
  type PeerIdentity,
  type RequestOptions,
  type Respond,
  TransportError,
} from '@copycat/transport'
import { assert } from '@copycat/utils'
import type { Context, Logger, Timer } from '@copycat/utils'
import { isThenable, onRejection, textOf } from './callback-errors.ts'
import { PendingRequests } from './pending-requests.ts'
import { FailureReason, FrameKind, messageLength, partsLength } from './framing/frame.ts'
import { decodeFailure, encodeFailure } from './framing/failure.ts'

/**
 * What all connections have in common: handlers, requests with their responses and timeouts, and the callbacks for the end. A
 * subclass carries frames to the other side, and passes those that arrive to {@link dispatch}.
 */
export abstract class BaseConnection implements Connection {
  abstract readonly remoteAddress: string
  abstract readonly identity: PeerIdentity | undefined
  abstract readonly maxMessageBytes: number
  protected readonly context: Context
  protected readonly logger: Logger
  protected readonly pending: PendingRequests = new PendingRequests()
  protected state: 'handshake' | 'open' | 'closing' | 'closed' = 'open'
  /** Whether `send` has returned false, so that its caller waits for the drain callback. */
  protected wantsDrain = false
  protected drainCallback: (() => void) | undefined
  /** The connection's next deadline apart from request timeouts: for the handshake, the next heartbeat or the end of closing. */
  protected phaseDeadline: number = Infinity
  private readonly handlers = new Map<number, MessageHandler>()
  private timer: Timer | undefined
  private timerAt = Infinity
  private closeReason: CloseReason | undefined
  private closeCallback: ((reason: CloseReason) => void) | undefined
  private readonly endedCallbacks: (() => void)[] = []

  constructor(context: Context, logger: Logger) {
    this.context = context
    this.logger = logger
  }

  abstract close(): void

  /** Calls {@link close} at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.close()
  }
  /** Whether the send queue is short enough that the sender need not wait for `onDrain`. */
  protected abstract get hasRoom(): boolean
  /** Sends a frame. `bodyBytes` is the length of all parts together. */
  protected abstract queue(kind: FrameKind, type: number, correlation: number, parts: Parts, bodyBytes: number): void
  /** Frees the underlying stream or channel. Called once, when the connection has ended. */
  protected abstract release(reason: CloseReason, wasHandshake: boolean): void
  /** Called when {@link phaseDeadline} has passed. It must set a later deadline, or end the connection. */
  protected evaluatePhase?(now: number): void
  /** Called on each call from the connection's user. A simulation throws here if that process has crashed. */
  protected checkAlive?(): void

  get isOpen(): boolean {
    return this.state === 'open'
  }

  request(type: number, parts: Parts, { timeout }: RequestOptions): Promise<Uint8Array> {
    this.checkAlive?.()
    assert(timeout >= 0, 'timeout must be a non-negative number')

    return new Promise((resolve, reject) => {
      const bodyBytes = messageLength(type, parts)
      if (this.state !== 'open') return reject(this.closedError())
      if (bodyBytes > this.maxMessageBytes) return reject(this.tooLargeError(bodyBytes))

      const deadline = timeout === Infinity ? Infinity : this.context.monotonic() + timeout
      const correlation = this.pending.add({ type, deadline, position: this.queuePosition, resolve, reject })
      if (deadline < this.timerAt) this.armTimer()
      this.queue(FrameKind.request, type, correlation, parts, bodyBytes)
    })
  }

  /**
   * @throws {TransportError} `COPYCAT_TRANSPORT_FRAME_TOO_LARGE` if the message is larger than one of the sides accepts.
   * @throws {ConfigurationError} if `parts` is not an array of `Uint8Array`s.
   */
  send(type: number, parts: Parts): boolean {
    this.checkAlive?.()
    const bodyBytes = messageLength(type, parts)
    if (this.state !== 'open') return false
    if (bodyBytes > this.maxMessageBytes) throw this.tooLargeError(bodyBytes)

    this.queue(FrameKind.message, type, 0, parts, bodyBytes)
    if (this.hasRoom) return true

    this.wantsDrain = true
    return false
  }

  handle(type: number, handler: MessageHandler): void {
    this.checkAlive?.()
    this.handlers.set(type, handler)
  }

  onDrain(callback: () => void): void {
    this.checkAlive?.()

    const report = (error: unknown): void => this.#reportCallback('onDrain', error)
    this.drainCallback = () => {
      try {
        onRejection(callback(), report)
      } catch (error) {
        // The caller may be an event of a socket, where an exception would end the process.
        report(error)
      }
    }
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.checkAlive?.()
    this.closeCallback = callback
    if (this.closeReason !== undefined) this.notifyClose()
  }

  /** For the transport: like {@link onClose}, but with any number of callbacks. Called at once if the connection has ended. */
  onEnded(callback: () => void): void {
    if (this.closeReason === undefined) this.endedCallbacks.push(callback)
    else callback()
  }

  /** Total bytes queued for sending since the connection was opened. */
  protected get queuePosition(): number {
    return 0
  }

  /**
   * How many bytes of {@link queuePosition} were sent. Requests queued after them fail as `not-applied`. By default, all count as
   * sent.
   */
  protected get sentPosition(): number {
    return Infinity
  }

  /** Gives a frame to its handler, or to the request that it answers. */
  protected dispatch(kind: FrameKind, type: number, correlation: number, body: Uint8Array): void {
    if (kind === FrameKind.message) this.receiveMessage(type, body)
    else if (kind === FrameKind.request) this.receiveRequest(type, correlation, body)
    else if (kind === FrameKind.response) this.pending.take(correlation)?.resolve(body)
    else if (kind === FrameKind.failure) this.pending.take(correlation)?.reject(decodeFailure(body))
  }

  /** Refuses further messages, and fails the requests that wait for a response. */
  protected beginClosing(): void {
    this.state = 'closing'
    if (this.pending.size > 0)
      this.pending.failAll(this.sentPosition, 'this side closed the connection before the response arrived', undefined)
  }

  /**
   * After a pause of this process, a response may already be waiting in the socket. So let I/O run before checking the deadlines.
   */
  protected timerFired(_due: number): void {
    this.context.nextTurn(() => this.evaluateNow())
  }

  protected armTimer(): void {
    const deadline = Math.min(this.phaseDeadline, this.pending.nextDeadline)
    if (deadline >= this.timerAt) return

    this.timer?.cancel()
    this.timerAt = deadline
    this.timer = this.context.timer(deadline, () => {
      this.timer = undefined
      this.timerAt = Infinity
      this.timerFired(deadline)
    })
  }

  protected evaluateNow(): void {
    if (this.state === 'closed') return

    const now = this.context.monotonic()
    this.pending.expire(now)
    if (now >= this.phaseDeadline) this.evaluatePhase?.(now)
    if (this.closeReason === undefined) this.armTimer()
  }

  /** Ends the connection because of an error, and logs it. */
  protected fail(error: Error): void {
    if (this.state === 'closed') return

    this.logger.warn(`connection with ${this.remoteAddress} ended: ${error.message}`, error)
    this.finish({ error })
  }

  protected finish(reason: CloseReason): void {
    if (this.state === 'closed') return

    const wasHandshake = this.state === 'handshake'
    this.state = 'closed'
    this.closeReason = reason
    this.timer?.cancel()

    this.pending.failAll(this.sentPosition, 'the connection ended before the response arrived', reason.error)
    this.release(reason, wasHandshake)

    for (const callback of this.endedCallbacks) callback()
    if (!wasHandshake) this.notifyClose()
  }

  private receiveMessage(type: number, body: Uint8Array): void {
    const handler = this.handlers.get(type)
    if (handler === undefined)
      return this.logger.debug(`${this.remoteAddress}: dropped a message of type ${type}: it has no handler`)

    try {
      const result: unknown = handler(body, undefined)
      if (isThenable(result)) onRejection(result, this.#reportHandler.bind(this, type))
    } catch (error) {
      this.#reportHandler(type, error)
    }
  }

  private receiveRequest(type: number, correlation: number, body: Uint8Array): void {
    const handler = this.handlers.get(type)
    if (handler === undefined)
      return this.respondFailure(correlation, FailureReason.noHandler, `no handler for messages of type ${type}`)

    let isAnswered = false
    const respond: Respond = (parts) => {
      this.checkAlive?.()
      if (isAnswered) return
      isAnswered = true
      this.respond(type, correlation, parts)
    }

    // The two ways to fail don't share a closure, because every request would have to allocate it.
    try {
      const result: unknown = handler(body, respond)
      if (!isThenable(result)) return

      onRejection(result, (error) => {
        this.#reportHandler(type, error)
        if (!isAnswered) this.#respondThrown(type, correlation, error)
        isAnswered = true
      })
    } catch (error) {
      this.#reportHandler(type, error)
      if (!isAnswered) this.#respondThrown(type, correlation, error)
      isAnswered = true
    }
  }

  #reportHandler(type: number, error: unknown): void {
    this.checkAlive?.()
    this.logger.error(`the handler for messages of type ${type} threw an error`, error)
  }

  #reportCallback(name: string, error: unknown): void {
    this.checkAlive?.()
    this.logger.error(`the ${name} callback threw an error`, error)
  }

  private respond(type: number, correlation: number, parts: Parts): void {
    if (this.state !== 'open') return

    let bodyBytes: number
    try {
      bodyBytes = partsLength(parts)
    } catch (error) {
      // A handler may respond from a timer or another callback, where an exception would end the process.
      this.logger.error(`the response to a message of type ${type} was not sent`, error)
      return this.respondFailure(correlation, FailureReason.handlerThrew, 'the response is not an array of Uint8Arrays')
    }

    if (bodyBytes <= this.maxMessageBytes) return this.queue(FrameKind.response, type, correlation, parts, bodyBytes)

    this.logger.error(`the response to a message of type ${type} is ${bodyBytes} bytes, more than ${this.maxMessageBytes}`)
    this.respondFailure(correlation, FailureReason.responseTooLarge, `the response is larger than ${this.maxMessageBytes} bytes`)
  }

  #respondThrown(type: number, correlation: number, error: unknown): void {
    this.respondFailure(correlation, FailureReason.handlerThrew, `the handler for type ${type} threw: ${textOf(error)}`)
  }

  private respondFailure(correlation: number, reason: FailureReason, message: string): void {
    if (this.state !== 'open') return

    const body = encodeFailure(reason, message)
    this.queue(FrameKind.failure, 0, correlation, [body], body.length)
  }

  private notifyClose(): void {
    this.context.execute(() => {
      const callback = this.closeCallback
      this.closeCallback = undefined
      onRejection(callback?.(this.closeReason!), (error) => this.#reportCallback('onClose', error))
    })
  }

  private closedError(): TransportError {
    return new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', `the connection with ${this.remoteAddress} is closed`, {
      outcome: 'not-applied',
      cause: this.closeReason?.error,
    })
  }

  private tooLargeError(bytes: number): TransportError {
    return new TransportError(
      'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
      `the message is ${bytes} bytes, but the limit for this connection is ${this.maxMessageBytes}`,
      { outcome: 'not-applied' },
    )
  }
}
