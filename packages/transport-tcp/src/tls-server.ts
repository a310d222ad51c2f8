import { createServer, type Server } from 'node:tls'
import { peerOf, type SocketUpgrades } from '@copycat/transport-stream'
import type { Logger } from '@copycat/utils'
import { streamOf } from './socket-stream.ts'
import type { TlsSettings } from './tls-options.ts'

/**
 * Creates the server that performs the TLS handshake on admitted sockets. It does not listen on a port itself.
 * @throws {ConfigurationError} without a key and a certificate.
 */
export function createTlsServer(tls: TlsSettings, upgrades: SocketUpgrades, logger: Logger): Server {
  const server = createServer({ ...tls.serverOptions, requestCert: tls.requestCert, rejectUnauthorized: tls.requestCert })
  server.on('secureConnection', (socket) => {
    if (!socket.destroyed) upgrades.finish(socket, streamOf(socket, peerOf(socket), tls))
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
