import { DuplexByteStream } from '@copycat/transport-stream'

/** A TCP or TLS socket. Unlike a duplex stream within one process, it shares no memory with its peer. */
export class SocketStream extends DuplexByteStream {
  readonly copiesBytes: boolean = true
}
