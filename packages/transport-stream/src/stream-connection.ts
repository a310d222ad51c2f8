import { type CloseReason, type Parts, type PeerIdentity, TransportError } from '@copycat/transport'
import { freeBytes } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'
import { BaseConnection } from './base-connection.ts'
import type { ByteStream } from './byte-stream.ts'
import { batchHeaderBytes, FrameKind, frameHeaderBytes } from './framing/frame.ts'
import type { Checksum } from './framing/frame.ts'
import type { ConnectionLoad } from './connection-load.ts'
import { toTransportError } from './dial-errors.ts'
import { DisposableParts } from './disposable-parts.ts'
import { FrameDecoder } from './framing/frame-decoder.ts'
import { nonceBytes } from './handshake/authentication.ts'
import { Handshake } from './handshake/handshake.ts'
import type { KnownSecret } from './handshake/secrets.ts'
import { Heartbeat } from './heartbeat.ts'
import { onRejection, textOf } from './callback-errors.ts'
import { OutgoingFrames } from './framing/outgoing-frames.ts'
import {
  closeTimeout,
  frameTimeoutDefault,
  maxQueuedBytesOf,
  queuedBytesHigh,
  type ResolvedStreamLimits,
  resolveStreamLimits,
} from './stream-options.ts'
import type { StreamConnectionOptions } from './stream-options.ts'

/**
 * Most bytes that are given to the stream at once. A ping waits for at most this many bytes, and progress is measured in these
 * steps.
 */
const maxWriteBytes = 262_144

/** This many further bytes of an incomplete message count as progress. A tiny message that arrives in pieces never does. */
const progressBytes = 4096

const noBytes = new Uint8Array()

/**
 * A connection over any byte stream. It adds the handshake, framing, checksums, requests, timeouts, heartbeats and back-pressure.
 * The handshake starts immediately, and {@link onOpen} reports its result.
 *
 *     handshake --preface--> open --close()--> closing --stream ended--> closed
 *         \____________________\___failure, or the stream ended___________/
 */
export class StreamConnection extends BaseConnection {
  private readonly stream: ByteStream
  readonly #limits: ResolvedStreamLimits
  readonly #frameTimeout: number
  readonly #checksum: Checksum
  readonly #load: ConnectionLoad | undefined
  readonly #handshake: Handshake
  readonly #decoder: FrameDecoder
  readonly #outgoing: OutgoingFrames
  /** Undefined if the stream may pass its parts on without a copy. */
  readonly #disposable: DisposableParts | undefined
  readonly #heartbeat = new Heartbeat()
  maxMessageBytes = 0
  /**
   * Received chunks that wait until the user has set its handlers, or until the `ConnectionScheduler` resumes this connection.
   */
  #held: Uint8Array[] | undefined
  #isFlushScheduled = false
  /** Whether the stream is full: `write` has returned false, and `onDrain` was not called since. */
  #isBlocked = false
  /**
   * Bytes that the stream had queued after the last write: a cached upper bound, because asking the socket for each message is
   * slow.
   */
  #streamQueuedBytes = 0
  #isPongQueued = false
  #partialSince = Infinity
  /** The bytes of the incomplete message that have been reported as progress. */
  #reportedBytes = 0
  /** The bytes that have arrived in this heartbeat interval. */
  #recentBytes = 0
  #progressCallback: ((messageBytes: number) => void) | undefined
  #sentWhileClosing = 0
  #openCallback: ((error: TransportError | undefined) => void) | undefined
  readonly #flush = (): void => this.#flushNow()

  constructor(stream: ByteStream, options: StreamConnectionOptions) {
    super(options.context, options.logger)
    this.state = 'handshake'
    this.stream = stream
    this.#load = options.load
    this.#limits = resolveStreamLimits(options)
    this.#frameTimeout = options.frameTimeout ?? frameTimeoutDefault

    this.#checksum = (bytes, seed) => this.context.checksum(bytes, seed)
    this.#outgoing = new OutgoingFrames(this.#checksum)
    this.#disposable = stream.copiesBytes === true ? new DisposableParts() : undefined
    this.#decoder = new FrameDecoder(this.#checksum, this.#limits.maxFrameBytes, (kind, type, correlation, body) =>
      this.#receiveFrame(kind, type, correlation, body),
    )

