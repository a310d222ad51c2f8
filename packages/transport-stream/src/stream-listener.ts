import type { Address, PeerIdentity, TransportError } from '@copycat/transport'
import type { ByteStream } from './byte-stream.ts'

/** A stream, together with what the protocol below it, such as TLS, knows about it. */
export interface OpenedStream {
  readonly stream: ByteStream
  /**
   * Who the peer has proven to be, for example with a certificate. Report only what you have verified, because such a peer needs
   * no secret unless its role has secrets. A member that lacks the members' secret counts as a client.
   */
  readonly identity?: PeerIdentity | undefined
  /**
   * For an encrypted stream, a value that differs between the two ends if there is a man in the middle (RFC 5056), so that proofs
   * cannot be relayed. The stream must then protect its bytes from changes, because messages get no authentication tags.
   */
  readonly channelBinding?: Uint8Array | undefined
  /** For a dialed stream, replaces the error of a failed handshake with one that names its cause. */
  readonly explain?: (error: TransportError) => Error
}

/**
 * An incoming connection that needs a handshake of its own, such as TLS, before it is a stream. Meanwhile it already counts
 * towards `maxConnections` and `handshakeTimeout`.
 */
export interface PendingStream extends Pick<ByteStream, 'remoteAddress' | 'onClose' | 'destroy'> {
  /** Called if the connection is admitted. Performs the handshake and calls `opened`, or closes the connection if it fails. */
  upgrade(opened: (stream: OpenedStream) => void): void
}

/** Takes a stream that a peer has opened. The transport decides whether the peer gets in. */
export type AcceptStream = (stream: ByteStream | OpenedStream | PendingStream) => void

/** What listens at an address of a `StreamTransport`. `listenOn` makes one from a Node.js server. */
export interface StreamListener {
  /** The actual address; its port is never 0. Unless its host is a loopback address, peers must have a way to authenticate. */
  readonly address: Address
  /**
   * Whether every accepted stream comes with an `identity`, so that it is safe to listen without secrets.
   * @default false
   */
  readonly identifiesPeers?: boolean
  /** Sets the callback for when accepting fails. The transport then closes this listener, and binds again after a pause. */
  onError?(callback: (error: Error) => void): void
  /** Stops listening, and frees the address. It may return a promise. The transport closes the accepted streams itself. */
  close(): unknown
}
