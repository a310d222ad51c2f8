import { connect, isIP } from 'node:net'
import type { Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { TransportError } from '@copycat/transport'
import type { Address, ConnectOptions } from '@copycat/transport'
import { dialErrors, type DialEvents, type DnsCache } from '@copycat/transport-stream'
import { framedConnection } from './framed-connection.ts'
import type { ResolvedTcpOptions } from './options.ts'

/**
 * Starts an attempt to connect: TCP, then TLS, then the handshake. @returns the function that destroys its socket.
 * @throws {ConfigurationError} if the secrets do not determine which identity this side uses.
 */
export function dial(
  { host, port }: Address,
  { memberId }: ConnectOptions,
  options: ResolvedTcpOptions,
  { connected, failed, gone }: DialEvents,
  { lookup }: DnsCache,
): () => void {
  const { tls } = options
  const authentication = options.access.dialing
  const place = `${host}:${port}`
  let stage: 'connecting' | 'encrypting' | 'handshake' = 'connecting'
  const socket: Socket =
    tls === undefined
      ? connect({ host, port, lookup, noDelay: true })
      : connectTls({
          host,
          port,
          lookup,
          secureContext: tls.secureContext,
          servername: tls.servername ?? (isIP(host) === 0 ? host : ''),
        })
  const startHandshake = (): void => {
    if (socket.destroyed) return
    // A member must not present a client's certificate. Otherwise a client could listen in place of a stopped member and get the
    // log.
    if (memberId !== undefined && authentication === undefined && tls?.identityOf(socket)?.role === 'client')
      return failed(
        new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', `tls.members does not list any name in the certificate of ${place}`),
      )
    stage = 'handshake'
    // The timeout of `connect` covers the handshake.
    const start = { remoteAddress: place, role: 'dialing', handshakeTimeout: Infinity, authentication, memberId } as const
    const connection = framedConnection(socket, start, options)
    connection.onOpen((cause) => {
      const expiry = tls?.expiry
      if (cause === undefined) connected(connection)
      else failed(expiry === undefined ? cause : new TransportError(cause.code, `${cause.message}; ${expiry}`, { cause }))
    })
  }
  // From the handshake on, the `StreamConnection` reports errors.
  socket.on('error', (cause: Error) => {
    if (stage === 'connecting') {
      const reasons = dialErrors(cause)
        .map(({ message }) => message)
        .join(', ')
      failed(new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', `cannot connect to ${place}: ${reasons}`, { cause }))
    } else if (stage === 'encrypting') {
      failed(new TransportError('COPYCAT_TRANSPORT_HANDSHAKE', `TLS with ${place} failed: ${cause.message}`, { cause }))
    }
  })
  socket.on('connect', () => {
    socket.setNoDelay(true)
    if (tls === undefined) startHandshake()
    else stage = 'encrypting'
  })
  socket.on('secureConnect', startHandshake)
  socket.on('close', gone)
  return () => socket.destroy()
}
