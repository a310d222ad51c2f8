import type { LookupFunction, Socket } from 'node:net'
import { TransportError } from '@copycat/transport'
import type { CloseReason, Parts } from '@copycat/transport'
import { type ByteStream, dialErrors } from '@copycat/transport-stream'
import { WebSocket } from 'ws'
import type { RawData } from 'ws'
import { closeError } from './client/close-code.ts'
import { EarlyChunks } from './client/early-chunks.ts'
import type { WebSocketTlsOptions } from './options.ts'

/** Longest message of a WebSocket in bytes. The framing writes at most a quarter of this at a time. */
export const maxMessageBytes = 1_048_576

/** System calls whose failure means that no server was reached. */
const reachingCalls: ReadonlySet<string | undefined> = new Set(['getaddrinfo', 'connect'])

/** An open WebSocket of `ws` as a byte stream. */
export class NodeByteStream implements ByteStream {
  readonly remoteAddress: string
  // A TLS socket leads to the private key. In a `#private` field, printing a connection does not show it.
  readonly #webSocket: WebSocket
  readonly #socket: Socket
  private readonly received = new EarlyChunks()
  private closeCallback: ((reason: CloseReason) => void) | undefined
  private error: Error | undefined

  /** @param socket the socket of the WebSocket. */
  constructor(webSocket: WebSocket, socket: Socket, remoteAddress: string) {
    this.#webSocket = webSocket
    this.#socket = socket
    this.remoteAddress = remoteAddress

    webSocket.on('message', (data, isBinary) => this.receive(data, isBinary))
    webSocket.on('error', (error) => this.destroy(error))
    webSocket.on('close', (code, reason) => this.notifyClose(this.error ?? closeError(code, reason.toString())))
  }

  get queuedBytes(): number {
    return this.#webSocket.bufferedAmount
  }

  write(parts: Parts): boolean {
    const socket = this.#socket
    const webSocket = this.#webSocket
    if (webSocket.readyState !== WebSocket.OPEN) return true

    socket.cork()
    for (const part of parts) if (part.length > 0) webSocket.send(part)
    socket.uncork()

    // The kernel usually accepts everything immediately, and the rest is queued. Above the high-water mark, a 'drain' event
    // follows.
    return socket.writableLength < socket.writableHighWaterMark
  }

  onDrain(callback: () => void): void {
    this.#socket.on('drain', callback)
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    this.received.deliverTo(callback)
  }

  pause(): void {
    this.#webSocket.pause()
  }

  resume(): void {
    this.#webSocket.resume()
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  end(): void {
    this.#webSocket.close(1000)
  }

  destroy(error?: Error): void {
    this.error ??= error
    this.#webSocket.terminate()
  }

  private receive(data: RawData, isBinary: boolean): void {
    if (!isBinary || !(data instanceof Uint8Array)) return this.destroy(new Error('the peer sent text over the WebSocket'))
    // A plain Uint8Array, because `slice` of a Buffer does not copy.
    this.received.push(new Uint8Array(data.buffer, data.byteOffset, data.byteLength))
  }

  private notifyClose(error: Error | undefined): void {
    const callback = this.closeCallback
    this.closeCallback = undefined
    callback?.(error === undefined ? {} : { error })
  }
}

/** Starts to open a WebSocket. */
export function openWebSocket(url: string, tls: WebSocketTlsOptions | undefined, lookup: LookupFunction): WebSocket {
  return new WebSocket(url, {
    lookup,
    perMessageDeflate: false,
    maxPayload: maxMessageBytes,
    ...(tls?.ca === undefined ? {} : { ca: pemList(tls.ca) }),
  })
}

/**
 * Resolves when the WebSocket is open.
 * @param signal gives up the attempt.
 */
export function dialedStream(webSocket: WebSocket, place: string, signal: AbortSignal): Promise<ByteStream> {
  signal.addEventListener('abort', () => webSocket.terminate())
  return new Promise((resolve, reject) => {
    webSocket.on('error', (cause) => reject(openingError(place, cause)))
    webSocket.once('upgrade', ({ socket }) => {
      socket.setNoDelay(true)
      webSocket.once('open', () => resolve(new NodeByteStream(webSocket, socket, place)))
    })
  })
}

/** A failure after a server was reached means that it speaks another protocol. */
function openingError(place: string, cause: Error): TransportError {
  const errors: readonly NodeJS.ErrnoException[] = dialErrors(cause)
  const code = errors.some(({ syscall }) => reachingCalls.has(syscall))
    ? 'COPYCAT_TRANSPORT_CONNECT_FAILED'
    : 'COPYCAT_TRANSPORT_HANDSHAKE'
  return new TransportError(code, `cannot open a WebSocket to ${place}: ${errors.map(({ message }) => message).join(', ')}`, {
    cause,
  })
}

/** Converts PEM texts to the form that Node.js expects. */
export function pemList(texts: string | Uint8Array | readonly (string | Uint8Array)[]): (string | Buffer)[] {
  const list = Array.isArray(texts) ? (texts as readonly (string | Uint8Array)[]) : [texts as string | Uint8Array]
  return list.map((text) => (typeof text === 'string' ? text : Buffer.from(text)))
}
