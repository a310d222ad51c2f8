import {
  type Address,
  type CloseReason,
  type Connection,
  type ConnectOptions,
  type PeerIdentity,
  type Transport,
  TransportError,
  type TransportOptions,
  type TransportServer,
} from '@copycat/transport'
import { checkOptions, definedOptions, type OptionRules, SystemContext, warningLogger, withoutAsyncContext } from '@copycat/utils'
import type { ByteStream } from './byte-stream.ts'
import { Dialer, transportClosedError } from './dialer.ts'
import { OpenConnections } from './open-connections.ts'
import { rateLimitedLogger } from './rate-limited-logger.ts'
import { StreamConnection } from './stream-connection.ts'
import { resolveStreamLimits, type StreamConnectionOptions, type StreamLimits } from './stream-options.ts'

/** Options of a {@link StreamTransport}. */
export interface StreamTransportOptions extends TransportOptions, StreamLimits {}

/**
 * Takes a stream that a peer has opened.
 * @param identity who the peer is. A `member` may read and change everything, so pass it only for a peer that you trust.
 */
export type AcceptStream = (stream: ByteStream, identity: PeerIdentity) => void

/** What listens at an address of a {@link StreamTransport}. */
export interface StreamListener {
  /** The actual address; its port is never 0. */
  readonly address: Address
  /** Stops listening, and frees the address. The transport closes the accepted streams itself. */
  close(): unknown
}

const optionRules: OptionRules<StreamTransportOptions> = {
  context: true,
  logger: true,
  maxFrameBytes: true,
  heartbeatInterval: true,
  handshakeTimeout: true,
}

/**
 * A transport over byte streams. A subclass opens and accepts streams. This class adds everything else of the contract: the
 * handshake, framing, requests, timeouts, heartbeats, back-pressure, errors and closing.
 *
 * It checks no secret and limits no connections. That suits streams which only trusted peers can open, such as Unix sockets, a
 * `MessageChannel` or a tunnel. For an open network, use `Access` and `Admission` as `@copycat/transport-tcp` does.
 */
export abstract class StreamTransport implements Transport {
  readonly name: string
  readonly #options: StreamConnectionOptions
  readonly #dialer: Dialer
  readonly #servers = new Set<TransportServer>()

  /**
   * @param name of the protocol and its version, such as `unix/1`; at most 16 bytes. Both sides must have the same.
   * @throws {ConfigurationError} for an invalid option.
   */
  constructor(name: string, options: StreamTransportOptions = {}) {
    checkOptions(options, optionRules)
    const { context = new SystemContext(), logger = warningLogger(), ...limits } = definedOptions(options)
    this.name = name
    this.#options = { ...resolveStreamLimits(limits), context, logger: rateLimitedLogger(context, logger), transportName: name }
    this.#dialer = new Dialer(context)
  }

  /**
   * Opens a stream to the listener at an address. The transport keeps the timeout, and destroys a stream that arrives too late.
   * @throws (or rejects) if nobody listens there. The error becomes the `cause` of `COPYCAT_TRANSPORT_CONNECT_FAILED`.
   */
  protected abstract dial(address: Address): ByteStream | Promise<ByteStream>

  /**
   * Begins to listen, and calls `accept` for each stream that a peer opens. Port 0 stands for any free port.
   * @throws (or rejects) an error with the `code` `EADDRINUSE`, as `node:net` does, if the address is taken. Any other error
   * becomes the `cause` of `COPYCAT_TRANSPORT_LISTEN_FAILED`.
   */
  protected abstract bind(address: Address, accept: AcceptStream): StreamListener | Promise<StreamListener>

  connect(address: Address, options: ConnectOptions = {}): Promise<Connection> {
    const place = `${address.host}:${address.port}`
    return this.#dialer.connect(place, options, ({ connected, failed, gone }) => {
      let connection: StreamConnection | undefined
      let isCancelled = false
      const opened = (stream: ByteStream): void => {
        if (isCancelled) return stream.destroy()
        // The timeout of `connect` covers the handshake.
        const opening = new TrackedConnection(stream, { ...this.#options, role: 'dialing', handshakeTimeout: Infinity }, gone)
        opening.onOpen((error) => (error === undefined ? connected(opening) : failed(error)))
        connection = opening
      }
      new Promise<ByteStream>((resolve) => resolve(this.dial(address)))
        .then(opened)
        .catch((cause: unknown) =>
          failed(
            new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `cannot connect to ${place}: ${reasonOf(cause)}`, { cause }),
          ),
        )
      return () => {
        isCancelled = true
        if (connection === undefined) gone()
        else connection.close()
      }
    })
  }

  async listen(address: Address, onConnection: (connection: Connection) => void): Promise<TransportServer> {
    if (this.#dialer.isClosed) throw transportClosedError()
    const connections = new OpenConnections()
    let closing: Promise<void> | undefined
    const accept: AcceptStream = (stream, identity) => {
      if (closing !== undefined) return stream.destroy()
      const authentication = { secrets: [], withoutSecret: identity }
      const ended = connections.add(() => connection.close())
      const connection: StreamConnection = new TrackedConnection(
        stream,
        { ...this.#options, role: 'accepting', authentication },
        ended,
      )
      connection.onOpen((error) => {
        if (error === undefined) onConnection(connection)
      })
    }
    const listener = await this.#bind(address, (stream, identity) => withoutAsyncContext(() => accept(stream, identity)))
    const server: TransportServer = {
      address: listener.address,
      close: () =>
        (closing ??= Promise.all([listener.close(), connections.close()]).then(() => void this.#servers.delete(server))),
    }
    this.#servers.add(server)
    if (!this.#dialer.isClosed) return server
    await server.close()
    throw transportClosedError()
  }

  async close(): Promise<void> {
    await Promise.all([this.#dialer.close(), ...[...this.#servers].map((server) => server.close())])
  }

  async #bind(address: Address, accept: AcceptStream): Promise<StreamListener> {
    try {
      return await withoutAsyncContext(() => this.bind(address, accept))
    } catch (cause) {
      const isTaken = (cause as { readonly code?: unknown } | undefined)?.code === 'EADDRINUSE'
      throw new TransportError(
        isTaken ? 'COPYCAT_TRANSPORT_ADDRESS_IN_USE' : 'COPYCAT_TRANSPORT_LISTEN_FAILED',
        `cannot listen on ${address.host}:${address.port}: ${reasonOf(cause)}`,
        { cause },
      )
    }
  }
}

/** A connection that reports its end to the transport. It cannot use `onClose`, whose only callback belongs to the user. */
class TrackedConnection extends StreamConnection {
  private readonly ended: () => void

  constructor(stream: ByteStream, options: StreamConnectionOptions, ended: () => void) {
    super(stream, options)
    this.ended = ended
  }

  protected override release(reason: CloseReason, wasHandshake: boolean): void {
    super.release(reason, wasHandshake)
    this.ended()
  }
}

function reasonOf(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause)
}
