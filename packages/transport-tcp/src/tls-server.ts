import type { Socket } from 'node:net'
import { createServer, type Server, type TLSSocket } from 'node:tls'
import { peerOf, type SocketUpgrades } from '@copycat/transport-stream'
import { type Context, CopycatError, type Logger } from '@copycat/utils'
import { SocketStream } from './socket-stream.ts'
import type { AcceptingTls } from './tls-mode.ts'

/** The first byte of every TLS connection: the type of a handshake record. */
const handshakeRecord = 0x16

/** A fatal TLS alert, `unexpected_message`. */
const alert = Uint8Array.of(0x15, 0x03, 0x03, 0x00, 0x02, 0x02, 0x0a)

/** The milliseconds that the last bytes of a failed handshake get to leave. They normally need one turn of the event loop. */
const flushTimeout = 1000

/**
 * TLS may hold written bytes until a later turn, and destroying the socket drops them. After a failed handshake, these bytes tell
 * the peer why it was rejected.
 */
class AcceptedStream extends SocketStream {
  readonly #socket: TLSSocket
  readonly #context: Context

  constructor(socket: TLSSocket, context: Context) {
    super(socket, peerOf(socket))
    this.#socket = socket
    this.#context = context
  }

  override destroy(error?: Error): void {
    const socket = this.#socket
    const context = this.#context
    const isRejection =
      CopycatError.is(error, 'COPYCAT_TRANSPORT_AUTHENTICATION') || CopycatError.is(error, 'COPYCAT_TRANSPORT_HANDSHAKE')
    if (!isRejection || !socket.writable) return super.destroy(error)

    const timer = context.timer(context.monotonic() + flushTimeout, () => super.destroy(error))
    socket.once('close', () => timer.cancel())
    socket.pause().end(() => super.destroy(error))
  }
}

/**
 * Creates the server that performs the TLS handshake on admitted sockets. It does not listen on a port itself.
 * @throws {ConfigurationError} without a key and a certificate.
 */
export function createTlsServer(tls: AcceptingTls, upgrades: SocketUpgrades, context: Context, logger: Logger): Server {
  const server = createServer({ ...tls.serverOptions, requestCert: tls.requestCert, rejectUnauthorized: tls.requestCert })

  server.on('secureConnection', (socket) => {
    if (socket.destroyed) return
    upgrades.finish(socket, { ...tls.sessionOf(socket), stream: new AcceptedStream(socket, context) })
  })

  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket) => {
    const from = socket.remoteAddress === undefined ? 'an unknown peer' : peerOf(socket)
    // When Node.js refuses a certificate, the error looks as if the peer had closed. The real reason is in
    // `authorizationError`.
    const refusal: unknown = socket.authorizationError
    const reason = refusal === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not trusted'
    if (typeof refusal === 'string') logger.warn(`connection with ${from} ended: its certificate ${reason} (${refusal})`)
    // A peer that closes without sending anything is a health check or a port scan. That is no reason for a warning.
    else if (error.code === 'ECONNRESET') logger.debug(`connection with ${from} ended during the TLS handshake`)
    else logger.warn(`connection with ${from} ended: TLS failed: ${error.message}`, error)
    socket.destroy()
  })

  return server
}

/**
 * Calls `start` when the peer begins a TLS handshake. Any other peer gets a TLS alert and is disconnected. OpenSSL would only
 * hang up, and then a peer without a secret could not tell its user what is missing.
 */
export function expectTls(socket: Socket, logger: Logger, start: () => void): void {
  socket.once('data', (chunk: Buffer) => {
    if (chunk[0] === handshakeRecord) {
      socket.pause().unshift(chunk)
      return start()
    }

    logger.warn(`connection with ${peerOf(socket)} ended: it does not use TLS, so it probably lacks the secret or the tls option`)
    socket.end(alert, () => socket.destroy())
  })
}
