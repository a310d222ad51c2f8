import dns from 'node:dns'
import { promisify } from 'node:util'
import type { Address, ConnectOptions, Connection, TransportServerOptions, Transport, TransportServer } from '@copycat/transport'
import { DnsCache, transportClosedError } from '@copycat/transport-stream'
import { WebSocketDialer } from './client/dialer.ts'
import { wsTransportName } from './client/transport-name.ts'
import { NodeClientSocket } from './node-socket.ts'
import { resolveWebSocketOptions } from './options.ts'
import type { ResolvedWebSocketOptions, WebSocketTransportOptions } from './options.ts'
import { WebSocketListener } from './web-socket-listener.ts'

/**
 * Connects processes over WebSocket, and accepts connections from browsers.
 *
 * After {@link close} has resolved, nothing keeps the process alive.
 */
export class WebSocketTransport implements Transport {
  readonly name: string = wsTransportName
  /** The options for `moduleReference`. A `#private` field, so that printing the transport does not reveal secrets. */
  readonly #plainOptions: object | undefined
  private readonly options: ResolvedWebSocketOptions
  private readonly dialer: WebSocketDialer
  private readonly names: DnsCache
  private readonly servers = new Set<WebSocketListener>()

  /** @throws {ConfigurationError} */
  constructor(options: WebSocketTransportOptions = {}) {
    this.options = resolveWebSocketOptions(options)
    const { logger: _logger, context, ...plain } = options
    this.#plainOptions = new.target === WebSocketTransport && context === undefined ? plain : undefined
    const { tls } = this.options
    this.names = new DnsCache((host) => promisify(dns.lookup)(host, { all: true }), this.options)
    this.dialer = new WebSocketDialer(
      this.options,
      tls === undefined ? 'ws' : 'wss',
      (url, place) => new NodeClientSocket(url, place, tls, this.names.lookup),
    )
  }

  /** How a worker thread constructs a copy of this transport. Undefined for a subclass, and with a `context`. */
  get moduleReference(): { readonly module: string; readonly export: string; readonly options: object } | undefined {
    return this.#plainOptions && { module: '@copycat/transport-ws', export: 'WebSocketTransport', options: this.#plainOptions }
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, `…_CONNECT_TIMEOUT`, `…_HANDSHAKE` or `…_AUTHENTICATION`;
   * `AbortedError`;
   * `ClosedError` if the transport is closed before or meanwhile. All are `not-applied`.
   */
  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    return this.dialer.dial(address, options).catch((error: unknown) => this.names.rethrow(address.host, error))
  }

  async listen(
    address: Address,
    onConnection: (connection: Connection) => void,
    options: TransportServerOptions = {},
  ): Promise<TransportServer> {
    if (this.dialer.isClosed) throw transportClosedError()
    return new WebSocketListener(this.options, onConnection).open(address, this.servers, options)
  }

  async close(): Promise<void> {
    this.names.close()
    await Promise.all([this.dialer.close(), ...[...this.servers].map((server) => server.close())])
  }
}
