import type { Address } from '@copycat/transport'
import type { OpenedStream, PendingStream, StreamListener } from './stream-listener.ts'

/** What is used here of a `Socket` of `node:net`. This package also runs in browsers, so it cannot import that type. */
export interface NetSocket {
  readonly localAddress?: string | undefined
  readonly localPort?: number | undefined
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
  on(event: 'error' | 'close', listener: () => void): unknown
  destroy(): unknown
}

/** What is used here of a `Server` of `node:net`. */
export interface NetServer {
  listen(options: Address & { exclusive: boolean }, listening: () => void): unknown
  address(): unknown
  on(event: 'error', listener: (error: Error & { code?: string }) => void): unknown
  close(closed: () => void): unknown
}

/**
 * Makes a server of `node:net`, `node:tls` or `node:http` listen at a host and port, for `StreamTransport.bind`.
 * @throws (rejects) with the server's error, such as `EADDRINUSE`.
 */
export function listenOn(server: NetServer, { host, port }: Address): Promise<StreamListener> {
  return new Promise((resolve, reject) => {
    server.on('error', reject)
    // `exclusive`: otherwise the workers of node:cluster would share the port, and each would form a separate Raft cluster.
    server.listen({ host, port, exclusive: true }, () => {
      const bound = server.address() as { address: string; port: number }
      resolve({
        address: { host: bound.address, port: bound.port },
        onError: (callback) => void server.on('error', callback),
        close: () => new Promise<void>((closed) => void server.close(() => closed())),
      })
    })
  })
}

/** Links the TCP sockets of a Node.js server to the streams that TLS or an HTTP upgrade later turns them into. */
export class SocketUpgrades {
  /** Keyed by the addresses of both ends, so that a TLS socket finds the entry of its underlying TCP socket. */
  readonly #waiting = new Map<string, (stream: OpenedStream) => void>()

  /**
   * Wraps a new TCP socket for `accept`.
   * @param start begins the handshake, unless the server does so by itself.
   */
  begin(socket: NetSocket, start?: () => void): PendingStream {
    // An error before the handshake needs a listener, otherwise it would end the process.
    socket.on('error', () => {})

    return {
      remoteAddress: peerOf(socket),
      onClose: (callback) => void socket.on('close', () => callback({})),
      destroy: () => void socket.destroy(),
      upgrade: (opened) => {
        // A socket without an address has already been closed by the peer.
        if (socket.remoteAddress === undefined) {
          socket.destroy()
          return
        }

        const ends = endsOf(socket)
        this.#waiting.set(ends, opened)
        socket.on('close', () => {
          if (this.#waiting.get(ends) === opened) this.#waiting.delete(ends)
        })
        start?.()
      },
    }
  }

  /** Hands over the stream of a socket, or destroys it if the socket was not admitted. */
  finish(socket: NetSocket, stream: OpenedStream): void {
    const ends = endsOf(socket)
    const opened = this.#waiting.get(ends)
    this.#waiting.delete(ends)

    if (opened === undefined) stream.stream.destroy()
    else opened(stream)
  }
}

/**
 * The addresses of both ends. The peer's address is not enough: it may use one port for connections to several addresses of this
 * machine.
 */
function endsOf(socket: NetSocket): string {
  return `${socket.localAddress}:${socket.localPort} ${peerOf(socket)}`
}

/** The peer's `host:port`, for the `remoteAddress` of a socket's stream. */
export function peerOf({ remoteAddress, remotePort }: NetSocket): string {
  return `${remoteAddress}:${remotePort}`
}
