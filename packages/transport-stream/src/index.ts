/**
 * Framing over any byte stream: what a transport needs besides a socket. Extend {@link StreamTransport} with two methods that
 * open a {@link ByteStream}, and it is a `Transport`. `BaseConnection` and `Dialer` serve transports that carry whole messages.
 *
 * @packageDocumentation
 */
export type { AdmissionLimits } from './admission.ts'
export { BaseConnection } from './base-connection.ts'
export type { ByteStream } from './byte-stream.ts'
export { dialErrors } from './dial-errors.ts'
export { dialAbortedError, Dialer, transportClosedError } from './dialer.ts'
export type { DialEvents } from './dialer.ts'
export { DuplexByteStream } from './duplex-byte-stream.ts'
export { FrameDecoder } from './framing/frame-decoder.ts'
export { batchHeaderBytes, FrameKind } from './framing/frame.ts'
export { OutgoingFrames } from './framing/outgoing-frames.ts'
export type { AccessOptions } from './handshake/access.ts'
export { encodePreface } from './handshake/preface.ts'
export type { Secrets } from './handshake/secrets.ts'
export type { Mac } from './mac.ts'
export { OpenConnections } from './open-connections.ts'
export { rateLimitedLogger } from '@copycat/utils/flow'
export { queuedBytesHigh, maxQueuedBytesOf } from './stream-options.ts'
export type { StreamLimits } from './stream-options.ts'
export { StreamDialer } from './stream-dialer.ts'
export { StreamTransport } from './stream-transport.ts'
export { listenOn, peerOf, SocketUpgrades } from './node-sockets.ts'
export type { AcceptStream, OpenedStream, PendingStream, StreamListener } from './stream-listener.ts'
export type { StreamTransportOptions } from './stream-transport.ts'
export { DnsCache } from './dns-cache.ts'
export { decodeTextFile } from './text-file.ts'
