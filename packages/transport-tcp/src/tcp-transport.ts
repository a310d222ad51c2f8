import dns from 'node:dns'
import { promisify } from 'node:util'
import { Dialer, DnsCache, type Secrets, transportClosedError } from '@copycat/transport-stream'
import { ConfigurationError, type InstanceTest, shareClass } from '@copycat/utils'
import type { Address, ConnectOptions, Connection, TransportServerOptions, Transport, TransportServer } from '@copycat/transport'
import { dial } from './dial.ts'
import { resolveTcpOptions } from './options.ts'
import type { ResolvedTcpOptions, TcpTransportOptions } from './options.ts'
import { TcpServer } from './tcp-server.ts'
import type { TlsCredentials } from './tls-options.ts'
import { tcpTransportName } from './transport-name.ts'

/**
 * Connects processes over TCP, with optional encryption and authentication.
 *
 * After {@link close} has resolved, nothing keeps the process alive.
 */
export class TcpTransport implements Transport {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'TcpTransport')

  readonly name: string = tcpTransportName
  /** The options for `moduleReference`. A `#private` field, so that printing the transport does not reveal secrets. */
  readonly #plainOptions: object | undefined
  private readonly options: ResolvedTcpOptions
  private readonly servers = new Set<TcpServer>()
  private readonly dialer: Dialer
  private readonly names: DnsCache

  /** @throws {ConfigurationError} */
  constructor(options: TcpTransportOptions = {}) {
    this.options = resolveTcpOptions(options)
    const { logger: _logger, context, ...plain } = options
    this.#plainOptions = new.target === TcpTransport && context === undefined ? plain : undefined
    this.names = new DnsCache((host) => promisify(dns.lookup)(host, { all: true }), this.options)
    this.dialer = new Dialer(this.options.context, this.options.connectTimeout)
  }

  /** How a worker thread constructs a copy of this transport. Undefined for a subclass, and with a `context`. */
  get moduleReference(): { readonly module: string; readonly export: string; readonly options: object } | undefined {
    return this.#plainOptions && { module: '@copycat/transport-tcp', export: 'TcpTransport', options: this.#plainOptions }
  }

  /**
   * @throws (rejects) `TransportError` `…_CONNECT_FAILED`, `…_CONNECT_TIMEOUT`, `…_HANDSHAKE` or `…_AUTHENTICATION`;
   * `AbortedError`; `ClosedError` if the transport is closed before or in the meantime; `ConfigurationError` if the secrets do
   * not determine which identity to use. All are `not-applied`.
   */
  async connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    return this.dialer
      .connect(`${address.host}:${address.port}`, options, (events) => dial(address, options, this.options, events, this.names))
      .catch((error: unknown) => this.names.rethrow(address.host, error))
  }

  async listen(
    address: Address,
    onConnection: (connection: Connection) => void,
    options: TransportServerOptions = {},
  ): Promise<TransportServer> {
    if (this.dialer.isClosed) throw transportClosedError()
    return new TcpServer(this.options, onConnection).open(address, this.servers, options)
  }

  /**
   * Uses new certificates for all connections that are opened or accepted from now on. Open connections are not affected.
   * @throws {ConfigurationError} if the certificates are invalid or have expired, or the transport was created without TLS.
   * In that case, nothing changes.
   */
  reloadCertificates(credentials: TlsCredentials): void {
    const { tls } = this.options
    if (tls === undefined) throw new ConfigurationError('tls', undefined, 'must be set when the transport is created')
    tls.replace(credentials, this.servers.size > 0)
    for (const server of this.servers) server.reloadCertificates()
  }

  /** When this side's certificate or one of its issuers expires, in milliseconds since 1970; undefined: it has none. */
  get certificateEnd(): number | undefined {
    return this.options.tls?.end
  }

  /**
   * Uses these secrets for all connections that are opened or accepted from now on. Open connections are not affected.
   * @throws {ConfigurationError} if they are invalid or cannot be read. In that case, nothing changes.
   */
  reloadSecrets(secrets: Secrets): void {
    this.options.access.replaceSecrets(secrets)
  }

  async close(): Promise<void> {
    this.names.close()
    await Promise.all([this.dialer.close(), ...[...this.servers].map((server) => server.close())])
  }
}
