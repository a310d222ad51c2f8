import type { CloseReason, Parts } from '@copycat/transport'
import type { ByteStream } from './byte-stream.ts'

/** What is used here of a `Duplex` of `node:stream`. This package also runs in browsers, so it cannot import that type. */
export interface NodeDuplex {
  readonly writableLength: number
  readonly writableHighWaterMark: number
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  on(event: 'close' | 'drain' | 'end', listener: () => void): unknown
  write(chunk: Uint8Array): unknown
  cork(): void
  uncork(): void
  pause(): unknown
  resume(): unknown
  end(): unknown
  destroy(): unknown
}

/** A duplex stream of Node.js, such as a connected socket, as a {@link ByteStream}. */
export class DuplexByteStream implements ByteStream {
  readonly remoteAddress: string
  // A TLS socket leads to the private key. In a `#private` field, printing a connection does not show it.
  readonly #socket: NodeDuplex
  private closeCallback: ((reason: CloseReason) => void) | undefined
  private error: Error | undefined

  /** @param remoteAddress for error messages, because a closed socket no longer knows its peer's address. */
  constructor(socket: NodeDuplex, remoteAddress: string) {
    this.#socket = socket
    this.remoteAddress = remoteAddress

    // A TLS socket stays open after it has reported a corrupted record.
    socket.on('error', (error) => this.destroy(error))
    // The other side has ended the stream. It will not read any more.
    socket.on('end', () => {
      this.notifyClose({})
      socket.destroy()
    })
    socket.on('close', () => this.notifyClose(this.error === undefined ? {} : { error: this.error }))
  }

  get queuedBytes(): number {
    return this.#socket.writableLength
  }

  write(parts: Parts): boolean {
    const socket = this.#socket
    if (parts.length === 1) {
      socket.write(parts[0]!)
    } else {
      socket.cork()
      for (const part of parts) socket.write(part)
      socket.uncork()
    }

    // The kernel usually accepts everything immediately, and the rest is queued. Above the high-water mark, a 'drain' event
    // follows.
    return socket.writableLength < socket.writableHighWaterMark
  }

  onDrain(callback: () => void): void {
    this.#socket.on('drain', callback)
  }

  onData(callback: (chunk: Uint8Array) => void): void {
    // A plain Uint8Array, because `slice` of a Buffer does not copy.
    this.#socket.on('data', (chunk) => callback(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength)))
    // A listener does not resume a stream that was paused explicitly, for example by an earlier handshake.
    this.#socket.resume()
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  onClose(callback: (reason: CloseReason) => void): void {
    this.closeCallback = callback
  }

  end(): void {
    this.#socket.end()
  }

  destroy(error?: Error): void {
    this.error ??= error
    this.#socket.destroy()
  }

  private notifyClose(reason: CloseReason): void {
    const callback = this.closeCallback
    this.closeCallback = undefined
    callback?.(reason)
  }
}
