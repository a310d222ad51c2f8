import { connect, isIP, type LookupFunction, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { type Address, TransportError } from '@copycat/transport'
import type { OpenedStream } from '@copycat/transport-stream'
import { streamOf } from './socket-stream.ts'
import type { TlsSettings } from './tls-options.ts'

/** Starts to connect a socket. */
export function openSocket({ host, port }: Address, tls: TlsSettings | undefined, lookup: LookupFunction): Socket {
  if (tls === undefined) return connect({ host, port, lookup })
  const servername = tls.servername ?? (isIP(host) === 0 ? host : '')
  return connectTls({ host, port, lookup, secureContext: tls.secureContext, servername })
}

/** Resolves when the socket is connected and its TLS handshake, if any, is complete. */
export function dialedStream(socket: Socket, place: string, tls: TlsSettings | undefined): Promise<OpenedStream> {
  return new Promise((resolve, reject) => {
    let isConnected = false
    socket.on('error', (cause: Error) =>
      reject(
        isConnected
          ? new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', `TLS with ${place} failed: ${cause.message}`, { cause })
          : cause,
      ),
    )
    socket.on('connect', () => {
      isConnected = true
      socket.setNoDelay(true)
    })
    socket.on(tls === undefined ? 'connect' : 'secureConnect', () => {
      if (socket.destroyed) return
      const opened = streamOf(socket, place, tls)
      const explain = (cause: TransportError): Error => {
        const isUnlisted = opened.identity?.role === 'client' && cause.code === 'COPYCAT_TRANSPORT_HANDSHAKE'
        const hint = tls?.expiry ?? (isUnlisted ? `tls.members does not list any name in the certificate of ${place}` : undefined)
        return hint === undefined ? cause : new TransportError(cause.code, `${cause.message}; ${hint}`, { cause })
      }
      resolve({ ...opened, explain })
    })
  })
}
