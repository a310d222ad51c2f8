import {
  Dialer,
  OpenConnections,
  resolveStreamLimits,
  StreamConnection,
  type StreamLimits,
  transportClosedError,
} from '@copycat/transport-stream'
import {
  checkOptions,
  type Context,
  definedOptions,
  type Logger,
  loggerOf,
  type OptionRules,
  SystemContext,
  warningLogger,
  withoutAsyncContext,
} from '@copycat/utils'
import {
  type Address,
  type ConnectOptions,
  type Connection,
  type Transport,
  TransportError,
  type TransportOptions,
  type TransportServer,
} from '@copycat/transport'
import { PortByteStream, type ThreadPort } from './port-byte-stream.ts'

/** Options of {@link ThreadTransport}. @inline */
export interface ThreadTransportOptions extends TransportOptions, StreamLimits {
  /**
   * One end of a `MessageChannel`. The transport in the other thread gets the other end. The transport owns the port and closes
   * it.
   */
  readonly port: ThreadPort
}

/** Asks the other thread for a connection. It carries that thread's port of the `MessageChannel` for the connection's bytes. */
interface DialMessage {
  readonly address: Address
  readonly port: ThreadPort
}

/** Accepts connections from the other thread. */
interface ThreadServer extends TransportServer {
  readonly onConnection: (connection: Connection) => void
  readonly connections: OpenConnections
}

const name = 'thread/1'

const optionRules: OptionRules<ThreadTransportOptions> = {
  context: true,
  logger: true,
  maxFrameBytes: true,
  heartbeatInterval: true,
  handshakeTimeout: true,
  port: true,
}

/**
 * Connects two threads of one process. Each thread has such a transport, and connects to the servers of the other one. Bytes are
 * transferred without a copy.
 */
export class ThreadTransport implements Transport {
  readonly name: string = name
  private readonly link: ThreadPort
  private readonly context: Context
  private readonly logger: Logger
  private readonly limits: Required<StreamLimits>
  private readonly servers = new Set<ThreadServer>()
  private readonly dialer: Dialer
  /** Whether the other thread or its transport has ended. */
  private isAlone = false

  /** @throws {ConfigurationError} */
  constructor(options: ThreadTransportOptions) {
    checkOptions(options, optionRules)
    const { port, context = new SystemContext(), logger = warningLogger(), ...limits } = definedOptions(options)
    this.link = port
    this.context = context
    this.dialer = new Dialer(context)
    this.logger = loggerOf(logger, '')
    // No heartbeats or handshake timeout by default: the port reports a thread's exit reliably, and a busy thread would seem
    // dead.
    this.limits = resolveStreamLimits({ heartbeatInterval: Infinity, handshakeTimeout: Infinity, ...limits })
    port.on('message', (message: DialMessage) => withoutAsyncContext(() => this.dialed(message)))
    port.on('close', () => {
      this.isAlone = true
    })
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, `…_CONNECT_TIMEOUT`; `AbortedError`; `ClosedError`. All are
   * `not-applied`.
   */
  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    const place = `${address.host}:${address.port}`
    return this.dialer.connect(place, options, ({ connected, failed, gone }) => {
      if (this.isAlone) throw threadEndedError(place)
      const { port1, port2 } = new MessageChannel()
      const stream = new PortByteStream(port1, place)
      const connection = new StreamConnection(stream, {
        ...this.limits,
        context: this.context,
        logger: this.logger,
        transportName: name,
        role: 'dialing',
      })
      stream.onGone(gone)
      connection.onOpen((error) => {
        if (error === undefined) connected(connection)
        else if (stream.isRefused) failed(new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `${place} has no listener`))
        else failed(stream.isLost ? threadEndedError(place, error) : error)
      })
      this.link.postMessage({ address, port: port2 } satisfies DialMessage, [port2])
      return () => stream.destroy()
    })
  }

  /** @throws (rejects) `TransportError` `…_ADDRESS_IN_USE`; `ClosedError`. */
  async listen(address: Address, onConnection: (connection: Connection) => void): Promise<TransportServer> {
    if (this.dialer.isClosed) throw transportClosedError()
    const bound = address.port === 0 ? { host: address.host, port: this.freePort(address.host) } : address
    if (this.serverAt(bound) !== undefined)
      throw new TransportError('COPYCAT_TRANSPORT_ADDRESS_IN_USE', `${bound.host}:${bound.port} already has a listener`)
    const close = (): Promise<void> => {
      this.servers.delete(server)
      return server.connections.close()
    }
    const server: ThreadServer = { address: bound, onConnection, connections: new OpenConnections(), close }
    this.servers.add(server)
    return server
  }

  async close(): Promise<void> {
    await Promise.all([this.dialer.close(), ...[...this.servers].map((server) => server.close())])
    this.link.close()
  }

  private dialed({ address, port }: DialMessage): void {
    const server = this.serverAt(address)
    if (server === undefined) {
      PortByteStream.refuse(port)
      return
    }
    const stream = new PortByteStream(port, `a thread that dialed ${address.host}:${address.port}`)
    const connection = new StreamConnection(stream, {
      ...this.limits,
      context: this.context,
      logger: this.logger,
      transportName: name,
      role: 'accepting',
      // The other thread is fully trusted, because it runs in the same process.
      authentication: { secrets: [], withoutSecret: { role: 'member', name: '' } },
    })
    stream.onGone(server.connections.add(() => connection.close()))
    connection.onOpen((error) => {
      if (error === undefined) server.onConnection(connection)
    })
  }

  private serverAt({ host, port }: Address): ThreadServer | undefined {
    for (const server of this.servers) if (server.address.host === host && server.address.port === port) return server
    return undefined
  }

  private freePort(host: string): number {
    // Free ports start here, as in operating systems.
    let port = 49_152
    while (this.serverAt({ host, port }) !== undefined) port += 1
    return port
  }
}

function threadEndedError(place: string, cause?: Error): TransportError {
  return new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `the thread with the server ${place} has exited`, { cause })
}
