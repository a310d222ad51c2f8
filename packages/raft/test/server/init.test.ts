// @module-tag lengthy
import { AdminClient } from '@copycat/client'
import type { RaftServer, RaftServerOptions } from '@copycat/raft'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Cluster, memoryDisks } from '../cluster.ts'
import { Add, Get } from '../counter.ts'

const refused = (text: string) => ({ code: 'COPYCAT_INIT_REFUSED', message: expect.stringContaining(text) })

/** Members without the option `bootstrap`, and an operator. */
function newSite(disks = memoryDisks(3)) {
  const cluster = new Cluster(disks, undefined, { bootstrap: undefined, openTimeout: Infinity })
  const stops = new Map<number, () => Promise<unknown>>()
  const stop = (id: number) => stops.get(id)!()
  const admin = new AdminClient({ members: cluster.members, transport: cluster.transport(), context: cluster.time.context })

  onTestFinished(async () => {
    await admin.close()
    await cluster.close()
    await Promise.all([...stops.keys()].map(stop))
  })

  const start = (id: number, options: Partial<RaftServerOptions> = {}): Promise<RaftServer> => {
    const stopping = new AbortController()
    const opening = cluster.open(id, { signal: stopping.signal, ...options })
    const closed = opening.catch(() => undefined)
    stops.set(id, async () => {
      stopping.abort()
      await (await closed)?.close()
    })
    return opening
  }
  const startAll = (optionsOf: (id: number) => Partial<RaftServerOptions> = () => ({})): void => {
    for (const { id } of cluster.members) void start(id, optionsOf(id))
  }

  /** The id of each member's cluster, after enough time to create one. */
  const clusterIds = async (): Promise<(string | undefined)[]> => {
    await cluster.time.sleep(20_000)
    return (await admin.reports()).map(({ report }) => report?.clusterId)
  }

  return { cluster, admin, start, startAll, stop, clusterIds }
}

const none = [undefined, undefined, undefined]

/** Disks that hold the files `five` and `seven`: backups of a counter with these sums. */
async function disksWithBackups(): Promise<MemoryFileSystem[]> {
  const disk = new MemoryFileSystem()
  const original = new Cluster([disk])
  await original.open(1, { storage: new Storage({ directory: 'original', fileSystem: disk, maxSegmentSize: 64 * 1024 }) })
  const client = await original.client()

  await client.submit(new Add(5))
  await original.server(1).cluster.backup('five')
  await client.submit(new Add(2))
  await original.server(1).cluster.backup('seven')
  await original.close()

  return [disk.copy(), disk.copy(), disk.copy()]
}

describe('empty members', () => {
  it('list resources only once they have their state', async () => {
    const { cluster, startAll, admin } = newSite()
    startAll()
    await cluster.time.sleep(1_000)

    await expect(admin.resources()).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })

    await admin.init()
    expect(await admin.resources()).toEqual([])
  })

  it.each([1, 3])('wait, are not ready, and say why: %i of them', async (count) => {
    const { startAll, admin, clusterIds } = newSite(memoryDisks(count))

    startAll()

    expect(await clusterIds()).toEqual(none.slice(0, count))
    const [first] = await admin.reports()
    expect(first!.report!.health).toMatchObject({ isLive: true, isReady: false })
    expect(first!.report!.health.problems[0]!.message).toContain(
      'either its volume is missing, or `copycat init` has not been run',
    )
  })

  it('are not drawn into a cluster by one that has the option bootstrap', async () => {
    const { startAll, clusterIds } = newSite()

    startAll((id) => (id === 1 ? { bootstrap: 'majority' } : {}))

    expect(await clusterIds()).toEqual(none)
  })

  it('need no command if their logs are in memory', async () => {
    const { startAll, clusterIds } = newSite()

    startAll(() => ({ storage: new Storage({ level: 'MEMORY' }) }))

    expect(await clusterIds()).not.toContain(undefined)
  })

  it('join a running cluster, even with a backup that is long gone', async () => {
    const { cluster, admin, start, startAll, stop } = newSite()
    startAll()
    const clusterId = await admin.init()
    await stop(3)

    const storage = new Storage({ directory: 'data', fileSystem: new MemoryFileSystem(), maxSegmentSize: 64 * 1024 })
    await start(3, { storage, restore: 'deleted' })

    expect(cluster.server(3).status.clusterId).toBe(clusterId)
  })
})

