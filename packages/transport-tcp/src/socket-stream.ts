import type { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { DuplexByteStream, type OpenedStream } from '@copycat/transport-stream'
import type { TlsSettings } from './tls-options.ts'

/** RFC 9266: a value that only the two ends of this TLS session can calculate. */
const bindingLabel = 'EXPORTER-Channel-Binding'
const bindingBytes = 32

/** The stream of a connected socket. If there is TLS, its handshake must be complete. */
export function streamOf(socket: Socket, remoteAddress: string, tls: TlsSettings | undefined): OpenedStream {
  const stream = new DuplexByteStream(socket, remoteAddress)
  if (!(socket instanceof TLSSocket)) return { stream }
  return {
    stream,
    identity: tls?.identityOf(socket),
    channelBinding: socket.exportKeyingMaterial(bindingBytes, bindingLabel, Buffer.alloc(0)),
  }
}
