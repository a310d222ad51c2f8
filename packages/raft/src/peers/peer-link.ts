import { decodeResponse } from '@copycat/protocol/wire'
import { type Address, type Connection, type Parts, type Transport, TransportError } from '@copycat/transport'
import {
  ClosedError,
  type Context,
  ContextFreeAbortController,
  CopycatError,
  type Logger,
  type MemberId,
  type Timer,
} from '@copycat/utils'
import { backoffDelay } from '@copycat/utils/flow'
import { buggify, cover } from '@copycat/utils/instruments'
import { maxRaftMessageBytes } from '../wire/raft-message.ts'
import { KnownAddresses } from './known-addresses.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'

/** Milliseconds for one request to another member. */
const requestTimeout = 5_000

/** The shortest and longest backoff between dials, in milliseconds. A restarted member dials in, and is dialed back at once. */
const minBackoff = 20
const maxBackoff = 1_000

/** What a link needs of the server. */
export interface PeerLinkPorts {
  /** The bytes of this server's hello to the member. */
  hello(): Uint8Array
  /**
   * Checks the member's hello.
   * @throws when another server answers.
   */
  onHello(bytes: Uint8Array): void
  onOpen(): void
  onClose(): void
  /** Called when an attempt to connect to the member has failed. */
  onDialFailed(error: unknown): void
  /** The cluster's limit, which an operator may have raised above this server's option. */
  loggedMaxEntrySize?(): number | undefined
}

/** What a link needs of its server's options. */
export interface PeerLinkOptions {
  readonly transport: Transport
  readonly context: Context
  readonly logger: Logger
  readonly connectTimeout: number
  readonly maxEntrySize: number
}

/**
 * The outbound connection (stream) to one member, which is redialed whenever it is lost. Every message from this server to that
 * member uses it, so messages arrive in order.
 */
export class PeerLink {
  readonly member: MemberId
  /** Whether any dial has succeeded or failed yet. */
  hasDialed = false
  /** The addresses at which this link dials the member. */
  private readonly addresses: KnownAddresses
  private readonly options: PeerLinkOptions
  private readonly ports: PeerLinkPorts
  private connection: Connection | undefined
  /** The connection that is open but still waits for the member's hello. */
  private handshaking: Connection | undefined
  /** Aborts the dial in progress. */
  private attempt: AbortController | undefined
  private retry: Timer | undefined
  private failures = 0
  private dialing = false
  /** Whether the member dialed in during the current dial. If that dial fails, the next starts without backoff. */
  private wasHeard = false
  /** Whether the hello has changed during the dial, and must be sent again once the connection is open. */
  private needsNewHello = false
  private stopped = false

  constructor(member: MemberId, address: Address, options: PeerLinkOptions, ports: PeerLinkPorts) {
    this.member = member
    this.addresses = new KnownAddresses(address)
    this.options = options
    this.ports = ports
  }

  get isOpen(): boolean {
    return this.connection !== undefined
  }

  /** The largest message that both sides accept. Infinity while there is no connection. */
  get maxMessageBytes(): number {
    return this.connection?.maxMessageBytes ?? Infinity
  }

  start(): void {
    this.dial()
  }

  /** Adds an address that the member has announced to those that this link dials. */
  learn(address: Address): void {
    this.addresses.learn(address, this.isOpen || this.handshaking !== undefined)
  }

  /**
   * Dials at once, because the member has just shown that it runs. An unanswered attempt is aborted: it may have begun while the
   * machine was off, and would take long to time out. Speed matters, because a restarted member waits only for a limited time for
   * its peers' ack reports.
   */
  dialNow(): void {
    this.wasHeard = this.dialing
    this.attempt?.abort()
    if (this.retry === undefined || this.stopped) return

    cover('peer-link.hurried')
    this.retry.cancel()
    this.retry = undefined
    this.dial()
  }

  /** Sends the hello again, because its content has changed. */
  resendHello(): void {
    const { connection } = this
    // A dial in progress may have sent the old hello, so it must send another. A later dial sends the new one anyway.
    this.needsNewHello = connection === undefined && this.dialing
    void this.probe()
  }

  /** Exchanges hellos over the open connection, and closes it if that fails. Resolves with whether the member has answered. */
  async probe(): Promise<boolean> {
    const { connection } = this
    if (connection === undefined) return false

    try {
      const response = await this.sendHello(connection)
      this.ports.onHello(decodeResponse(response))
      return true
    } catch {
      connection.close()
      this.handleLoss(connection)
      return false
    }
  }

