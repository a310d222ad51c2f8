import { dialAbortedError, Dialer, OpenConnections, transportClosedError } from '@copycat/transport-stream'
import {
  checkInteger,
  checkOptions,
  definedOptions,
  type InstanceTest,
  loggerOf,
  type OptionRules,
  shareClass,
  SystemContext,
  warningLogger,
} from '@copycat/utils'
import { TransportError } from '@copycat/transport'
import type { Address, ConnectOptions, Connection, Transport, TransportOptions, TransportServer } from '@copycat/transport'
import { LocalConnection } from './local-connection.ts'
import type { LocalEnd } from './local-connection.ts'
import { LocalNetwork } from './local-network.ts'
import { LocalServer } from './local-server.ts'

/** Options of {@link LocalTransport}. */
export interface LocalTransportOptions extends TransportOptions {
  /**
   * Transports that share this object can connect to each other.
   * @default a new network
   */
  readonly network?: LocalNetwork
  /**
   * Name of this transport's host, for partitions of the network.
   * @default none: partitions do not affect this transport
   */
  readonly host?: string
  /**
   * Largest message in bytes. If the two ends differ, the smaller value applies.
   * @default 16 MiB
   */
  readonly maxFrameBytes?: number
}

const optionRules: OptionRules<LocalTransportOptions> = {
  context: true,
  logger: true,
  network: true,
  host: true,
  maxFrameBytes: true,
}

/** Connects clients and servers within one process, without sockets. */
export class LocalTransport implements Transport {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'LocalTransport')

  readonly name: string = 'local/1'
  private readonly network: LocalNetwork
  private readonly end: LocalEnd
  private readonly servers = new Set<LocalServer>()
  private readonly connections = new OpenConnections()
  /** Times out connection attempts across a partition, which get no answer. */
  private readonly dialer: Dialer

  /** @throws {ConfigurationError} */
  constructor(options: LocalTransportOptions = {}) {
    checkOptions(options, optionRules, 'new LocalTransport(options)')
    const {
      network = new LocalNetwork(),
      context = new SystemContext(),
      logger = warningLogger(),
      host,
      maxFrameBytes = 16 * 1024 * 1024,
    } = definedOptions(options)
    checkInteger('maxFrameBytes', maxFrameBytes, 1)

    this.network = network
    this.dialer = new Dialer(context)
    this.end = Object.freeze({ context, logger: loggerOf(logger, ''), maxFrameBytes, host })
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, or `…_CONNECT_TIMEOUT` across a partition; `AbortedError`;
   * `ClosedError`. All are
   * `not-applied`.
   */
  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    const place = `${address.host}:${address.port}`
    return new Promise((resolve, reject) => {
      // Connect in a later turn, like a real connection, so that callers cannot come to rely on synchronous completion.
      this.end.context.nextTurn(() => {
        if (this.dialer.isClosed) return reject(transportClosedError())
        if (options.signal?.aborted === true) return reject(dialAbortedError(place, options.signal))
        if (this.end.host !== undefined && this.network.isCut(this.end.host, address.host))
          return resolve(this.dialer.connect(place, options, ({ gone }) => gone))

        const server = this.network.serverAt(address)
        if (server === undefined) {
          return reject(new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `${place} has no listener`))
        }

        const [dialing, accepting] = LocalConnection.pair(this.end, server.end, place)
        this.network.connected(dialing, accepting)
        dialing.onEnded(this.connections.add(() => dialing.close()))
        server.accept(accepting)
        resolve(dialing)
      })
    })
  }

  /** @throws (rejects) `TransportError` `…_ADDRESS_IN_USE`; `ClosedError`. */
  get maxMessageBytes(): number {
    return this.end.maxFrameBytes
  }

  async listen(address: Address, onConnection: (connection: Connection) => void): Promise<TransportServer> {
    if (this.dialer.isClosed) throw transportClosedError()

    const server = new LocalServer(this.network, address, this.end, onConnection)
    this.servers.add(server)
    return server
  }

  async close(): Promise<void> {
    await Promise.all([this.connections.close(), this.dialer.close(), ...[...this.servers].map((server) => server.close())])
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
