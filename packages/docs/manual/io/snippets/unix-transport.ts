// #region transport
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { connect, createServer, type Socket } from 'node:net'
import type { Address } from '@copycat/transport'
import {
  type AcceptStream,
  type ByteStream,
  DuplexByteStream,
  type StreamListener,
  StreamTransport,
} from '@copycat/transport-stream'
import type { StreamTransportOptions } from '@copycat/transport-stream'

/** Connects local processes over Unix sockets. `host` is the socket file's directory, and `port` determines its name. */
export class UnixTransport extends StreamTransport {
  constructor(options?: StreamTransportOptions) {
    super('unix/1', options)
  }

  protected async dial(address: Address): Promise<ByteStream> {
    return new DuplexByteStream(await open(address), pathOf(address))
  }

  protected async bind({ host, port }: Address, accept: AcceptStream): Promise<StreamListener> {
    const address = { host, port: port === 0 ? nextPort++ : port }
    // Remove the socket file if it was left behind by a process that crashed.
    await open(address).then(
      (socket) => socket.destroy(),
      () => rm(pathOf(address), { force: true }),
    )
    // The directory's permissions control access, so every peer is trusted as a member.
    const server = createServer((socket) => accept(new DuplexByteStream(socket, 'a local process'), { role: 'member', name: '' }))
    await once(server.listen(pathOf(address)), 'listening')
    return { address, close: () => once(server.close(), 'close') }
  }
}

let nextPort = 49_152

function pathOf({ host, port }: Address): string {
  return `${host}/${port}.sock`
}

async function open(address: Address): Promise<Socket> {
  const socket = connect(pathOf(address))
  await once(socket, 'connect')
  return socket
}
// #endregion transport
