import { TcpTransport } from '@copycat/transport-tcp'

/** A server needs the member secret and the secrets of all clients. */
export function memberTransport(): TcpTransport {
  return new TcpTransport({
    secrets: {
      members: [{ env: 'COPYCAT_MEMBER_SECRET' }],
      clients: { web: [{ file: '/run/secrets/web' }], ops: [{ file: '/run/secrets/ops' }] },
    },
  })
}

/** A client only needs its own secret. */
export function webTransport(): TcpTransport {
  return new TcpTransport({ secrets: { clients: { web: [{ env: 'COPYCAT_SECRET' }] } } })
}
