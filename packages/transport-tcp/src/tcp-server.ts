import { createServer } from 'node:net'
import type { Server, Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import type { Server as TlsServer } from 'node:tls'
import type { Connection } from '@copycat/transport'
import { type AcceptedSocket, peerOf, SocketServer } from '@copycat/transport-stream'
import { framedConnection } from './framed-connection.ts'
import type { ResolvedTcpOptions } from './options.ts'

/** Accepts connections at one address. */
export class TcpServer extends SocketServer<ResolvedTcpOptions> {
  /** Performs the TLS handshake on the sockets that the TCP server has admitted. It does not listen on a port itself. */
  private readonly tlsServer: TlsServer | undefined

  /** @throws {ConfigurationError} if TLS is used without a key and a certificate. */
  constructor(options: ResolvedTcpOptions, onConnection: (connection: Connection) => void) {
    super(options, onConnection)
    this.tlsServer = this.createTlsServer()
  }

  get certificateEnd(): number | undefined {
    return this.options.tls?.end
  }

  get requiresProof(): boolean {
    return this.options.access.hasSecrets || this.options.tls?.requestCert === true
  }

  /** Uses the current certificates of the options for new connections. */
  reloadCertificates(): void {
    this.tlsServer?.setSecureContext(this.options.tls!.serverOptions)
  }

  protected createServer(): Server {
    return createServer({ noDelay: true }, (socket) => this.accept(socket))
  }

  protected checkListening(host: string): void {
    this.options.access.checkListening(host, this.options.tls?.requestCert === true)
  }

  private accept(socket: Socket): void {
    const accepted = this.admit(socket)
    if (accepted === undefined) return
    const expiry = this.options.tls?.expiry
    if (expiry !== undefined) this.options.logger.warn(`${peerOf(socket)} is connecting, but ${expiry}`)
    if (this.tlsServer === undefined) this.startHandshake(socket, accepted)
    else this.tlsServer.emit('connection', socket)
  }

  private createTlsServer(): TlsServer | undefined {
    const { tls, limits, logger } = this.options
    if (tls === undefined) return undefined
    const server = createTlsServer({
      ...tls.serverOptions,
      requestCert: tls.requestCert,
      rejectUnauthorized: tls.requestCert,
      // 0x7fff_ffff ms is the longest timeout that Node.js supports.
      handshakeTimeout: Math.min(limits.handshakeTimeout, 0x7fff_ffff),
    })
    server.on('secureConnection', (socket) => {
      const accepted = this.acceptedOf(socket)
      if (accepted === undefined) socket.destroy()
      else this.startHandshake(socket, accepted)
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

  private startHandshake(socket: Socket, accepted: AcceptedSocket): void {
    const { context, access, tls } = this.options
    const left = Math.max(1, accepted.deadline - context.monotonic())
    const connection = framedConnection(
      socket,
      {
        remoteAddress: peerOf(socket),
        role: 'accepting',
        memberId: this.memberId,
        handshakeTimeout: left,
        authentication: access.accepting(socket.remoteAddress ?? '', tls?.identityOf(socket)),
        load: accepted.admitted.load,
      },
      this.options,
    )
    this.handOver(accepted, connection)
  }
}
