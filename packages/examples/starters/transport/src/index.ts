import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { unlink } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import type { Address } from '@copycat/transport'
import { DuplexByteStream, StreamTransport } from '@copycat/transport-stream'
import type { AcceptStream, ByteStream, StreamListener, StreamTransportOptions } from '@copycat/transport-stream'

/** Connects the processes of one machine over Unix sockets. An address's port selects the socket file. */
export default class UnixTransport extends StreamTransport {
  constructor(options?: StreamTransportOptions) {
    super('unix/1', options)
  }

  protected async dial(address: Address): Promise<ByteStream> {
    const socket = connect(pathOf(address))
    await once(socket, 'connect')
    return new DuplexByteStream(socket, pathOf(address))
  }

  protected async bind({ host, port }: Address, accept: AcceptStream): Promise<StreamListener> {
    const address = { host, port: port === 0 ? randomInt(20_000, 65_536) : port }

    // Remove the socket file if it was left behind by a process that crashed.
    await this.dial(address).then(
      (stream) => stream.destroy(),
      (error: NodeJS.ErrnoException) => (error.code === 'ECONNREFUSED' ? unlink(pathOf(address)) : undefined),
    )

    const server = createServer((socket) => accept(new DuplexByteStream(socket, 'a local process')))
    await once(server.listen(pathOf(address)), 'listening')
    return { address, onError: (callback) => server.on('error', callback), close: () => once(server.close(), 'close') }
  }
}

function pathOf({ port }: Address): string {
  return `${tmpdir()}/copycat-${port}.sock`
}
