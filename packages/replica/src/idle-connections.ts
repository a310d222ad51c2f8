import { channel } from 'node:diagnostics_channel'
import type { Server } from 'node:http'
import type { Socket } from 'node:net'

/**
 * Closes the idle connections of the HTTP servers that the application has closed. `close()` of such a server would wait for two
 * kinds of them: those that have sent no request yet, such as a browser's preconnects, and those that become idle after the call.
 */
export class IdleConnections {
  private readonly accepting = channel('net.server.socket')
  private readonly sockets = new Map<Socket, Server>()
  private readonly servers = new WeakSet<Server>()

  /** Watches the connections that the process accepts from now on. */
  constructor() {
    this.accepting.subscribe(this.handleAccepted)
  }

  /** Closes the connections that are idle now. Servers that still listen keep theirs. */
  close(): void {
    for (const server of new Set(this.sockets.values())) if (!server.listening) server.closeIdleConnections()
    for (const [socket, server] of this.sockets) if (!server.listening && socket.bytesRead === 0) socket.destroy()
  }

  stopWatching(): void {
    this.accepting.unsubscribe(this.handleAccepted)
  }

  private readonly handleAccepted = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket & { readonly server?: Server } }
    const { server } = socket
    // Only HTTP servers have this method. Ignore other servers, such as the replica's own TCP server.
    if (typeof server?.closeIdleConnections !== 'function') return

    this.watch(socket, server)
    if (this.servers.has(server)) return

    this.servers.add(server)
    // With HTTPS, also watch the TLS socket: `bytesRead` of the raw socket includes the handshake, so it is never 0.
    server.on('secureConnection', (secure: Socket) => this.watch(secure, server))
  }

  private watch(socket: Socket, server: Server): void {
    this.sockets.set(socket, server)
    socket.once('close', () => this.sockets.delete(socket))
  }
}
