import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import { RaftClient } from '@copycat/client'
import { decodeResponse, MessageType } from '@copycat/protocol/wire'
import { Storage } from '@copycat/storage'
import type { Address, Connection, PeerIdentity, Transport } from '@copycat/transport'
import { TcpTransport } from '@copycat/transport-tcp'
import { WebSocketTransport } from '@copycat/transport-ws'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RaftServer } from '../../src/index.ts'
import { decodeHello, encodeHello, serverVersions } from '../../src/wire/hello.ts'
import { encodeRaftMessage } from '../../src/wire/raft-message.ts'
import { forwardedOffset, ServerMessageType } from '../../src/wire/server-message-type.ts'
import { Add, Counter } from '../counter.ts'

const secrets = { members: ['the secret of members'], clients: { web: ['the secret of the web'] } }
const members = { members: secrets.members }
const clients = { clients: secrets.clients }

describe('Somebody who is no member', () => {
  it.each<[string, () => Promise<Attacked & { connection: Connection }>]>([
    [
      'over TCP, with the secret of a client',
      async () => {
        const attacked = await serve()
        return { ...attacked, connection: await dial(new TcpTransport({ secrets: clients, ...quiet }), attacked.tcp) }
      },
    ],
    [
      'over WebSocket, with the secret of a client',
      async () => {
        const attacked = await serve()
        return {
          ...attacked,
          connection: await dial(new WebSocketTransport({ tls: false, secrets: clients, ...quiet }), attacked.webSocket),
        }
      },
    ],
    [
      'over TLS, with the certificate of a client',
      async () => {
        const { attacked, dialAs } = await serveWithCertificates()
        return { ...attacked, connection: await dialAs('web.example') }
      },
    ],
  ])('cannot pose as one %s, and learns nothing about the cluster', async (_, attack) => {
    const { server, client, connection } = await attack()

    const refusal = await sayHello(connection).catch((error: unknown) => error)
    expect(refusal).toMatchObject({ code: 'COPYCAT_FORBIDDEN', outcome: 'not-applied' })
    expect((refusal as Error).message).not.toMatch(/cluster |member \d|[0-9a-f]{8}/)

    const { type, parts } = encodeRaftMessage({ type: 'RequestVoteRequest', term: 99, lastLogIndex: 99, lastLogTerm: 99 })
    connection.send(type, parts)

    const memberRequests = [
      ServerMessageType.sessionList,
      ServerMessageType.endSession,
      ServerMessageType.membership,
      MessageType.register + forwardedOffset,
    ]
    for (const request of memberRequests) {
      const answer = connection.request(request, [new Uint8Array(8)], { timeout: 5_000 })
      await expect(answer).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_REMOTE_FAILURE' })
    }

    expect(await client.submit(new Add(1))).toBe(1)
    expect(server.status.term).toBe(1)
  })

  it('cannot connect without a secret, over TCP or WebSocket', async () => {
    const { tcp, webSocket } = await serve()
    for (const dialed of [dial(new TcpTransport(quiet), tcp), dial(new WebSocketTransport(quiet), webSocket)])
      await expect(dialed).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_HANDSHAKE' })
  })

  it('is not served where the transport does not say who has connected, unless the caller does', async () => {
    const { server } = await serve()
    const accept = async (identity?: PeerIdentity): Promise<Connection> => {
      const transport = closeAfterTest(new TcpTransport(quiet))
      const listener = await transport.listen({ host: '127.0.0.1', port: 0 }, (connection) =>
        server.accept(withoutIdentity(connection), identity),
      )
      return dial(new TcpTransport(quiet), listener.address)
    }

    await expect(sayHello(await accept())).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_CONNECTION_CLOSED' })
    await expect(sayHello(await accept({ role: 'client', name: 'web' }))).rejects.toMatchObject({
      code: 'COPYCAT_FORBIDDEN',
    })
    expect(await sayHello(await accept({ role: 'member', name: '' }))).toMatchObject({ memberId: 1 })
  })
})

