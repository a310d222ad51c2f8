import { createServer, STATUS_CODES } from 'node:http'
import type { IncomingMessage, Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { Socket } from 'node:net'
import { type AcceptStream, peerOf, SocketUpgrades } from '@copycat/transport-stream'
import { ConfigurationError, type Logger } from '@copycat/utils'
import { WebSocketServer } from 'ws'
import { maxMessageBytes, NodeByteStream, pemList } from './node-socket.ts'
import type { ResolvedWebSocketOptions } from './options.ts'

/** Accepts WebSockets at one address. */
export class WebSocketListener {
  private readonly options: ResolvedWebSocketOptions
  private readonly logger: Logger
  private readonly upgrades = new SocketUpgrades()
  /** Upgrades the admitted HTTP sockets to WebSockets. It does not listen on a port itself. */
  private readonly webSockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: maxMessageBytes,
  })

  /** @throws {ConfigurationError} if TLS is used without a key and a certificate. */
  constructor(options: ResolvedWebSocketOptions, logger: Logger) {
    this.options = options
    this.logger = logger
    if (options.tls !== undefined && options.tls.key === undefined) {
      throw new ConfigurationError('tls', '(hidden)', 'must have key and cert to listen')
    }

    this.webSockets.on('wsClientError', (error, socket) => this.refuse(socket as Socket, 400, error.message))
  }

  /** Creates a server that does not listen yet. */
  createServer(accept: AcceptStream): Server {
    const { logger } = this
    const { tls } = this.options
    const server = tls === undefined ? createServer() : createSecureServer({ key: pemList(tls.key!), cert: pemList(tls.cert!) })

    server.on('connection', (socket: Socket) => accept(this.upgrades.begin(socket)))
    server.on('upgrade', (request: IncomingMessage, socket, head) => this.upgrade(request, socket as Socket, head))
    server.on('request', (request, response) => {
      logger.debug(`${peerOf(request.socket)} asked for ${request.method} ${request.url}`)
      response
        .writeHead(426, { Connection: 'close', Upgrade: 'websocket', 'Content-Type': 'text/plain' })
        .end('This is a WebSocket for Copycat.\n')
    })
    server.on('clientError', (error: NodeJS.ErrnoException, socket) => this.handleEarlyError(error, socket as Socket))
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: Socket) => this.handleEarlyError(error, socket))

    return server
  }

  private upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    const { origins, path } = this.options
    const { origin } = request.headers
    if (request.url !== path) this.refuse(socket, 404, `the path ${request.url} is wrong`)
    else if (origin !== undefined && origins !== '*' && !origins.has(origin))
      this.refuse(socket, 403, `pages from ${origin} may not connect`)
    else
      this.webSockets.handleUpgrade(request, socket, head, (webSocket) => {
        socket.setNoDelay(true)
        this.upgrades.finish(socket, { stream: new NodeByteStream(webSocket, socket, peerOf(socket)) })
      })
  }

  private refuse(socket: Socket, status: number, reason: string): void {
    this.logger.warn(`rejected a WebSocket from ${peerOf(socket)}: ${reason.slice(0, 200)}`)
    socket.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  }

  private handleEarlyError(error: NodeJS.ErrnoException, socket: Socket): void {
    const { logger } = this
    const from = socket.remoteAddress === undefined ? 'an unknown peer' : peerOf(socket)
    // A peer that closes without sending anything is a health check or a port scan. That is no reason for a warning.
    if (error.code === 'ECONNRESET') logger.debug(`connection with ${from} ended before it became a WebSocket`)
    else logger.warn(`connection with ${from} ended: it is not a valid WebSocket: ${error.message}`)
    socket.destroy()
  }
}
