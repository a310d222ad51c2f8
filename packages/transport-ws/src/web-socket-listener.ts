import { createServer, STATUS_CODES } from 'node:http'
import type { IncomingMessage, Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { Socket } from 'node:net'
import { type AcceptedSocket, peerOf, SocketServer, StreamConnection } from '@copycat/transport-stream'
import { ConfigurationError } from '@copycat/utils'
import type { Connection } from '@copycat/transport'
import { WebSocketServer } from 'ws'
import type { WebSocket } from 'ws'
import { wsTransportName } from './client/transport-name.ts'
import { maxMessageBytes, NodeByteStream, pemList } from './node-socket.ts'
import type { ResolvedWebSocketOptions } from './options.ts'

/** Accepts WebSockets at one address. */
export class WebSocketListener extends SocketServer<ResolvedWebSocketOptions> {
  /** Upgrades the admitted HTTP sockets to WebSockets. It does not listen on a port itself. */
  private readonly webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: maxMessageBytes,
  })

  /** @throws {ConfigurationError} if TLS is used without a key and a certificate. */
  constructor(options: ResolvedWebSocketOptions, onConnection: (connection: Connection) => void) {
    super(options, onConnection)
    if (options.tls !== undefined && options.tls.key === undefined) {
      throw new ConfigurationError('tls', '(hidden)', 'must have key and cert to listen')
    }
    this.webSockets.on('wsClientError', (error, socket) => this.refuse(socket as Socket, 400, error.message))
  }

  get requiresProof(): boolean {
    return this.options.access.hasSecrets
  }

  protected checkListening(host: string): void {
    this.options.access.checkListening(host, false)
  }

  protected createServer(): Server {
    const { tls, logger } = this.options
    const server = tls === undefined ? createServer() : createSecureServer({ key: pemList(tls.key!), cert: pemList(tls.cert!) })
    server.on('connection', (socket: Socket) => this.accept(socket))
    server.on('upgrade', (request: IncomingMessage, socket, head) => this.upgrade(request, socket as Socket, head))
    server.on('request', (request, response) => {
      logger.debug(`${peerOf(request.socket)} asked for ${request.method} ${request.url}`)
      response
        .writeHead(426, { Connection: 'close', Upgrade: 'websocket', 'Content-Type': 'text/plain' })
        .end('This is a WebSocket for Copycat.\n')
    })
    server.on('clientError', (error: NodeJS.ErrnoException, socket) => this.failedEarly(error, socket as Socket))
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: Socket) => this.failedEarly(error, socket))
    return server
  }

  private accept(socket: Socket): void {
    const { context, logger, limits } = this.options
    const accepted = this.admit(socket)
    if (accepted === undefined) return
    const peer = peerOf(socket)
    const timer = context.timer(accepted.deadline, () => {
      // Once the framed connection exists, it enforces the handshake deadline itself.
      if (accepted.connection !== undefined) return
      logger.warn(`closed the connection with ${peer}: it did not open a WebSocket within ${limits.handshakeTimeout} ms`)
      socket.destroy()
    })
    socket.on('close', () => timer.cancel())
  }

  private upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const { origins, path } = this.options
    const { origin } = request.headers
    const accepted = this.acceptedOf(socket)
    if (accepted === undefined) socket.destroy()
    else if (request.url !== path) this.refuse(socket, 404, `the path ${request.url} is wrong`)
    else if (origin !== undefined && origins !== '*' && !origins.has(origin))
      this.refuse(socket, 403, `pages from ${origin} may not connect`)
    else this.webSockets.handleUpgrade(request, socket, head, (webSocket) => this.startHandshake(webSocket, socket, accepted))
  }

  private startHandshake(webSocket: WebSocket, socket: Socket, accepted: AcceptedSocket): void {
    const { context, logger, limits, access } = this.options
    socket.setNoDelay(true)
    const connection = new StreamConnection(new NodeByteStream(webSocket, socket, peerOf(socket)), {
      ...limits,
      handshakeTimeout: Math.max(1, accepted.deadline - context.monotonic()),
      context,
      logger,
      transportName: wsTransportName,
      role: 'accepting',
      memberId: this.memberId,
      authentication: access.accepting(socket.remoteAddress ?? ''),
      load: accepted.admitted.load,
    })
    this.handOver(accepted, connection)
  }

  private refuse(socket: Socket, status: number, reason: string): void {
    this.options.logger.warn(`rejected a WebSocket from ${peerOf(socket)}: ${reason.slice(0, 200)}`)
    socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  }

  private failedEarly(error: NodeJS.ErrnoException, socket: Socket): void {
    const { logger } = this.options
    const from = socket.remoteAddress === undefined ? 'an unknown peer' : peerOf(socket)
    // A peer that closes without sending anything is a health check or a port scan. That is no reason for a warning.
    if (error.code === 'ECONNRESET') logger.debug(`connection with ${from} ended before it became a WebSocket`)
    else logger.warn(`connection with ${from} ended: it is not a valid WebSocket: ${error.message}`)
    socket.destroy()
  }
}
