import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import type { Address } from '@copycat/transport'
import { type AcceptStream, DuplexByteStream, listenOn, peerOf, StreamTransport } from '@copycat/transport-stream'
import type { ByteStream, StreamListener, StreamTransportOptions } from '@copycat/transport-stream'
import { tcpTransportName } from '../src/transport-name.ts'

/** Speaks the protocol of `TcpTransport`, but never encrypts, just like WebSockets without TLS and custom transports. */
export class PlainTransport extends StreamTransport {
  constructor(options: StreamTransportOptions) {
    super(tcpTransportName, options)
  }

  protected async dial({ host, port }: Address): Promise<ByteStream> {
    const socket = connect({ host, port, noDelay: true })
    await once(socket, 'connect')
    return new DuplexByteStream(socket, peerOf(socket))
  }

  protected bind(address: Address, accept: AcceptStream): Promise<StreamListener> {
    const server = createServer({ noDelay: true }, (socket) => accept(new DuplexByteStream(socket, peerOf(socket))))
    return listenOn(server, address)
  }
}
