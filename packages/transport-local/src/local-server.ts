import type { Address, Connection, TransportServer } from '@copycat/transport'
import { OpenConnections } from '@copycat/transport-stream'
import type { LocalConnection, LocalEnd } from './local-connection.ts'
import type { LocalListener, LocalNetwork } from './local-network.ts'

/** Accepts connections of one {@link LocalNetwork}. */
export class LocalServer implements TransportServer, LocalListener {
  readonly address: Address
  /** The options of the accepting end of each connection. */
  readonly end: LocalEnd
  private readonly network: LocalNetwork
  private readonly onConnection: (connection: Connection) => void
  private readonly connections = new OpenConnections()
  private isClosed = false

  constructor(network: LocalNetwork, address: Address, end: LocalEnd, onConnection: (connection: Connection) => void) {
    this.network = network
    this.end = end
    this.onConnection = onConnection
    this.address = network.bind(address, this)
  }

  /**
   * Accepts a new connection.
   * @param connection its accepting end.
   */
  accept(connection: LocalConnection): void {
    connection.onEnded(this.connections.add(() => connection.close()))
    try {
      this.onConnection(connection)
    } catch (error) {
      this.end.logger.error('the connection callback threw an error', error)
      connection.close()
    }
  }

  async close(): Promise<void> {
    if (!this.isClosed) this.network.unbind(this.address)
    this.isClosed = true
    await this.connections.close()
  }
}
