import { TransportError } from '@copycat/transport'
import type { CloseReason, Parts } from '@copycat/transport'
import type { ByteStream } from '@copycat/transport-stream'
import type { Context, Timer } from '@copycat/utils'
import { closeError } from './close-code.ts'
import { EarlyChunks } from './early-chunks.ts'

/** The part of the standard WebSocket that this package uses. */
export interface StandardWebSocket {
  binaryType: string
  readonly bufferedAmount: number
  onopen: (() => void) | null
  onmessage: ((event: { readonly data: unknown }) => void) | null
  onclose: ((event: { readonly code: number; readonly reason: string }) => void) | null
  onerror: (() => void) | null
  send(data: Uint8Array<ArrayBuffer>): void
  close(code?: number): void
}

/** The class `WebSocket` of a browser, or a compatible one. */
export type StandardWebSocketClass = new (url: string) => StandardWebSocket

/** `write` returns false while the browser has queued more bytes than this. */
const bufferedBytesHigh = 262_144
/** Milliseconds between two checks of the browser's queue. The browser does not report when there is room again. */
const drainInterval = 5

/** A standard WebSocket. When it is open, it is also the byte stream. */
export class StandardSocket implements ByteStream {
  readonly remoteAddress: string
  private readonly socket: StandardWebSocket
  private readonly context: Context
  private opening: { resolve(stream: ByteStream): void; reject(error: Error): void } | undefined
  private readonly received = new EarlyChunks()
  private drainCallback: (() => void) | undefined
  private closeCallback: ((reason: CloseReason) => void) | undefined
  private drainTimer: Timer | undefined
  private isOpen = false
  private isGone = false

  constructor(socket: StandardWebSocket, remoteAddress: string, context: Context) {
    this.socket = socket
    this.remoteAddress = remoteAddress
    this.context = context

    socket.binaryType = 'arraybuffer'
    socket.onopen = () => {
      this.isOpen = true
      this.opening?.resolve(this)
    }
    socket.onmessage = ({ data }) => {
      if (data instanceof ArrayBuffer) this.received.push(new Uint8Array(data))
      else this.fail(new Error('the peer sent text over the WebSocket'))
    }
    // Ignore the error event: a close event follows, and has all the information that a browser gives a page.
    socket.onerror = () => {}
    socket.onclose = ({ code, reason }) => this.handleClose(closeError(code, reason))
  }

  get queuedBytes(): number {
    return this.socket.bufferedAmount
  }

  /**
   * Resolves when the WebSocket is open. Call it right after the constructor.
   * @param signal gives up the attempt.
   */
  opened(signal: AbortSignal): Promise<ByteStream> {
    signal.addEventListener('abort', () => this.destroy())
    return new Promise((resolve, reject) => (this.opening = { resolve, reject }))
  }

  write(parts: Parts): boolean {
    if (this.isGone) return true

    for (const part of parts) if (part.length > 0) this.socket.send(part as Uint8Array<ArrayBuffer>)
    if (this.socket.bufferedAmount < bufferedBytesHigh) return true

    this.drainLater()
    return false
  }

  onDrain(callback: () => void): void {
    this.drainCallback = callback
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    this.received.deliverTo(callback)
  }

  /** Does nothing, because a standard WebSocket cannot be paused. The caller must buffer the bytes that still arrive. */
  pause(): void {}

  resume(): void {}

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  end(): void {
    this.socket.close(1000)
  }

  /**
   * Ends this stream immediately. The standard has no way to end the socket itself immediately: it closes when the peer answers
   * or the system gives up.
   */
  destroy(): void {
    this.handleClose(undefined)
    this.socket.close()
  }

  private fail(error: Error): void {
    this.handleClose(error)
    this.socket.close()
  }

  private drainLater(): void {
    this.drainTimer ??= this.context.timer(this.context.monotonic() + drainInterval, () => {
      this.drainTimer = undefined
      if (this.isGone) return
      if (this.socket.bufferedAmount >= bufferedBytesHigh) this.drainLater()
      else this.drainCallback?.()
    })
  }

  private handleClose(error: Error | undefined): void {
    if (this.isGone) return
    this.isGone = true

    const { socket } = this
    socket.onopen = null
    socket.onmessage = null
    socket.onclose = null
    // Keep an empty error handler, because WebSocket implementations outside of browsers may throw an unhandled error.
    socket.onerror = () => {}
    this.drainTimer?.cancel()

    if (!this.isOpen) {
      this.opening?.reject(
        new TransportError(
          'COPYCAT_TRANSPORT_CONNECT_FAILED',
          `cannot open a WebSocket to ${this.remoteAddress}: `
            + 'there is no server, or it does not accept connections from this page',
          { cause: error },
        ),
      )
    }

    this.closeCallback?.(error === undefined ? {} : { error })
  }
}
