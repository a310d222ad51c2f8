import { type Connection, type ConnectOptions, type Transport, TransportError } from '@copycat/transport'
import { localMember, unreachableReason } from './local-cluster.ts'
import type { SharedDirectory } from './shared-directory.ts'

/**
 * The transport of a local cluster's clients. Whatever address it is given, it connects to the process that holds the directory's
 * lock right now. So it follows the member to a new port, and never reaches another project that happens to use the old one.
 */
export class LocalClusterTransport implements Transport {
  readonly name: string
  private readonly directory: SharedDirectory
  private readonly inner: Transport

  /** @param inner makes the connections, and is closed with this transport. */
  constructor(directory: SharedDirectory, inner: Transport) {
    this.name = inner.name
    this.directory = directory
    this.inner = inner
  }

  async connect(_address: unknown, options?: ConnectOptions): Promise<Connection> {
    const { directory } = this
    const owner = await directory.owner()
    const unreachable = unreachableReason(directory.path, owner)
    const listening = directory.listening
    if (unreachable === undefined && listening !== undefined && listening.lock === owner?.id)
      return this.inner.connect(localMember(listening.port), options)

    const reason = unreachable ?? `process ${owner!.pid} is still opening the local cluster in ${directory.path}`
    throw new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', reason)
  }

  listen(...args: Parameters<Transport['listen']>): ReturnType<Transport['listen']> {
    return this.inner.listen(...args)
  }

  close(): Promise<void> {
    return this.inner.close()
  }
}
