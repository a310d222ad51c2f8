import type { Connection } from '@copycat/transport'
import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'

/** Counts the connections with each server, in both directions. A server counts as disconnected when the last one closes. */
export class ConnectionCounts {
  private readonly counts = new Map<Incarnation, number>()
  /** Inbound connections, each with the server that opened it. */
  private readonly accepted = new Map<Connection, Incarnation>()
  private readonly onLastClosed: (server: Incarnation) => void

  /** @param onLastClosed called when the last connection with a server has closed. */
  constructor(onLastClosed: (server: Incarnation) => void) {
    this.onLastClosed = onLastClosed
  }

  /** The server that opened this inbound connection. Undefined if no server has sent a hello on it, as for a client. */
  serverOf(connection: Connection): Incarnation | undefined {
    return this.accepted.get(connection)
  }

  /** Whether `server` has an open inbound connection to this server. */
  hasDialed(server: Incarnation | undefined): boolean {
    return [...this.accepted.values()].includes(server!)
  }

  /** Closes the connections that `server` has opened, except for `kept`. */
  closeInbound(server: Incarnation, kept: Connection | undefined): void {
    for (const [connection, from] of this.accepted) {
      if (from === server && connection !== kept) connection.close()
    }
  }

  /** Called when `server` has completed the handshake on an inbound connection. */
  addInbound(connection: Connection, server: Incarnation): void {
    if (!this.accepted.has(connection)) this.countOpened(server)
    this.accepted.set(connection, server)
  }

  /** Called when an inbound connection has closed. */
  removeInbound(connection: Connection): void {
    const server = this.accepted.get(connection)
    this.accepted.delete(connection)
    if (server !== undefined) this.countClosed(server)
  }

  countOpened(server: Incarnation): void {
    this.counts.set(server, (this.counts.get(server) ?? 0) + 1)
  }

  countClosed(server: Incarnation): void {
    const left = this.counts.get(server)! - 1
    if (left > 0) {
      cover('connection-counts.another-connection-is-left')
      this.counts.set(server, left)
      return
    }

    this.counts.delete(server)
    this.onLastClosed(server)
  }
}