describe('init', () => {
  it('waits for all members, and then creates a cluster without a warning', async () => {
    const { cluster, admin, start, clusterIds } = newSite()
    const warnings: string[] = []
    const reasons: string[] = []
    const logger = { warn: (line: string) => void warnings.push(line) }
    for (const id of [1, 2]) void start(id, { logger })

    const creating = admin.init({ onWaiting: (reason) => reasons.push(reason) })
    await cluster.time.sleep(3_000)
    void start(3, { logger })
    const id = await creating

    expect(await clusterIds()).toEqual([id, id, id])
    expect(reasons).toContainEqual(expect.stringMatching(/^host3:5001 [^;]*$/))
    expect(warnings).toEqual([])
  })

  it('finds the other members from one address', async () => {
    const { cluster, startAll, clusterIds } = newSite()
    startAll()
    await using admin = new AdminClient({
      members: ['host2:5001'],
      transport: cluster.transport(),
      context: cluster.time.context,
    })

    const id = await admin.init()

    expect(await clusterIds()).toEqual([id, id, id])
  })

  it('creates one cluster if it runs twice at once', async () => {
    const { admin, startAll, clusterIds } = newSite()
    startAll()

    const [first, second] = await Promise.all([admin.init(), admin.init()])

    expect(await clusterIds()).toEqual([first, second, first])
  })

  it('leaves no permission behind if it gives up before it has reached all members', async () => {
    const { admin, start, clusterIds } = newSite()
    for (const id of [1, 2]) void start(id)

    await expect(admin.init({ timeout: 2_000 })).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
    void start(3)

    expect(await clusterIds()).toEqual(none)
  })

  it('fails if one member has data, without waiting for the others', async () => {
    const { admin, start, startAll, stop } = newSite()
    startAll()
    const id = await admin.init()
    for (const member of [1, 2, 3]) await stop(member)

    void start(2)

    await expect(admin.init()).rejects.toMatchObject(refused(`member 2 already has the data of cluster ${id}`))
  })

  it.each<[string, (members: Cluster['members']) => Partial<RaftServerOptions>]>([
    ['lists the members 2, 3', (members) => ({ members: members.slice(1) })],
    ['COPYCAT_CLUSTER_ID', () => ({ clusterId: 'a'.repeat(32) })],
    ['COPYCAT_JOIN', () => ({ join: true })],
  ])('changes nothing and says "%s" if one member does not fit', async (text, optionsOf) => {
    const { cluster, admin, startAll, clusterIds } = newSite()
    startAll((id) => (id === 3 ? optionsOf(cluster.members) : {}))

    await expect(admin.init()).rejects.toMatchObject({ code: 'COPYCAT_INIT_REFUSED', message: expect.stringContaining(text) })
    expect(await clusterIds()).toEqual(none)
  })
})

describe('a restore', () => {
  it('starts the cluster with the backup', async () => {
    const { cluster, admin, startAll } = newSite(await disksWithBackups())
    startAll(() => ({ restore: 'five' }))

    await admin.init({ restore: true })

    const client = await cluster.client()
    expect(await client.submit(new Get())).toBe(5)
  })

  it('changes nothing and names the cause if one copy is damaged, and works once that is repaired', async () => {
    const disks = await disksWithBackups()
    const intact = new Uint8Array(disks[1]!.contentOf('five')!)
    const middle = intact.length >> 1
    disks[1]!.overwrite('five', intact.with(middle, intact[middle]! ^ 1))
    const { cluster, admin, startAll, clusterIds } = newSite(disks)
    startAll(() => ({ restore: 'five' }))

    await expect(admin.init({ restore: true })).rejects.toMatchObject(refused("member 2 can't load the backup five"))
    expect(await clusterIds()).toEqual(none)

    disks[1]!.overwrite('five', intact)
    await admin.init({ restore: true })
    const client = await cluster.client()
    expect(await client.submit(new Get())).toBe(5)
  })

  it.each([
    ['Add --restore', false, ['five', 'five', 'five']],
    ['has no backup', true, [undefined, undefined, undefined]],
    ['different backups', true, ['five', 'five', 'seven']],
  ])('changes nothing and says "%s" with restore: %s and the files %j', async (text, restore, files) => {
    const { admin, startAll, clusterIds } = newSite(await disksWithBackups())
    startAll((id) => (files[id - 1] === undefined ? {} : { restore: files[id - 1]! }))

    await expect(admin.init({ restore })).rejects.toMatchObject(refused(text))
    expect(await clusterIds()).toEqual(none)
  })
})
