import type { ClientConnection, ClientConnections } from './client-connections.ts'
import type { ConnectionScheduler } from './connection-scheduler.ts'

/** Tracks how much of the server's event-loop time and buffer memory an accepted connection uses. */
export class ConnectionLoad implements ClientConnection {
  /** Decides when the connection may handle frames. */
  scheduler: ConnectionScheduler
  account: string
  /** The per-client limits that this connection counts against. Undefined if it has ended or belongs to a cluster member. */
  private clients: ClientConnections | undefined
  private readonly close: () => void
  private bytes = 0

  constructor(scheduler: ConnectionScheduler, clients: ClientConnections, account: string, close: () => void) {
    this.scheduler = scheduler
    this.clients = clients
    this.account = account
    this.close = close
    clients.add(this)
  }

  /**
   * Assigns the connection to the client account from its handshake.
   * @returns false if that account has too many connections.
   */
  belongsTo(account: string): boolean {
    const { clients, bytes } = this
    this.ended()
    if (clients?.admits(account) !== true) return false

    this.account = account
    this.clients = clients
    clients.add(this)
    clients.holds(this, bytes)
    return true
  }

  /** Marks the connection as a member's: it is scheduled with other members only, and its memory is not limited. */
  belongsToMember(scheduler: ConnectionScheduler): void {
    this.scheduler = scheduler
    this.ended()
  }

  /** Records the bytes of incomplete frames and unread responses that are buffered. This may close the connection. */
  holds(bytes: number): void {
    if (bytes === this.bytes) return

    this.bytes = bytes
    this.clients?.holds(this, bytes)
  }

  dismiss(): void {
    this.ended()
    this.close()
  }

  ended(): void {
    this.clients?.remove(this)
    this.clients = undefined
  }
}