  stop(): void {
    this.stopped = true
    this.retry?.cancel()
    this.attempt?.abort()
    this.handshaking?.close()
    this.connection?.close()
    this.connection = undefined
  }

  /** Sends a message, or drops it if there is no connection. */
  send(type: number, parts: Parts): void {
    if (this.connection === undefined) cover('peer-link.sent-to-nobody')

    try {
      this.connection?.send(type, parts)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE')) throw error
      // The entry was logged when the limits were larger. This member cannot receive it, but the leader must go on.
      this.options.logger.error(`a message to member ${this.member} was not sent`, error)
    }

    if (buggify('peer-link.closes') && buggify('peer-link.closes') && buggify('peer-link.closes')) this.connection?.close()
  }

  /** @throws (rejects) when there is no connection, or it fails. */
  request(type: number, parts: Parts): Promise<Uint8Array> {
    if (this.connection === undefined)
      return Promise.reject(new ClosedError(`there is no connection to member ${this.member}`, { outcome: 'not-applied' }))

    return this.connection.request(type, parts, { timeout: requestTimeout })
  }

  private dial(): void {
    if (this.dialing || this.stopped || this.connection !== undefined) return

    this.dialing = true
    this.wasHeard = false
    this.needsNewHello = false

    const address = this.addresses.next
    this.connect(address).then(
      (connection) => this.handleDialSuccess(address, connection),
      (error: unknown) => this.handleDialFailure(address, error),
    )
  }

  private handleDialSuccess(address: Address, connection: Connection): void {
    this.dialing = false
    this.hasDialed = true
    this.failures = 0
    this.addresses.recordSuccess(address)

    if (this.stopped) {
      connection.close()
      return
    }
    if (!connection.isOpen) {
      this.retryLater()
      return
    }

    this.connection = connection
    connection.onClose(() => this.handleLoss(connection))
    this.ports.onOpen()
    if (this.needsNewHello) this.resendHello()
  }

  private handleDialFailure(address: Address, error: unknown): void {
    this.dialing = false
    this.hasDialed = true
    if (this.stopped) return

    if (this.wasHeard) {
      cover('peer-link.heard-while-dialing')
      this.failures = 0
      this.dial()
      return
    }

    const hasAnother = this.addresses.recordFailure(address)
    this.ports.onDialFailed(error)
    if (hasAnother) this.dial()
    else this.retryLater()
  }

  private async connect(address: Address): Promise<Connection> {
    const { connectTimeout, transport } = this.options
    const attempt = new ContextFreeAbortController()
    this.attempt = attempt
    const options = { timeout: connectTimeout, signal: attempt.signal, memberId: this.member }
    const connection = await transport.connect(address, options).finally(() => {
      this.attempt = undefined
    })

    this.handshaking = connection
    if (this.stopped) connection.close()

    try {
      const maxEntrySize = Math.max(this.options.maxEntrySize, this.ports.loggedMaxEntrySize?.() ?? 0)
      const needed = maxRaftMessageBytes(maxEntrySize)
      if (connection.maxMessageBytes < needed) {
        throw new TransportError(
          'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
          `the transport's maxFrameBytes, on this side or the other, is ${connection.maxMessageBytes} bytes; `
            + `members whose maxEntrySize is ${maxEntrySize} need ${needed}`,
        )
      }

      const response = await this.sendHello(connection)
      this.ports.onHello(decodeResponse(response))
      return connection
    } catch (error) {
      connection.close()
      throw error
    } finally {
      this.handshaking = undefined
    }
  }

  private sendHello(connection: Connection): Promise<Uint8Array> {
    return connection.request(ServerMessageType.hello, [this.ports.hello()], { timeout: this.options.connectTimeout })
  }

  private handleLoss(connection: Connection): void {
    if (this.connection !== connection) return
    this.connection = undefined
    if (this.stopped) return

    cover('peer-link.lost')
    this.options.logger.debug(`the connection to member ${this.member} closed`)
    this.ports.onClose()
    this.retryLater()
  }

  private retryLater(): void {
    if (this.stopped) return

    const longest = backoffDelay(this.failures, minBackoff, maxBackoff)
    this.failures += 1
    const wait = longest * (0.5 + 0.5 * this.options.context.random('peer-link').float())

    this.retry = this.options.context.timer(this.options.context.monotonic() + wait, () => {
      this.retry = undefined
      this.dial()
    })
  }
}
