import type { Context, LoggerTarget, MemberId } from '@copycat/utils'

/** Where a server listens, or a client connects. When listening, port 0 stands for any free port. */
export interface Address {
  readonly host: string
  readonly port: number
}

/**
 * The parts of a message. They are sent one after the other, so that the caller need not join them. Copycat's transports reject
 * anything but an array of bytes: `send` and `request` fail with a `ConfigurationError`, and such a response fails its request.
 */
export type Parts = readonly Uint8Array[]

/** Why a connection ended. `error` is absent when one side closed it on purpose. */
export interface CloseReason {
  readonly error?: Error
}

/** Options that every transport has. */
export interface TransportOptions {
  /** @default `new SystemContext()` */
  readonly context?: Context
  /** @default warnings through `process.emitWarning` */
  readonly logger?: LoggerTarget
}

/** The authenticated identity of the side that opened a connection. */
export interface PeerIdentity {
  /** A `member` may send peer messages and admin calls, and do all that a `client` may. */
  readonly role: 'member' | 'client'
  /** The name of the client's secret or certificate; empty: it has none. */
  readonly name: string
  /**
   * True if the peer has proven nothing, and was let in because the transport has neither secrets nor certificates. A server
   * whose own listener {@link TransportServer.requiresProof | requires a proof} refuses such a peer on every other listener too.
   */
  readonly isAssumed?: boolean
}

/** Options of one {@link Connection.request}. */
export interface RequestOptions {
  /** Milliseconds until the request fails with a timeout; `Infinity` waits as long as the connection is open. */
  readonly timeout: number
}

/**
 * Answers a request. It may be called at any time, also after the handler has returned. Only the first call counts, and a call
 * after the connection has closed does nothing. The parts belong to the transport afterwards.
 */
export type Respond = (parts: Parts) => void

/**
 * Handles a received message. Nothing else writes to `bytes`. To keep a part of them, use `retainBytes`, because a small view can
 * hold a large buffer in memory. `respond` is undefined for one-way messages. If the handler throws, the request fails at the
 * sender; the connection stays open. Copycat's transports treat an `async` handler that rejects in the same way, but they don't
 * wait for it before they deliver the next message.
 */
export type MessageHandler = (bytes: Uint8Array, respond: Respond | undefined) => void

/**
 * An ordered channel for messages between two processes. Both ends can send requests and one-way messages. A message has a
 * numeric type and bytes; the connection does not know their meaning.
 *
 * Messages of both kinds reach the handlers of the other side in the order in which they were sent, and never twice. Messages
 * that are sent within one turn of the event loop leave together.
 */
export interface Connection {
  /**
   * Address of the other side as `host:port`. Servers log it, and count the quota of an unnamed client by its host. A transport
   * without addresses describes the other side in a few words.
   */
  readonly remoteAddress: string
  /**
   * The identity of the side that dialed. Undefined on that side, and if the transport does not authenticate: Copycat's servers
   * refuse such a connection.
   */
  readonly identity: PeerIdentity | undefined
  readonly isOpen: boolean
  /** Largest message in bytes that both sides accept. */
  readonly maxMessageBytes: number

  /**
   * Sends a request. The promise settles exactly once: with the response, whose bytes follow the rules of {@link MessageHandler};
   * or with a `TransportError` if the request timed out, the connection closed, or the handler at the other side threw or does
   * not exist.
   * @param type 0 to 65535.
   * @param parts belong to the transport until the promise settles.
   */
  request(type: number, parts: Parts, options: RequestOptions): Promise<Uint8Array>

  /**
   * Sends a one-way message. It is lost only if the connection is.
   * @returns false when too much is queued, because the other side reads too slowly. This message is still sent, but wait for
   * {@link onDrain} before you send more: the connection is closed when 16 MiB are queued.
   */
  send(type: number, parts: Parts): boolean

  /**
   * Sets the handler for messages of `type`, and replaces an earlier one. Set all handlers in the first turn of the event loop.
   */
  handle(type: number, handler: MessageHandler): void

