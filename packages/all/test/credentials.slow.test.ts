import { TestAuthority } from '@copycat-tooling/vitest-config/certificates'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { AdminClient } from '@copycat/client'
import { silentLogger as logger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import {
  CopycatClient,
  CopycatReplica,
  DistributedMap,
  type Member,
  Storage,
  TcpTransport,
  type TcpTransportOptions,
} from '../src/index.ts'

const host = '127.0.0.1'
const refusal = { code: expect.stringMatching(/^COPYCAT_TRANSPORT_(HANDSHAKE|AUTHENTICATION)$/) as string }

const ofMembers = { members: ['the secret of the members'] }
const ofWeb = { clients: { web: ['the secret of the web client'] } }
const ofClients = { clients: { ...ofWeb.clients, ops: ['the secret of the operators'] } }
const ofAll = { ...ofMembers, ...ofClients }
const ofStranger = { members: ['a secret that nobody knows'] }

const authority = new TestAuthority()
const { ca } = authority
const serverTls = { ...authority.issue('member', 'member.example'), ca }
const mutualTls = { ...serverTls, requestCert: true }
const listingTls = { ...mutualTls, members: ['member.example'] }
const webTls = { ...authority.issue('web', 'web.example'), ca }
const foreignTls = { ...new TestAuthority('Another authority').issue('member', 'member.example'), ca }

type Row = readonly [name: string, member: TcpTransportOptions, client: TcpTransportOptions]

const separateRoles: readonly Row[] = [
  ['secrets for both roles', { secrets: ofAll }, { secrets: ofWeb }],
  ['secrets for both roles, over TLS', { secrets: ofAll, tls: serverTls }, { secrets: ofWeb, tls: webTls }],
  ['secrets for both roles, over mutual TLS', { secrets: ofAll, tls: mutualTls }, { secrets: ofWeb, tls: webTls }],
  ['secrets and certificates for both roles', { secrets: ofAll, tls: listingTls }, { secrets: ofWeb, tls: webTls }],
  ['certificates for both roles', { tls: listingTls }, { tls: webTls }],
  ['a secret for members, certificates for clients', { secrets: ofMembers, tls: mutualTls }, { tls: webTls }],
  ['certificates for members, a secret for one client', { secrets: ofWeb, tls: listingTls }, { secrets: ofWeb, tls: webTls }],
  ['certificates for members, secrets for two clients', { secrets: ofClients, tls: listingTls }, { secrets: ofWeb, tls: webTls }],
]

/** Here the client has the members' secret, and therefore their rights. */
const sharedSecret: readonly Row[] = [
  ['one secret', { secrets: ofMembers }, { secrets: ofMembers }],
  ['one secret, over TLS', { secrets: ofMembers, tls: serverTls }, { secrets: ofMembers, tls: { ca } }],
]

const strangers: readonly TcpTransportOptions[] = [
  {},
  { secrets: ofStranger },
  { tls: { ca } },
  { tls: foreignTls },
  { tls: foreignTls, secrets: ofStranger },
]

function newTransport(options: TcpTransportOptions): TcpTransport {
  const transport = new TcpTransport({ ...options, logger, connectTimeout: 20_000 })
  onTestFinished(() => transport.close())
  return transport
}

async function openCluster(options: TcpTransportOptions): Promise<Member[]> {
  const ports = await freePorts(3)
  const members = ports.map((port, at) => ({ id: at + 1, host, port }))

  const replicas = members.map(
    ({ id }) =>
      new CopycatReplica({
        memberId: id,
        members,
        transport: newTransport(options),
        storage: new Storage({ level: 'MEMORY' }),
        resources: [DistributedMap],
        logger,
      }),
  )
  onTestFinished(async () => void (await Promise.all(replicas.map((replica) => replica.close()))))

  await Promise.all(replicas.map((replica) => replica.open()))
  return members
}

it.each([...separateRoles, ...sharedSecret])('%s: three members serve a client, and no stranger', async (_, member, client) => {
  const members = await openCluster(member)

  await using copycat = await CopycatClient.open({ members, transport: newTransport(client), logger })
  const stock = await copycat.create('/stock', DistributedMap<string, number>)
  await stock.set('apples', 3)
  expect(await stock.get('apples')).toBe(3)

  // A second process with a member's settings runs as a client, for example during a deploy.
  await expect(newTransport(member).connect(members[0]!)).resolves.toBeDefined()

  for (const stranger of strangers) await expect(newTransport(stranger).connect(members[0]!)).rejects.toMatchObject(refusal)
})

it.each(separateRoles)('%s: a client is not taken for a member, whether it dials or listens', async (_, member, client) => {
  const members = await openCluster(member)

  await using admin = new AdminClient({ members, transport: newTransport(client) })
  await expect(admin.sessions()).rejects.toMatchObject({ code: 'COPYCAT_FORBIDDEN' })

  const impostor = await newTransport(client).listen({ host, port: 0 }, () => {}, { memberId: 2 })
  await expect(newTransport(member).connect(impostor.address, { memberId: 2 })).rejects.toMatchObject(refusal)
})