describe('A member', () => {
  it('is recognized by its secret', async () => {
    const { tcp } = await serve()
    const connection = await dial(new TcpTransport({ secrets: members, ...quiet }), tcp)

    expect(await sayHello(connection)).toMatchObject({ memberId: 1 })
  })

  it('is recognized by its certificate', async () => {
    const { dialAs } = await serveWithCertificates()
    const connection = await dialAs('one.example')

    expect(await sayHello(connection)).toMatchObject({ memberId: 1 })
  })

  it('fails at once if its transport cannot prove to the others that it is one', async () => {
    const opening = RaftServer.open({
      memberId: 1,
      members: [1, 2].map((id) => ({ id, host: '127.0.0.1', port: id === 1 ? 0 : 9 })),
      transport: closeAfterTest(
        new TcpTransport({ secrets: { clients: { ...secrets.clients, ops: ['the secret of operators'] } }, ...quiet }),
      ),
      storage: new Storage({ level: 'MEMORY' }),
      stateMachine: new Counter(),
      logger: silentLogger,
    })
    await expect(opening).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'secrets' })
  })

  it('cannot make a server store a term after which it could not count any further', async () => {
    const { tcp, server, client } = await serve()
    const connection = await dial(new TcpTransport({ secrets: members, ...quiet }), tcp)

    await sayHello(connection)
    const hasEnded = new Promise((resolve) => connection.onClose(resolve))
    const { type, parts } = encodeRaftMessage({
      type: 'RequestVoteRequest',
      term: Number.MAX_SAFE_INTEGER,
      lastLogIndex: 99,
      lastLogTerm: 99,
    })

    connection.send(type, parts)
    await hasEnded

    expect(await client.submit(new Add(1))).toBe(1)
    expect(server.status.term).toBe(1)
  })
})

const quiet = { logger: silentLogger, connectTimeout: 10_000 }

interface Attacked {
  readonly server: RaftServer
  /** An honest client, which must not notice anything. */
  readonly client: RaftClient
}

/** A cluster of one server with secrets for both roles, over TCP and WebSocket. */
async function serve(): Promise<Attacked & { readonly tcp: Address; readonly webSocket: Address }> {
  const server = await open(new TcpTransport({ secrets, ...quiet }))
  const webSockets = closeAfterTest(new WebSocketTransport({ tls: false, secrets, ...quiet }))
  const listener = await webSockets.listen({ host: '127.0.0.1', port: 0 }, (connection) => server.accept(connection))
  const client = await clientOf(server, new TcpTransport({ secrets: clients, ...quiet }))
  return { server, client, tcp: server.address, webSocket: listener.address }
}

/** A cluster of one server to which members and clients prove their role by certificates only. */
async function serveWithCertificates(): Promise<{
  readonly attacked: Attacked
  dialAs(name: string): Promise<Connection>
}> {
  const authority = new TestAuthority()
  const { ca } = authority
  const server = await open(
    new TcpTransport({ tls: { ...authority.issue('server'), ca, requestCert: true, members: ['one.example'] }, ...quiet }),
  )

  const as = (name: string): TcpTransport => new TcpTransport({ tls: { ...authority.issue('client', name), ca }, ...quiet })
  const client = await clientOf(server, as('app.example'))
  return { attacked: { server, client }, dialAs: (name) => dial(as(name), server.address) }
}

async function clientOf({ address }: RaftServer, transport: Transport): Promise<RaftClient> {
  const client = await RaftClient.open({ members: [address], transport: closeAfterTest(transport), logger: silentLogger })
  onTestFinished(() => client.close())
  return client
}

async function open(transport: Transport): Promise<RaftServer> {
  const server = await RaftServer.open({
    memberId: 1,
    members: [{ id: 1, host: '127.0.0.1', port: 0 }],
    transport: closeAfterTest(transport),
    storage: new Storage({ level: 'MEMORY' }),
    stateMachine: new Counter(),
    logger: silentLogger,
  })
  onTestFinished(() => server.close())
  return server
}

/** Says hello as a server that no configuration lists, which a bootstrapped cluster answers. */
async function sayHello(connection: Connection): Promise<unknown> {
  const hello = encodeHello({
    minVersion: serverVersions.min,
    maxVersion: serverVersions.max,
    features: 0,
    memberId: 9,
    to: 1,
    incarnation: 'a stranger',
    host: '127.0.0.1',
    port: 9,
    bootstrap: undefined,
    capabilities: new Map(),
    backup: '',
    wall: 0,
    listsReceiver: false,
    processId: 7,
    initialMembers: [1, 2, 3],
  })
  return decodeHello(decodeResponse(await connection.request(ServerMessageType.hello, [hello], { timeout: 10_000 })))
}

function dial(transport: Transport, address: Address): Promise<Connection> {
  return closeAfterTest(transport).connect(address)
}

function closeAfterTest<T extends Transport>(transport: T): T {
  onTestFinished(() => transport.close())
  return transport
}

/** The connection of a transport that checks nobody. */
function withoutIdentity(connection: Connection): Connection {
  return new Proxy(connection, {
    get: (target, key) => {
      const value: unknown = key === 'identity' ? undefined : Reflect.get(target, key, target)
      return typeof value === 'function' ? (value.bind(target) as unknown) : value
    },
  })
}
