/**
 * Framing over any byte stream: what a transport needs besides a socket. Extend {@link StreamTransport} with two methods that
 * open a {@link ByteStream}, and it is a `Transport`. The other exports are its parts, for transports that need more control.
 *
 * @packageDocumentation
 */
export { resolveAdmissionLimits } from './admission.ts'
export type { AdmissionLimits } from './admission.ts'
export { BaseConnection } from './base-connection.ts'
export type { ByteStream } from './byte-stream.ts'
export { ConnectionLoad } from './connection-load.ts'
export { dialErrors } from './dial-errors.ts'
export { dialAbortedError, Dialer, transportClosedError } from './dialer.ts'
export type { DialEvents } from './dialer.ts'
export { DuplexByteStream } from './duplex-byte-stream.ts'
export { FrameDecoder } from './framing/frame-decoder.ts'
export { batchHeaderBytes, FrameKind } from './framing/frame.ts'
export { OutgoingFrames } from './framing/outgoing-frames.ts'
export { Access } from './handshake/access.ts'
export type { AccessOptions } from './handshake/access.ts'
export type { Authentication, ConnectionRole } from './handshake/authentication.ts'
export { encodePreface } from './handshake/preface.ts'
export type { Secrets } from './handshake/secrets.ts'
export type { Mac } from './mac.ts'
export { OpenConnections } from './open-connections.ts'
export { rateLimitedLogger } from './rate-limited-logger.ts'
export { peerOf, SocketServer } from './socket-server.ts'
export type { AcceptedSocket } from './socket-server.ts'
export { StreamConnection } from './stream-connection.ts'
export { queuedBytesHigh, maxQueuedBytesOf, resolveStreamLimits } from './stream-options.ts'
export type { StreamLimits } from './stream-options.ts'
export { StreamTransport } from './stream-transport.ts'
export type { AcceptStream, StreamListener, StreamTransportOptions } from './stream-transport.ts'
export { DnsCache } from './dns-cache.ts'
