import { connect, type LookupFunction, type Socket } from 'node:net'
import { connect as connectTls, type TLSSocket } from 'node:tls'
import { type Address, TransportError } from '@copycat/transport'
import type { OpenedStream } from '@copycat/transport-stream'
import type { Logger } from '@copycat/utils'
import { SocketStream } from './socket-stream.ts'
import type { DialingTls } from './tls-mode.ts'

/** Starts to connect a socket. */
export function openSocket({ host, port }: Address, tls: DialingTls | undefined, lookup: LookupFunction): Socket {
  return tls === undefined ? connect({ host, port, lookup }) : connectTls({ host, port, lookup, ...tls.connectOptions(host) })
}

/** Resolves when the socket is connected and its TLS handshake, if any, is complete. */
export function dialedStream(socket: Socket, place: string, tls: DialingTls | undefined, logger: Logger): Promise<OpenedStream> {
  return new Promise((resolve, reject) => {
    let isInTlsHandshake = false
    const failTls = (cause: NodeJS.ErrnoException & { reason?: string }, advice?: string): void => {
      isInTlsHandshake = false
      // The message of an OpenSSL error is full of codes and file names, and `reason` is its readable part.
      const reason = cause.code?.startsWith('ERR_SSL_') === true ? (cause.reason ?? cause.message) : cause.message
      const message = `TLS with ${place} failed: ${reason}${advice === undefined ? '' : `; ${advice}`}`
      // A peer that only hangs up may be restarting. Anything else lasts until somebody changes a setting.
      if (cause.code !== 'ECONNRESET' && cause.code !== 'EPIPE') logger.warn(message)
      reject(new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', message, { cause }))
    }

    socket.on('error', (cause: Error) => (isInTlsHandshake ? failTls(cause, tls?.adviceFor(cause)) : reject(cause)))
    socket.on('connect', () => {
      socket.setNoDelay(true)
      if (tls === undefined) resolve({ stream: new SocketStream(socket, place) })
      else isInTlsHandshake = true
    })
    socket.on('secureConnect', () => {
      isInTlsHandshake = false
      if (socket.destroyed) return

      try {
        resolve(encryptedStream(socket as TLSSocket, place, tls!))
      } catch (error) {
        socket.destroy()
        failTls(error as Error)
      }
    })
  })
}

function encryptedStream(socket: TLSSocket, place: string, tls: DialingTls): OpenedStream {
  const session = tls.sessionOf(socket)
  const explain = (cause: TransportError): Error => {
    const isUnlisted = session.identity?.role === 'client' && cause.code === 'COPYCAT_TRANSPORT_HANDSHAKE'
    const hint = tls.expiry ?? (isUnlisted ? `tls.members does not list any name in the certificate of ${place}` : undefined)
    return hint === undefined ? cause : new TransportError(cause.code, `${cause.message}; ${hint}`, { cause })
  }
  return { ...session, stream: new SocketStream(socket, place), explain }
}
