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

    const refuse = (error: unknown): void => {
      this.end.logger.error('the connection callback threw an error', error)
      connection.close()
    }

    try {
      // The callback may be an `async` function, whose rejection would otherwise end the process.
      Promise.resolve(this.onConnection(connection)).catch(refuse)
    } catch (error) {
      refuse(error)
    }
  }

  async close(): Promise<void> {
    if (!this.isClosed) this.network.unbind(this.address)
    this.isClosed = true
    await this.connections.close()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