    const { heartbeatInterval, maxFrameBytes } = this.#limits
    this.#handshake = new Handshake({
      transportName: options.transportName,
      maxFrameBytes,
      heartbeatInterval,
      role: options.role ?? 'dialing',
      authentication: options.authentication,
      memberId: options.memberId,
      nonce: () => this.context.random('transport-nonce').bytes(nonceBytes),
      checksum: this.#checksum,
    })
    this.phaseDeadline = this.context.monotonic() + this.#limits.handshakeTimeout

    stream.onClose((reason) => this.#onStreamEnded(reason))
    stream.onDrain(() => this.#onStreamDrained())
    stream.onData((chunk) => this.#receive(chunk))

    this.#isBlocked = !this.#write([this.#handshake.initialBytes])
    this.armTimer()
  }

  get remoteAddress(): string {
    return this.stream.remoteAddress
  }

  get identity(): PeerIdentity | undefined {
    return this.#handshake.identity
  }

  /** The secrets that this connection relies on. */
  protected get secrets(): readonly KnownSecret[] {
    return this.#handshake.secrets
  }

  /** Whether the peer has asked for this side's member id, and was rejected for its secret. */
  get wasSoughtWithWrongSecret(): boolean {
    return this.#handshake.wasSoughtWithWrongSecret
  }

  /**
   * Sets the callback for the result of the handshake. It is called once: with an error, or without one when the connection is
   * open. No message is delivered before the next turn.
   */
  onOpen(callback: (error: TransportError | undefined) => void): void {
    this.#openCallback = callback
  }

  onProgress(callback: (messageBytes: number) => void): void {
    const fail = (error: unknown): void => this.fail(new Error(textOf(error), { cause: error }))
    this.#progressCallback = (messageBytes) => onRejection(callback(messageBytes), fail)
  }

  close(): void {
    if (this.state === 'handshake') {
      return this.finish({
        error: new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', 'the connection was closed during the handshake'),
      })
    }
    if (this.state !== 'open') return

    this.beginClosing()
    this.#decoder.stop()
    this.#held = undefined
    this.stream.resume()

    this.phaseDeadline = this.context.monotonic() + closeTimeout
    this.armTimer()
    this.#scheduleFlush()
  }

  get #queuedBytes(): number {
    return this.#outgoing.bytes + this.#streamQueuedBytes
  }

  protected get hasRoom(): boolean {
    return this.#queuedBytes <= queuedBytesHigh
  }

  protected override get queuePosition(): number {
    return this.#outgoing.addedBytes
  }

  protected override get sentPosition(): number {
    return this.#outgoing.takenBytes
  }

  protected queue(kind: FrameKind, type: number, correlation: number, parts: Parts, bodyBytes: number): void {
    if (this.#isOverfull(bodyBytes)) {
      const sizes = `${this.#queuedBytes} bytes are queued, and ${bodyBytes} more would exceed ${maxQueuedBytesOf(this.#limits)}`
      this.fail(new TransportError('COPYCAT_TRANSPORT_OVERFLOW', `the peer is reading too slowly: ${sizes}`))
      return
    }

    this.#outgoing.add(kind, type, correlation, parts, bodyBytes)
    this.#disposable?.add(parts, this.#outgoing.addedBytes)
    if (this.#isBlocked) this.#reportLoad()
    this.#scheduleFlush()

    if (kind !== FrameKind.response) return
    if (buggify('stream-connection.closes-after-response') && buggify('stream-connection.closes-after-response')) this.close()
  }

  #isOverfull(bodyBytes: number): boolean {
    const room = maxQueuedBytesOf(this.#limits) - batchHeaderBytes - frameHeaderBytes - bodyBytes
    if (this.#queuedBytes <= room) return false

    this.#streamQueuedBytes = this.stream.queuedBytes
    // A few queued bytes, such as a ping, must not make a message of the largest size end the connection.
    return !this.hasRoom && this.#queuedBytes > room
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled || this.#isBlocked) return

    this.#isFlushScheduled = true
    this.context.execute(this.#flush)
  }

  #flushNow(): void {
    this.#isFlushScheduled = false
    while (!this.#isBlocked && this.#outgoing.bytes > 0 && this.state !== 'closed') {
      this.#isPongQueued = false
      const parts = this.#outgoing.take(buggify('stream-connection.small-write') ? 16 : maxWriteBytes)
      if (!this.#write(parts)) this.#isBlocked = true
    }

    this.#noteSent()
    this.#reportLoad()

    if (this.#isBlocked || this.state === 'closed') return
    if (this.state === 'closing') return this.stream.end()
    if (!this.wantsDrain || !this.hasRoom) return

    this.wantsDrain = false
    this.drainCallback?.()
  }

  /** @returns how many bytes have left the stream so far. */
  #noteSent(): number {
    this.#streamQueuedBytes = this.stream.queuedBytes
    const sentBytes = this.#outgoing.takenBytes - this.#streamQueuedBytes

    this.#disposable?.freeThrough(sentBytes)
    return sentBytes
  }

  /** A stream that throws has lost bytes, so it counts as broken. The connection ends later, because it may be half built. */
  #write(parts: Parts): boolean {
    try {
      return this.stream.write(parts)
    } catch (cause) {
      this.context.execute(() => this.fail(toTransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'cannot write', cause)))
      return false
    }
  }

  #onStreamDrained(): void {
    this.#isBlocked = false
    this.#flushNow()
  }

  #receive(chunk: Uint8Array): void {
    this.#heartbeat.heard = true
    try {
      if (this.state === 'handshake') this.#receiveHandshake(chunk)
      else if (this.#held !== undefined) this.#held.push(chunk)
      else this.#decode(chunk)
    } catch (error) {
      this.fail(error as Error)
    }
  }

  #receiveHandshake(chunk: Uint8Array): void {
    const taken = this.#handshake.push(chunk, (bytes) => {
      if (!this.#write([bytes])) this.#isBlocked = true
    })
    if (!this.#handshake.isComplete) return

    const { tags } = this.#handshake
    if (tags !== undefined) {
      this.#outgoing.useTags(tags.outgoing)
      this.#decoder.useTags(tags.incoming)
    }

    this.maxMessageBytes = Math.min(this.#limits.maxFrameBytes, this.#handshake.maxPeerFrameBytes)
    this.state = 'open'
    this.phaseDeadline = this.context.monotonic() + this.#limits.heartbeatInterval
    this.armTimer()

    this.#held = taken < chunk.length ? [chunk.subarray(taken)] : []
    this.stream.pause()
    this.context.nextTurn(() => this.#releaseHeld())

    const callback = this.#openCallback
    this.#openCallback = undefined
    callback?.(undefined)
  }

  #releaseHeld(): void {
    const chunks = this.#held ?? []
    this.#held = undefined
    if (this.state !== 'open') return

    for (const chunk of chunks) this.#receive(chunk)
    if (this.#held === undefined) this.stream.resume()
  }

  /** Holds back `chunk` and stops reading until the `ConnectionScheduler` resumes this connection. */
  #waitForTurn({ scheduler, account }: ConnectionLoad, chunk: Uint8Array): void {
    this.#held = [chunk]
    this.stream.pause()
    scheduler.wait(account, () => this.#releaseHeld())
  }

  #reportLoad(): void {
    this.#load?.holds(this.#decoder.heldBytes + this.#queuedBytes)
  }

  #decode(chunk: Uint8Array): void {
    const load = this.#load
    const decoder = this.#decoder
    if (load?.scheduler.begin() === false) return this.#waitForTurn(load, chunk)

    this.#recentBytes += chunk.length
    const framesBefore = decoder.frames
    if (decoder.isPaused) decoder.resume()
    else if (decoder.decode(chunk)) this.#freeChunk(chunk)

    if (decoder.partialBytes === 0) this.#partialSince = Infinity
    else if (this.#partialSince === Infinity || decoder.frames > framesBefore) this.#partialSince = this.context.monotonic()
    if (decoder.frames > framesBefore) this.#reportedBytes = 0
    this.#reportProgress()
    if (load === undefined) return

    load.scheduler.end()
    this.#reportLoad()
    if (decoder.isPaused && this.state === 'open') this.#waitForTurn(load, noBytes)
  }

  #freeChunk(chunk: Uint8Array): void {
    // A part of a buffer may share it with other chunks.
    const isOwn = this.stream.copiesBytes === true && chunk.length === chunk.buffer.byteLength
    if (isOwn) freeBytes(chunk)
  }

  #reportProgress(): void {
    const { partialBytes, announcedBytes } = this.#decoder
    if (partialBytes - this.#reportedBytes < progressBytes) return

    this.#reportedBytes = partialBytes
    this.#progressCallback?.(announcedBytes)
  }

  #receiveFrame(kind: FrameKind, type: number, correlation: number, body: Uint8Array): void {
    if (kind === FrameKind.ping) this.#sendPong()
    else this.dispatch(kind, type, correlation, body)
    if (this.#load?.scheduler.isOver() === true) this.#decoder.pause()
  }

  /** One pong answers all pings since the previous pong, so that pings cannot fill the memory. */
  #sendPong(): void {
    if (this.#isPongQueued || this.state !== 'open') return

    this.#isPongQueued = true
    this.#queueUrgent(FrameKind.pong)
  }

  #queueUrgent(kind: FrameKind): void {
    this.#outgoing.addUrgent(kind)
    this.#disposable?.postpone(this.#outgoing.addedBytes)
    this.#scheduleFlush()
  }

  protected override evaluatePhase(now: number): void {
    if (this.state === 'handshake') {
      return this.fail(
        new TransportError(
          'COPYCAT_TRANSPORT_HANDSHAKE',
          `the peer did not complete the handshake within ${this.#limits.handshakeTimeout} ms`,
        ),
      )
    }

    const sentBytes = this.#noteSent()
    if (this.state === 'closing') {
      if (this.#queuedBytes === 0 || sentBytes <= this.#sentWhileClosing) return this.finish({})
      this.#sentWhileClosing = sentBytes
      this.phaseDeadline = now + closeTimeout
      return
    }

    this.phaseDeadline = now + this.#limits.heartbeatInterval
    if (now - this.#partialSince >= this.#frameTimeout) {
      return this.fail(
        new TransportError(
          'COPYCAT_TRANSPORT_FRAME_INVALID',
          `the peer did not complete a frame within ${this.#frameTimeout} ms`,
        ),
      )
    }

    // The peer's pings may be queued after the data that it is sending, so answer them in advance.
    if (this.#recentBytes >= progressBytes) this.#sendPong()
    this.#recentBytes = 0

    // The peer is alive: its data has arrived, and only waits for the scheduler.
    if (this.#held !== undefined) this.#heartbeat.heard = true
    const verdict = this.#heartbeat.evaluate(sentBytes, this.#queuedBytes > 0)
    if (verdict === 'gone') {
      cover('stream-connection.peer-is-silent')
      return this.fail(
        new TransportError(
          'COPYCAT_TRANSPORT_HEARTBEAT',
          `the peer has sent nothing for ${3 * this.#limits.heartbeatInterval} ms`,
        ),
      )
    }
    if (verdict === 'alive' && !buggify('stream-connection.early-ping')) return this.#outgoing.release()

    this.#queueUrgent(FrameKind.ping)
  }

  #onStreamEnded(reason: CloseReason): void {
    if (this.state === 'closed') return
    // Deliver the messages first that arrived before the end.
    if (this.#held !== undefined) return this.context.nextTurn(() => this.#onStreamEnded(reason))
    if (this.state === 'closing') return this.finish({})
    if (this.state === 'handshake') {
      cover('stream-connection.ended-in-handshake')
      return this.#onEndedInHandshake(reason)
    }

    if (this.#decoder.partialBytes > 0) {
      cover('stream-connection.ended-within-frame')
      return this.fail(
        new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'the peer ended the connection in the middle of a frame', {
          cause: reason.error,
        }),
      )
    }
    if (reason.error === undefined) return this.finish({})

    this.logger.debug(`connection with ${this.remoteAddress} broke`, reason.error)
    this.finish({
      error: new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'the connection broke', { cause: reason.error }),
    })
  }

  #onEndedInHandshake(reason: CloseReason): void {
    const error = this.#handshake.ended(reason.error)
    // A peer that sends nothing before it ends or resets the connection is a health check or a port scan. That is no reason for a
    // warning. Neither is a peer that cancels a valid attempt, as members do when they dial each other at the same time, or
    // when they shut down.
    const isSilent = reason.error === undefined || (reason.error as { readonly code?: unknown }).code === 'ECONNRESET'
    if ((this.#handshake.hasHeard && !this.#handshake.hasAcceptedPreface) || !isSilent) return this.fail(error)

    this.logger.debug(`connection with ${this.remoteAddress} ended: ${error.message}`)
    this.finish({ error })
  }

  protected release(reason: CloseReason, wasHandshake: boolean): void {
    this.#held = undefined
    this.#decoder.stop()
    this.#outgoing.clear()
    this.#disposable?.clear()
    this.stream.destroy(reason.error)

    const callback = this.#openCallback
    this.#openCallback = undefined
    if (wasHandshake) callback?.(reason.error as TransportError)
  }
}
