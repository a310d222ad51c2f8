import type { Packet } from './packet.ts'

/** The kind of an envelope. `ping`, `pong` and `end` maintain the connection and carry no message. */
export type EnvelopeKind = 'request' | 'response' | 'failure' | 'message' | 'ping' | 'pong' | 'end'

/** The content of an envelope: the fields that a frame of the stream codec has. */
export interface EnvelopeContent {
  readonly kind: EnvelopeKind
  /** Type of the message; 0 for a failure, and for an envelope without a message. */
  readonly type: number
  /** Connects a request with its response or failure; 0 for all other envelopes. */
  readonly correlation: number
  readonly bytes: Uint8Array
}

/** Bytes added to each message's size for its frame header, so that it uses about as much bandwidth as with the real codec. */
const headerBytes = 16

/** The receiving end of a connection. */
export interface EnvelopeReceiver {
  readonly isGone: boolean
  readonly onEnvelope: ((envelope: Envelope) => void) | undefined
}

/** A whole message in flight. Its bytes belong to the receiver. */
export class Envelope implements Packet {
  readonly content: EnvelopeContent
  readonly size: number
  readonly sentAt: number
  arrivesAt = 0
  private readonly to: EnvelopeReceiver
  private readonly onLost: ((envelope: Envelope) => void) | undefined

  constructor(
    to: EnvelopeReceiver,
    sentAt: number,
    content: EnvelopeContent,
    onLost: ((envelope: Envelope) => void) | undefined,
  ) {
    this.to = to
    this.sentAt = sentAt
    this.content = content
    this.size = headerBytes + content.bytes.length
    this.onLost = onLost
  }

  arrive(): void {
    if (this.to.onEnvelope === undefined || this.to.isGone) this.lost()
    else this.to.onEnvelope(this)
  }

  lost(): void {
    this.onLost?.(this)
  }
}
