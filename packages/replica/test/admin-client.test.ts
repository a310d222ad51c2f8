// @module-tag lengthy
import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { AdminClient } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import { decodeResponse, encodeAdminCall, MessageType } from '@copycat/protocol/wire'
import { DistributedMap } from '@copycat/resources-collections'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { TcpTransport } from '@copycat/transport-tcp'
import { type Context, silentLogger, SystemContext } from '@copycat/utils'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { CopycatReplica } from '../src/index.ts'
import { type Cluster, openCluster, replicaOptions, time, transportOn } from './clusters.ts'

function adminOf({ network, members }: Pick<Cluster, 'network' | 'members'>, context: Context = time().context): AdminClient {
  // It knows one address, and learns the others.
  const admin = new AdminClient({ members: [members[0]!], transport: transportOn(network, context), context })
  onTestFinished(() => admin.close())
  return admin
}

async function saveToFile(bytes: Uint8Array): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'copycat-backup-'))
  onTestFinished(() => removeFolder(directory))

  const file = join(directory, 'backup')
  await writeFile(file, bytes)
  return file
}

it('refuses over the network what only the application of a server may call', async () => {
  const { network, members } = await openCluster(1)
  const connection = await transportOn(network).connect(members[0]!)
  onTestFinished(() => connection.close())

  for (const method of ['backup', 'setLeaseReads', 'constructor']) {
    const answer = await connection.request(MessageType.admin, [encodeAdminCall({ method, args: [] })], { timeout: 5_000 })
    expect(() => decodeResponse(answer)).toThrow(`no admin method '${method}'`)
  }
})

