import { type Connection, type ConnectOptions, type Transport, TransportError } from '@copycat/transport'
import type { TcpTransport } from '@copycat/transport-tcp'
import { localMember, unreachableReason } from './local-cluster.ts'
import type { SharedDirectory } from './shared-directory.ts'

/**
 * The transport of a local cluster's clients. Whatever address it is given, it connects to the process that holds the directory's
 * lock right now. So it follows the member to a new port, and never reaches another project that happens to use the old one.
 */
export class LocalClusterTransport implements Transport {
  readonly name: string
  private readonly directory: SharedDirectory
  private readonly tcp: TcpTransport

  /** @param tcp makes the connections, and is closed with this transport. */
  constructor(directory: SharedDirectory, tcp: TcpTransport) {
    this.name = tcp.name
    this.directory = directory
    this.tcp = tcp
  }

  async connect(_address: unknown, options?: ConnectOptions): Promise<Connection> {
    const { directory } = this
    const owner = await directory.owner()
    const unreachable = unreachableReason(directory.path, owner)
    const listening = directory.listening
    if (unreachable === undefined && listening !== undefined && listening.lock === owner?.id)
      return this.tcp.connect(localMember(listening.port), options)
    const reason = unreachable ?? `process ${owner!.pid} is still opening the local cluster in ${directory.path}`
    throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', reason)
  }

  listen(...args: Parameters<Transport['listen']>): ReturnType<Transport['listen']> {
    return this.tcp.listen(...args)
  }

  close(): Promise<void> {
    return this.tcp.close()
  }
}
