import { connect, createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { encodePreface, FrameKind, OutgoingFrames } from '@copycat/transport-stream'
import { checksumTable } from '@copycat/utils'
import type { Logger } from '@copycat/utils'
import type { Address } from '@copycat/transport'
import { tcpTransportName } from '../src/transport-name.ts'

/** The preface of a correct peer. */
export const goodPreface: Uint8Array = encodePreface(
  {
    minVersion: 2,
    maxVersion: 2,
    flags: 0,
    heartbeatInterval: 1000,
    maxFrameBytes: 16 * 1024 * 1024,
    transportName: tcpTransportName,
  },
  checksumTable,
)

/** The bytes of a one-way message. */
export function messageFrame(type: number, body: Uint8Array): Uint8Array {
  const outgoing = new OutgoingFrames(checksumTable)
  outgoing.add(FrameKind.message, type, 0, [body], body.length)
  return Buffer.concat(outgoing.take(Infinity))
}

/** A socket without any protocol. It ignores received bytes. */
export function rawSocket(address: Address): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(address.port, address.host, () => resolve(socket))
    socket.on('error', reject)
    socket.resume()
  })
}

/** A TLS socket that accepts any certificate. It ignores received bytes. */
export function tlsSocket({ host, port }: Address, options: ConnectionOptions = {}): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connectTls({ host, port, rejectUnauthorized: false, ...options }, () => resolve(socket))
    socket.on('error', reject)
    socket.resume()
  })
}

/** Resolves when the other side has ended the connection in any way. */
export function ended(socket: Socket): Promise<void> {
  return new Promise((resolve) => socket.once('close', () => resolve()))
}

/** A server without any protocol. */
export async function rawServer(onSocket: (socket: Socket) => void): Promise<{ address: Address; close: () => Promise<void> }> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('error', () => {})
    onSocket(socket)
  })

  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    close: () =>
      new Promise((resolve) => {
        for (const socket of sockets) socket.destroy()
        server.close(() => resolve())
      }),
  }
}

/** A logger that keeps its warnings and errors. */
export function collector(lines: string[]): Logger {
  return { trace() {}, debug() {}, info() {}, warn: (line) => lines.push(line), error: (line) => lines.push(line) }
}
