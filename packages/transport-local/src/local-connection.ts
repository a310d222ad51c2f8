import { BaseConnection, type FrameKind, queuedBytesHigh, maxQueuedBytesOf } from '@copycat/transport-stream'
import { freeBytes, isDisposable, joinBytes } from '@copycat/utils'
import type { Context, Logger } from '@copycat/utils'
import { TransportError } from '@copycat/transport'
import type { Parts, PeerIdentity } from '@copycat/transport'

/** What one end of a connection needs from its transport. */
export interface LocalEnd {
  readonly context: Context
  readonly logger: Logger
  readonly maxFrameBytes: number
  /** Name of its host, for partitions of the network. */
  readonly host: string | undefined
}

/** A message in flight. Its bytes belong to the receiver. */
interface QueuedMessage {
  readonly kind: FrameKind | 'end'
  readonly type: number
  readonly correlation: number
  readonly bytes: Uint8Array
  /** A part of the original that its sender has given up. */
  readonly disposable?: Uint8Array | undefined
}

/**
 * One end of a connection. A message is copied when it is sent, and delivered in a later turn of the event loop, as from a
 * socket. So two ends that send messages without a pause do not block the process.
 */
export class LocalConnection extends BaseConnection {
  readonly remoteAddress: string
  /** The dialing side is fully trusted, because it runs in the same process. */
  readonly identity: PeerIdentity | undefined
  private readonly end: LocalEnd
  private peer: LocalConnection | undefined
  private inbox: QueuedMessage[] = []
  private inboxBytes = 0
  private isDeliveryScheduled = false
  private isLost = false

  constructor(end: LocalEnd, remoteAddress: string, identity: PeerIdentity | undefined) {
    super(end.context, end.logger)
    this.end = end
    this.identity = identity
    this.remoteAddress = remoteAddress
  }

  /** Creates the two ends of a new connection. */
  static pair(dialing: LocalEnd, accepting: LocalEnd, address: string): [LocalConnection, LocalConnection] {
    const near = new LocalConnection(dialing, address, undefined)
    const far = new LocalConnection(accepting, `client of ${address}`, { role: 'member', name: '' })
    near.peer = far
    far.peer = near
    return [near, far]
  }

  get maxMessageBytes(): number {
    return Math.min(this.end.maxFrameBytes, this.peer!.end.maxFrameBytes)
  }

  /**
   * Whether a partition separates the two ends.
   * @param isCut returns whether the partition separates two hosts.
   */
  crosses(isCut: (one: string, other: string) => boolean): boolean {
    const one = this.end.host
    const other = this.peer!.end.host
    return one !== undefined && other !== undefined && isCut(one, other)
  }

  /** Loses the connection: no message arrives any more in either direction, and neither end is notified. */
  lose(): void {
    for (const end of [this, this.peer!]) {
      end.isLost = true
      end.inbox = []
      end.inboxBytes = 0
    }
  }

  /** Ends a lost connection and notifies both ends, after the partition has ended. */
  breakIfLost(): void {
    if (!this.isLost) return

    const error = new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'the connection was lost in a partition')
    for (const end of [this, this.peer!]) end.context.nextTurn(() => end.finish({ error }))
  }

  close(): void {
    if (this.state !== 'open') return

    this.post({ kind: 'end', type: 0, correlation: 0, bytes: new Uint8Array() })
    this.beginClosing()
    this.context.nextTurn(() => this.finish({}))
  }

  protected get hasRoom(): boolean {
    return this.peer!.inboxBytes <= queuedBytesHigh
  }

  protected queue(kind: FrameKind, type: number, correlation: number, parts: Parts): void {
    this.post({ kind, type, correlation, bytes: joinBytes(parts), disposable: parts.find(isDisposable) })
  }

  protected release(): void {
    this.inbox = []
  }

  private post(message: QueuedMessage): void {
    const peer = this.peer!
    if (peer.inboxBytes > queuedBytesHigh && peer.inboxBytes + message.bytes.length > maxQueuedBytesOf(this.end)) {
      const error = new TransportError(
        'COPYCAT_TRANSPORT_OVERFLOW',
        `the peer is reading too slowly: ${peer.inboxBytes} bytes are queued`,
      )
      peer.inbox = []
      peer.inboxBytes = 0
      const broken = new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'the connection broke')
      peer.context.nextTurn(() => peer.finish({ error: broken }))
      return this.fail(error)
    }
    if (peer.state !== 'open' || this.isLost) return

    peer.inbox.push(message)
    peer.inboxBytes += message.bytes.length
    if (peer.isDeliveryScheduled) return

    peer.isDeliveryScheduled = true
    peer.context.nextTurn(() => peer.deliver())
  }

  private deliver(): void {
    this.isDeliveryScheduled = false
    const messages = this.inbox
    this.inbox = []
    this.inboxBytes = 0

    for (const { kind, type, correlation, bytes, disposable } of messages) {
      if (disposable !== undefined) freeBytes(disposable)
      if (this.state !== 'open') break
      if (kind === 'end') this.finish({})
      else this.dispatch(kind, type, correlation, bytes)
    }

    this.peer!.notifyDrain()
  }

  private notifyDrain(): void {
    if (!this.wantsDrain || this.state !== 'open' || !this.hasRoom) return

    this.wantsDrain = false
    this.context.execute(() => this.drainCallback?.())
  }
}
