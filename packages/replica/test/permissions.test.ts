// @module-tag lengthy
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { CopycatClient } from '@copycat/core'
import type { Permission } from '@copycat/raft'
import { deniedChannel, type DeniedEvent } from '@copycat/client-service'
import { DistributedMap } from '@copycat/resources-collections'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica } from '../src/index.ts'

const members = ['the secret of members, number one']
const secretOf = (name: string): string => `the secret of the client ${name}`

const permissions: readonly Permission[] = [
  { client: 'admin', access: ['read', 'write', 'create', 'delete'] },
  { client: 'web', path: '/config/', access: ['read'] },
  { client: 'web', path: '/carts', access: ['read', 'write', 'create'] },
  { client: 'audit', access: ['read'] },
]

const forbidden = (what: string): object => ({
  code: 'COPYCAT_FORBIDDEN',
  outcome: 'not-applied',
  message: expect.stringContaining(what) as string,
})

/** Three replicas on TCP. Clients connect to the one that is asked for, so that both a leader and followers check. */
async function openCluster(): Promise<readonly CopycatReplica[]> {
  const clients = Object.fromEntries(['admin', 'web', 'audit'].map((name) => [name, [secretOf(name)]]))
  const ports = await freePorts(3)
  const addresses = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  const replicas = await Promise.all(
    addresses.map(({ id }) =>
      CopycatReplica.open({
        memberId: id,
        members: addresses,
        transport: new TcpTransport({ secrets: { members, clients }, logger: silentLogger }),
        storage: new Storage({ level: 'MEMORY' }),
        resources: [DistributedMap],
        permissions,
        logger: silentLogger,
      }),
    ),
  )
  onTestFinished(async () => {
    await Promise.all(replicas.map((replica) => replica.close()))
  })

  return replicas
}

describe.each(['leader', 'follower'])('A client at the %s', (role) => {
  let replica: CopycatReplica
  let denied: DeniedEvent[]

  beforeEach(async () => {
    denied = []
    const listener = (event: unknown): void => void denied.push(event as DeniedEvent)
    subscribe(deniedChannel, listener)
    onTestFinished(() => void unsubscribe(deniedChannel, listener))

    const replicas = await openCluster()
    replica = replicas.find(({ server }) => (server.state === 'leader') === (role === 'leader'))!
  })

  async function connect(name: string): Promise<CopycatClient> {
    const client = await CopycatClient.open({
      members: [replica.server.address],
      transport: new TcpTransport({ secrets: { clients: { [name]: [secretOf(name)] } }, logger: silentLogger }),
      logger: silentLogger,
    })
    onTestFinished(() => client.close())
    return client
  }

  it('has a whole transaction refused if one part lacks its permission', { tags: 'heavy' }, async () => {
    const adminClient = await connect('admin')
    await adminClient.create('/config/web', DistributedMap)
    const web = await connect('web')
    const config = await web.create('/config/web', DistributedMap)
    const carts = await web.create('/carts', DistributedMap)
    await web.transaction(async (t) => t.on(carts).set('ada', await t.on(config).size()))

    const both = web.transaction((t) => [t.on(carts).set('ada', 1), t.on(config).set('limit', 1)])

    await expect(both).rejects.toMatchObject(forbidden("may not write '/config/web'"))
    expect(await carts.get('ada')).toBe(0)
  })

  it('may do what its permissions list, and gets an error that names what it may not do', { tags: 'heavy' }, async () => {
    const admin = await connect('admin')
    const config = await admin.create('/config/web', DistributedMap<string, number>)
    await config.set('limit', 5)
    const web = await connect('web')

    // To open a map and to listen to it is to read it.
    const seen = await web.create('/config/web', DistributedMap<string, number>)

    const changes: unknown[] = []
    await seen.onChange(({ key }) => void changes.push(key))
    expect(await seen.get('limit')).toBe(5)
    expect(await web.keys('/config/')).toEqual(['/config/web'])
    expect(denied).toEqual([])

    await expect(seen.set('limit', 9)).rejects.toMatchObject(forbidden("client 'web' may not write '/config/web'"))
    await expect(web.delete('/config/web')).rejects.toMatchObject(forbidden("may not delete '/config/web'"))
    await expect(web.create('/config/other', DistributedMap)).rejects.toMatchObject(forbidden("may not create '/config/other'"))
    await expect(web.exists('/secrets')).rejects.toMatchObject(forbidden("may not read '/secrets'"))
    await expect(web.keys()).rejects.toMatchObject(forbidden('may not read'))
    expect(denied.map(({ client, access, path }) => `${client} ${access} ${path}`)).toEqual([
      'web write /config/web',
      'web delete /config/web',
      'web create /config/other',
      'web read /secrets',
      'web read ',
    ])
    expect(denied.every(({ session }) => session === web.session.id)).toBe(true)

    await config.set('limit', 7)
    await expect.poll(() => changes).toEqual(['limit'])
    expect(await web.health()).toMatchObject({ isReady: true, problems: [] })
  })

  it('loses only the denied command of many that were sent together', { tags: 'heavy' }, async () => {
    const admin = await connect('admin')
    await admin.create('/config/web', DistributedMap)
    const web = await connect('web')
    const config = await web.create('/config/web', DistributedMap<string, number>)
    const carts = await web.create('/carts', DistributedMap<string, number>)

    const calls = [carts.set('a', 1), config.set('a', 1), carts.set('b', 2)]
    const outcomes = await Promise.allSettled(calls)

    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
    expect(await carts.size()).toBe(2)
    expect(await config.size()).toBe(0)
  })

  it('that may only read does not create anew what is deleted while it opens it', { tags: 'heavy' }, async () => {
    const [admin, audit] = await Promise.all([connect('admin'), connect('audit')])
    for (let round = 0; round < 20; round++) {
      await admin.create('/gone', DistributedMap)
      const [, opened] = await Promise.allSettled([admin.delete('/gone'), audit.create('/gone', DistributedMap)])
      expect(await admin.exists('/gone')).toBe(false)
      if (opened.status === 'rejected') expect(opened.reason).toMatchObject({ code: 'COPYCAT_FORBIDDEN' })
    }
  })
})