  /** Sets the callback for when the queue has drained after `send` has returned false. */
  onDrain(callback: () => void): void

  /**
   * Sets the callback for when another part of a long message has arrived, and the rest is still to come. A follower uses it to
   * tell a slow link from a silent leader. Without this method, a message that takes longer than an election timeout to arrive
   * can cause an election. Pass the size of the message if you know it, or a leader with a very slow link is never replaced.
   */
  onProgress?(callback: (messageBytes?: number) => void): void

  /**
   * Sets the callback for the end of the connection, whichever side ended it. It is called once, soon after this call if the
   * connection has ended already.
   */
  onClose(callback: (reason: CloseReason) => void): void

  /** Sends all queued messages, then ends the connection. Pending requests fail. A second call does nothing. */
  close(): void
}

/** A connection or memory limit of a server that its clients have hit. */
export interface ReachedLimit {
  /** A text for operators that names the limit and says what to do. */
  readonly message: string
  /** When the limit was first reached, in milliseconds of the context's monotonic clock. */
  readonly since: number
}

/** Accepts connections. */
export interface TransportServer {
  /** The actual address; its port is never 0. */
  readonly address: Address
  /** The connection limits that clients have hit recently. Copycat's servers include them in their health report. */
  readonly reachedLimits?: readonly ReachedLimit[]
  /** When the server's TLS certificate expires, in milliseconds since 1970. Copycat's servers report it. */
  readonly certificateEnd?: number | undefined
  /** Whether peers need a secret or a certificate to connect. */
  readonly requiresProof?: boolean
  /** Stops listening and closes all accepted connections. Resolves when all resources are released. */
  close(): Promise<void>
}

/**
 * Connects processes. Implementations must pass `testTransport` of `@copycat/transport/conformance`.
 */
export interface Transport {
  /** Name and version of the protocol, for example "tcp/1". If the two sides differ, the error names both. */
  readonly name: string
  /** This side's limit for the size of a message, in bytes. With it, a member can refuse to start if that is too small. */
  readonly maxMessageBytes?: number
  /** Whether it was given shared secrets. Absent if it does not support them. */
  readonly hasSecrets?: boolean
  /**
   * Connects to `address`.
   * @throws (rejects) `TransportError` if the connection is refused or times out, or the other side does not speak this protocol.
   */
  connect(address: Address, options?: ConnectOptions): Promise<Connection>
  /**
   * Listens at `address`. `onConnection` is called for each connection before its first message is delivered.
   * @throws (rejects) `TransportError` if the address is not available.
   */
  listen(
    address: Address,
    onConnection: (connection: Connection) => void,
    options?: TransportServerOptions,
  ): Promise<TransportServer>
  /** Closes all connections and servers of this transport. A second call does nothing. */
  close(): Promise<void>
}

/** Options of {@link Transport.connect}. */
export interface ConnectOptions {
  /**
   * Milliseconds until the attempt fails. They may start over once, for the handshake on an open socket.
   * @default 1000
   */
  readonly timeout?: number
  /** Cancels the attempt. The promise then rejects, with the signal's reason as `cause`. */
  readonly signal?: AbortSignal
  /**
   * The id of the member that is expected at this address. The shared-secret authentication is bound to this id, so no other
   * member accepts it.
   * @default any member
   */
  readonly memberId?: MemberId
}

/** Options of {@link Transport.listen}. */
export interface TransportServerOptions {
  /**
   * The id of the listening member. Shared-secret authentication that is meant for another member is refused.
   * @default the id is not checked
   */
  readonly memberId?: MemberId
  /**
   * Called with the host of a peer that has asked for `memberId`, but was rejected because it has another secret. That is how a
   * reinstalled member notices its former cluster. The peer has proven nothing. A transport without secrets never calls it.
   * @default none
   */
  readonly onWrongSecret?: (host: string) => void
}