describe('AdminClient', () => {
  it('reports the status of each member, also while there is no majority', async () => {
    const cluster = await openCluster(3)
    const admin = adminOf(cluster)
    const reports = await admin.reports()

    expect(reports.map(({ report }) => report?.memberId)).toEqual([1, 2, 3])
    expect(reports.filter(({ report }) => report?.state === 'leader')).toHaveLength(1)
    expect(reports.every(({ report }) => report?.health.isReady)).toBe(true)

    await Promise.all([cluster.replicas[1]!.close(), cluster.replicas[2]!.close()])
    await time().waitFor(async () => {
      const [first, ...others] = await admin.reports()

      expect(first!.report?.health.problems.map(({ code }) => code)).toContain('COPYCAT_NO_LEADER')
      expect(others.map(({ report }) => report)).toEqual([undefined, undefined])
    }, 5_000)
  })

  it('spends no time on a leader that it cannot reach, as through a port forward', async () => {
    const { network, replicas } = await openCluster(3)
    const { context } = time()
    const leader = replicas.find(({ server }) => server.state === 'leader')!.server
    const follower = replicas.find(({ server }) => server !== leader)!.server
    network.partition(['laptop'], [leader.address.host])

    const transport = new LocalTransport({ network, context, host: 'laptop', logger: silentLogger })
    await using admin = new AdminClient({ members: [follower.address], transport, context, timeout: 800 })
    await admin.reports()
    const start = context.monotonic()

    await admin.confirmLeader()

    expect(context.monotonic() - start).toBeLessThan(400)
  })

  it('asks the leader first again, some time after it could not be reached', async () => {
    const { network, replicas, members } = await openCluster(3)
    const { context } = time()
    const leader = replicas.find(({ server }) => server.state === 'leader')!.server
    const transport = new LocalTransport({ network, context, host: 'laptop', logger: silentLogger })
    await using admin = new AdminClient({ members, transport, context, timeout: 800 })
    network.partition(['laptop'], [leader.address.host])
    await admin.reports()

    network.heal()
    await new Promise<void>((resolve) => context.timer(context.monotonic() + 10_000, resolve))
    const connect = vi.spyOn(transport, 'connect')

    await admin.confirmLeader()

    expect(connect.mock.calls.map(([{ host }]) => host)).toEqual([leader.address.host])
  })

  it('lists and ends sessions', async () => {
    const cluster = await openCluster(3)
    const admin = adminOf(cluster)
    const client = await CopycatClient.open({
      members: cluster.members,
      transport: transportOn(cluster.network),
      context: time().context,
      recovery: 'close',
      logger: silentLogger,
    })
    const { id } = client.session

    expect(await admin.sessions()).toContainEqual(expect.objectContaining({ id }))

    expect(await admin.endSession(id)).toBe(true)
    expect(await admin.endSession(id)).toBe(false)
    await expect(client.exists('/x')).rejects.toMatchObject({ code: 'COPYCAT_SESSION_EXPIRED' })
  })

  it('transfers leadership, whichever member it knows', async () => {
    const cluster = await openCluster(3)
    const admin = adminOf(cluster)
    const leader = cluster.replicas.find(({ server }) => server.state === 'leader')!.server.memberId
    const next = (leader % 3) + 1

    expect(await admin.transferLeadership(next)).toBe(next)
    expect(await admin.transferLeadership(leader)).toBe(leader)

    // As if the answer had been lost.
    expect(await admin.transferLeadership(leader)).toBe(leader)
  })

  it('rejects malformed pages of resources and their users', async () => {
    const admin = adminOf(await openCluster(3))
    const calls = [
      () => admin.largestResources({ after: '/a' as never }),
      () => admin.largestResources({ after: null as never }),
      () => admin.largestResources({ limit: 1_001 }),
      () => admin.resourceUsers(7 as never),
      () => admin.resourceUsers('/a', { key: 7 as never }),
      () => admin.resourceUsers('/a', { offset: 10_001 }),
    ]

    for (const call of calls) await expect(call()).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
    expect(await admin.resourceUsers('/missing')).toEqual([])
  })

  it('rejects arguments that are not numbers', async () => {
    const admin = adminOf(await openCluster(3))

    for (const call of [admin.transferLeadership(Number.NaN), admin.setClientLimits('web', { maxSessions: Number.NaN })])
      await expect(call).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('sets the limits of all members, and rejects invalid ones', async () => {
    const admin = adminOf(await openCluster(3))

    await admin.setLimits({ maxSessions: 77 })
    await time().waitFor(async () => {
      const reports = await admin.reports()
      expect(reports.map(({ report }) => report?.limits.maxSessions)).toEqual([77, 77, 77])
    })

    await expect(admin.setLimits({ maxSessions: -1 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('adds, promotes, demotes and removes a member', async () => {
    const cluster = await openCluster(1)
    const admin = adminOf(cluster)

    const types = async (): Promise<string[]> => {
      const [first] = await admin.reports()
      return first!.report!.members.map(({ id, type }) => `${id} ${type}`)
    }

    const newcomer = { id: 2, host: 'member-2', port: 5001 }
    const members = [...cluster.members, newcomer]
    const joining = CopycatReplica.open({ ...replicaOptions(cluster.network, members, 2), join: true })
    await admin.join(newcomer)
    const joined = await joining
    onTestFinished(() => joined.close())
    expect(await types()).toContainEqual('2 learner')

    await admin.promote(2)
    expect(await types()).toEqual(['1 voter', '2 voter'])

    await admin.demote(2)
    expect(await types()).toContainEqual('2 learner')

    await admin.remove(2)
    expect(await types()).toEqual(['1 voter'])
  })

  it('knows that nothing has happened when no member could be reached', { tags: 'heavy' }, async () => {
    const transport = new LocalTransport({ network: new LocalNetwork(), logger: silentLogger })
    await using admin = new AdminClient({ members: ['nobody:5001'], transport, timeout: 50 })

    await expect(admin.remove(2, { timeout: 0 })).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
  })

  it('reads a backup with which a new cluster begins', { tags: 'heavy' }, async () => {
    // A real file needs real time.
    const context = new SystemContext()
    const cluster = await openCluster(1, undefined, { context })
    const map = await cluster.replicas[0]!.create('/map', DistributedMap<string, string>)
    const entries = 300
    await Promise.all(Array.from({ length: entries }, (_, at) => map.set(`key ${at}`, 'x'.repeat(10_000))))

    const parts: Uint8Array[] = []
    const { size } = await adminOf(cluster, context).backup((bytes, offset) => {
      if (offset === 0) parts.length = 0
      parts.push(bytes)
    })

    expect(parts.length).toBeGreaterThan(1)
    const bytes = Buffer.concat(parts)
    expect(bytes).toHaveLength(size)

    const file = await saveToFile(bytes)
    const members = [{ id: 1, host: 'other', port: 5001 }]
    const restored = await CopycatReplica.open({ ...replicaOptions(new LocalNetwork(), members, 1, context), restore: file })
    onTestFinished(() => restored.close())

    const restoredMap = await restored.get('/map', DistributedMap)
    expect(await restoredMap!.size()).toBe(entries)
  })

  it('is refused without the permission to operate', async () => {
    const secrets = { members: ['the secret of members, number one'], clients: { web: ['the secret of the web clients'] } }
    const replica = await CopycatReplica.open({
      ...replicaOptions(new LocalNetwork(), [{ id: 1, host: '127.0.0.1', port: 0 }], 1, new SystemContext()),
      transport: new TcpTransport({ secrets, logger: silentLogger }),
    })
    onTestFinished(() => replica.close())

    const adminWith = (own: Partial<typeof secrets>): AdminClient => {
      const admin = new AdminClient({
        members: [replica.server.address],
        transport: new TcpTransport({ secrets: own, logger: silentLogger }),
      })
      onTestFinished(() => admin.close())
      return admin
    }

    const member = adminWith({ members: secrets.members })
    expect(await member.sessions()).toHaveLength(1)

    const web = adminWith({ clients: secrets.clients })
    const forbidden = {
      code: 'COPYCAT_FORBIDDEN',
      message: "client 'web' may not administer the cluster: no entry in the permissions option allows it",
    }
    await expect(web.sessions()).rejects.toMatchObject(forbidden)
    const [answer] = await web.reports()
    expect(answer!.error).toMatchObject(forbidden)
    await expect(web.backup(() => {})).rejects.toMatchObject(forbidden)

    const stranger = adminWith({ clients: { web: ['this is not the secret of web'] } })
    const start = performance.now()
    await expect(stranger.sessions()).rejects.toMatchObject({ code: 'COPYCAT_TRANSPORT_AUTHENTICATION' })
    // Asking again would be of no use.
    expect(performance.now() - start).toBeLessThan(4_000)
  })
})
