// @module-tag lengthy
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { CopycatClient, Resource, type ResourceType } from '@copycat/core'
import { DistributedMap, DistributedQueue } from '@copycat/resources-collections'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger, SystemContext } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { CopycatReplica, type CopycatReplicaOptions } from '../src/index.ts'
import { openCluster, replicaOptions, time, transportOn } from './clusters.ts'
import { Misbehaving } from './misbehaving.ts'

/** Another type of resource, with the state machine of a map. */
class Registry extends Resource {
  static readonly type = 'registry'

  static stateMachine(): ReturnType<typeof DistributedMap.stateMachine> {
    return DistributedMap.stateMachine()
  }
}

const loneMember = { id: 1, host: 'a', port: 1 }

function singleMemberOptions(): CopycatReplicaOptions {
  return replicaOptions(new LocalNetwork(), [loneMember], 1)
}

/** Options of one member of three. The others do not run, so it never finishes opening. */
function leaderlessOptions(): CopycatReplicaOptions {
  const members = [1, 2, 3].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
  const storage = new Storage({ directory: 'data', fileSystem: new MemoryFileSystem() })
  return { ...replicaOptions(new LocalNetwork(), members, 1), storage, openTimeout: Infinity }
}

async function openReplica(options: CopycatReplicaOptions): Promise<CopycatReplica> {
  const replica = await CopycatReplica.open(options)
  onTestFinished(() => replica.close())
  return replica
}

async function openThree(typesOf?: (memberId: number) => ResourceType[]) {
  const { replicas } = await openCluster(3, typesOf)
  return { one: replicas[0]!, two: replicas[1]!, three: replicas[2]! }
}

async function problemOf(replica: CopycatReplica, code: string) {
  const { problems } = await replica.health()
  return problems.find((problem) => problem.code === code)
}

describe('CopycatReplica', () => {
  it('forms a cluster in which every replica sees what another wrote', async () => {
    const { one, two, three } = await openThree()
    const users = await one.create('/users', DistributedMap<string, { name: string }>)
    expect(await users.set('ada', { name: 'Ada' })).toBeUndefined()

    const same = await two.get('/users', DistributedMap<string, { name: string }>)
    expect(await same!.get('ada')).toEqual({ name: 'Ada' })

    expect(await same!.getAndSet('ada', { name: 'Ada Lovelace' })).toEqual({ name: 'Ada' })
    expect(await users.get('ada')).toEqual({ name: 'Ada Lovelace' })

    expect(await three.keys('/')).toEqual(['/users'])
    expect(await three.exists('/users')).toBe(true)

    const leaders = [one, two, three].map((replica) => replica.server.leader)
    expect(new Set(leaders).size).toBe(1)
  })

  it('applies many concurrent writes of all replicas', async () => {
    const { replicas } = await openCluster(3)
    const maps = await Promise.all(replicas.map((replica) => replica.create('/numbers', DistributedMap<number, number>)))
    const keys = Array.from({ length: 900 }, (_, key) => key)
    const valueOf = (key: number): number => Math.floor(key / maps.length)

    // The replicas take turns.
    await Promise.all(keys.map((key) => maps[key % maps.length]!.set(key, valueOf(key))))

    expect(await maps[0]!.size()).toBe(keys.length)

    const seen: number[] = []
    for await (const [key, value] of maps[1]!.entries({ pageSize: 100 })) {
      expect(value).toBe(valueOf(key))
      seen.push(key)
    }
    expect(seen.sort((a, b) => a - b)).toEqual(keys)
  })

  it('keeps instances of a deleted resource unusable on every replica', async () => {
    const { one, two } = await openThree()
    const old = await one.create('/a', DistributedMap<string, number>)
    const other = await two.create('/a', DistributedMap<string, number>)

    await old.set('key', 1)
    expect(await two.delete('/a')).toBe(true)

    const fresh = await one.create('/a', DistributedMap<string, number>)
    expect(await fresh.get('key')).toBeUndefined()

    for (const dead of [old, other]) {
      await expect(dead.set('key', 2)).rejects.toMatchObject({ name: 'ResourceDeletedError', outcome: 'not-applied', path: '/a' })
      await expect(dead.get('key')).rejects.toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED' })
    }

    expect(await fresh.size()).toBe(0)
  })

  it('closes within seconds while it drains with a long timeout', async () => {
    const { one, two, three } = await openThree()
    const map = await one.create('/a', DistributedMap<string, number>)
    await two.close()
    await three.close()

    // Without a majority, the drain waits for this write.
    const writing = map.set('key', 1)
    const start = time().now()
    const draining = one.drain({ timeout: 600_000 })
    await time().nextTurn()

    await Promise.all([one.close(), draining, expect(writing).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })])

    expect(time().now() - start).toBeLessThan(5_000)
  })

  it('stops opening when it is closed or its signal fires, and unlocks its directory', async () => {
    // All attempts share one directory, so each needs the one before to have unlocked it.
    const alone = leaderlessOptions()

    for (const end of ['close', 'drain'] as const) {
      const replica = new CopycatReplica(alone)
      const opening = replica.open()
      opening.catch(() => undefined)

      await time().nextTurn()
      await replica[end]()
      await expect(opening).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })
      expect(replica.isOpen).toBe(false)
    }

    const controller = new AbortController()
    const aborted = CopycatReplica.open({ ...alone, signal: controller.signal })
    aborted.catch(() => undefined)
    await time().nextTurn()
    controller.abort(new Error('no time'))

    await expect(aborted).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', outcome: 'not-applied' })
    await expect(CopycatReplica.open({ ...alone, signal: controller.signal })).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
  })

  it('rejects at once with the reason when its server fails before it has a session', async () => {
    const syncsToCreateSegment = 2
    let logSyncs = 0
    const fileSystem = new MemoryFileSystem({
      before: (operation, path) => {
        if (operation !== 'sync' || !path.includes('/log/')) return

        logSyncs += 1
        if (logSyncs > syncsToCreateSegment) throw new Error('EIO')
      },
    })

    const options = {
      ...singleMemberOptions(),
      storage: new Storage({ directory: 'data', fileSystem, maxSegmentSize: 64 * 1024 }),
    }
    const start = time().now()

    await expect(CopycatReplica.open(options)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_FAILED' })
    expect(time().now() - start).toBeLessThan(5_000)
  })

  it('names both types when the path holds another one', async () => {
    const { replicas } = await openCluster(2, () => [DistributedMap, Registry])
    const one = replicas[0]!
    const two = replicas[1]!

    await one.create('/a', DistributedMap)

    await expect(two.create('/a', Registry)).rejects.toMatchObject({
      name: 'ResourceTypeError',
      requested: 'registry',
      actual: 'map',
    })
  })

  it('creates no resource of a type that one voter does not know', async () => {
    const typesOf = (memberId: number): ResourceType[] => (memberId === 3 ? [DistributedMap] : [DistributedMap, Registry])
    const { one, two, three } = await openThree(typesOf)

    for (const replica of [one, two, three]) {
      const created = replica.create('/a', Registry).then((registry) => registry.waitUntilCreated({ timeout: 600 }))
      await expect(created).rejects.toMatchObject({
        // The others wait for an update of member 3. That one would wait for itself.
        code: replica === three ? 'COPYCAT_UNKNOWN_RESOURCE' : 'COPYCAT_TIMEOUT',
        outcome: 'not-applied',
      })
    }
    expect(await one.exists('/a')).toBe(false)

    // The path is still free for a type that all know.
    await one.create('/a', DistributedMap)
  })

  it('serves clients of its transport', async () => {
    const { network, members } = await openCluster(3)
    await using client = await CopycatClient.open({
      members,
      transport: transportOn(network),
      context: time().context,
      logger: silentLogger,
    })
    const map = await client.create('/a', DistributedMap<string, number>)
    const entries = new Map(Object.entries({ a: 1, b: 2 }))

    await map.setAll([...entries])

    expect(await map.getAll(['a', 'b', 'c'])).toEqual(entries)
    expect(await map.withOptions({ consistency: 'SERIALIZABLE' }).get('b')).toBe(2)
    expect(client.isOpen).toBe(true)
  })

  it('forms a cluster over TCP', { tags: 'heavy' }, async () => {
    const ports = await freePorts(3)
    const members = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
    const replicas = await Promise.all(
      members.map(({ id }) =>
        CopycatReplica.open({
          ...replicaOptions(new LocalNetwork(), members, id, new SystemContext()),
          transport: new TcpTransport({ logger: silentLogger }),
        }),
      ),
    )
    onTestFinished(async () => {
      await Promise.all(replicas.map((replica) => replica.close()))
    })

    const map = await replicas[0]!.create('/a', DistributedMap<string, string>)
    await map.set('key', 'value')

    await using client = await CopycatClient.open({
      members: ports.map((port) => `127.0.0.1:${port}`),
      transport: new TcpTransport({ logger: silentLogger }),
      logger: silentLogger,
    })
    const clientMap = await client.create('/a', DistributedMap<string, string>)

    expect(await clientMap.get('key')).toBe('value')
  })

  it('keeps the address that other members have for it when it listens on all addresses', { tags: 'heavy' }, async () => {
    const [port1, port2] = await freePorts(2)
    const members = [
      { id: 1, host: '127.0.0.1', port: port1! },
      { id: 2, host: '127.0.0.1', port: port2! },
    ]

    const [one, two] = await Promise.all(
      members.map(({ id }) => {
        const transport = new TcpTransport({ logger: silentLogger, secrets: { members: ['the secret of members'] } })
        onTestFinished(() => transport.close())

        const ownList = members.map((member) => (member.id === id ? { ...member, host: '0.0.0.0' } : member))
        return CopycatReplica.open({ ...replicaOptions(new LocalNetwork(), ownList, id, new SystemContext()), transport })
      }),
    )
    onTestFinished(async () => void (await Promise.all([one!.close(), two!.close()])))

    expect(two!.server.cluster.members[0]).toMatchObject(members[0]!)
    expect(one!.server.cluster.members[1]).toMatchObject(members[1]!)
  })

  it('continues without its leader and keeps all acknowledged writes', async () => {
    const { replicas } = await openCluster(3)
    const leader = replicas.find((replica) => replica.server.memberId === replica.server.leader)!
    const [one, two] = replicas.filter((replica) => replica !== leader)
    const map = await one!.create('/a', DistributedMap<number, number>)
    const earlyKeys = Array.from({ length: 20 }, (_, at) => at)
    const keysInFlight = Array.from({ length: 50 }, (_, at) => earlyKeys.length + at)
    for (const key of earlyKeys) await map.set(key, key)

    const writes = keysInFlight.map((key) => map.set(key, key))
    await leader.close()
    await Promise.all(writes)

    const mapOnTwo = await two!.get('/a', DistributedMap<number, number>)
    expect(await mapOnTwo!.size()).toBe(earlyKeys.length + keysInFlight.length)
    expect(await map.setIfAbsent(keysInFlight[0]!, -1)).toBe(false)
  })

  it('opens alone when an operator forces it after the only other voter is lost', async () => {
    const network = new LocalNetwork()
    const members = [1, 2].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
    const fileSystem = new MemoryFileSystem()
    const optionsOf = (id: number): CopycatReplicaOptions => ({
      ...replicaOptions(network, members, id),
      ...(id === 1 ? { storage: new Storage({ directory: 'data', fileSystem }) } : {}),
    })

    const replicas = await Promise.all([1, 2].map((id) => CopycatReplica.open(optionsOf(id))))
    const map = await replicas[0]!.create('/map', DistributedMap<string, number>)
    await map.set('key', 1)
    await Promise.all(replicas.map((replica) => replica.close()))

    const survivor = new CopycatReplica(optionsOf(1))
    onTestFinished(() => survivor.close())
    const opening = survivor.open()
    await time().waitFor(async () => {
      await survivor.server.cluster.remove(2, { force: true, timeout: 1_000 })
      expect(survivor.server.leader).toBe(1)
    }, 10_000)
    await opening

    const survivorMap = await survivor.create('/map', DistributedMap<string, number>)
    expect(await survivorMap.get('key')).toBe(1)
  })

  it('runs as a cluster of one', async () => {
    const { replicas } = await openCluster(1)
    const replica = replicas[0]!
    const map = await replica.create('/a', DistributedMap<string, number>)

    await map.set('a', 1)

    expect(await map.get('a')).toBe(1)
    expect(replica.isOpen).toBe(true)
    expect(replica.server.memberId).toBe(1)
    expect(replica.session.id).toBeGreaterThan(0)
  })

  it('applies a raised maxEntrySize to its own client', { tags: 'heavy' }, async () => {
    const replica = await openReplica({ ...singleMemberOptions(), maxEntrySize: 10_000_000 })
    const map = await replica.create('/files', DistributedMap<string, Uint8Array>)

    await map.set('large', new Uint8Array(9_000_000))

    expect(await map.has('large')).toBe(true)
    await expect(map.set('too large', new Uint8Array(11_000_000))).rejects.toThrow('the limit is 10000000')
  })

  it("follows the cluster's limit if it was started with a low maxEntrySize", async () => {
    const replica = await openReplica({ ...singleMemberOptions(), maxEntrySize: 10_000 })
    const map = await replica.create('/files', DistributedMap<string, Uint8Array>)
    const file = new Uint8Array(20_000)
    await expect(map.set('file', file)).rejects.toThrow('larger than maxEntrySize')

    await replica.server.cluster.setLimits({ maxEntrySize: 30_000 })
    await map.set('file', file)

    expect(await map.has('file')).toBe(true)
  })

  it('is built by the builder with the same options, then opened', async () => {
    const replica = CopycatReplica.builder()
      .withMemberId(1)
      .withMembers({ id: 1, host: 'one', port: 1 })
      .withTransport(new LocalTransport())
      .withStorage(new Storage({ level: 'MEMORY' }))
      .withResources(DistributedMap)
      .withElectionTimeout(100)
      .withHeartbeatInterval(20)
      .withLogger(silentLogger)
      .build()
    expect(replica.isOpen).toBe(false)
    await expect(replica.keys()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })

    await using opened = await replica.open()
    expect(opened).toBe(replica)
    expect(await replica.keys()).toEqual([])
  })

  it('refuses calls after it was closed, and can be closed twice', async () => {
    const { replicas } = await openCluster(1)
    const replica = replicas[0]!
    const map = await replica.create('/a', DistributedMap<string, number>)

    await Promise.all([replica.close(), replica.close()])

    expect(replica.isOpen).toBe(false)
    await expect(replica.exists('/a')).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
    await expect(map.set('a', 1)).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
    await expect(replica.open()).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })

  it('reports whether it can write, and if not, why and since when', async () => {
    const before = time().context.wall()
    const { one, two, three } = await openThree()
    const well = { isLive: true, isReady: true, canWrite: true, problems: [{ code: 'COPYCAT_NOT_DURABLE' }] }
    await time().waitFor(async () => {
      const healths = await Promise.all([one, two, three].map((replica) => replica.health()))
      expect(healths).toMatchObject([well, well, well])
    })

    await Promise.all([two.drain({ timeout: 0 }), three.drain({ timeout: 0 })])
    // Other errors may come first, but this one comes in the end and stays.
    await time().waitFor(async () => expect(await problemOf(one, 'COPYCAT_NO_LEADER')).toBeDefined())

    const health = await one.health()
    const newProblems = health.problems.filter(({ code }) => code !== 'COPYCAT_NOT_DURABLE')
    expect(health).toMatchObject({ isLive: true, isReady: false, canWrite: false })
    for (const { since } of newProblems) expect(since).toBeGreaterThan(before - 1_000)
    expect(await two.health()).toMatchObject({ isLive: false, problems: [{ code: 'COPYCAT_CLOSED' }] })
  })

  it('reports since when its session has been in doubt', async () => {
    const { replicas } = await openCluster(2, undefined, { sessionTimeout: 2_000 })
    const one = replicas[0]!
    const two = replicas[1]!
    await two.close()

    const age = async (): Promise<number> => {
      const problem = await problemOf(one, 'COPYCAT_SESSION_SUSPENDED')
      return problem === undefined ? 0 : time().context.wall() - problem.since
    }

    // The session is certain for three quarters of its timeout.
    await time().waitFor(async () => expect(await age()).toBeGreaterThan(1_400))
  })

  it('transfers leadership when it is drained, then closes', async () => {
    const { replicas } = await openCluster(3)
    const leader = replicas.find((replica) => replica.server.state === 'leader')!
    const others = replicas.filter((replica) => replica !== leader)
    const map = await others[0]!.create('/a', DistributedMap<string, number>)

    await leader.drain()

    expect(leader.isOpen).toBe(false)
    expect(others.map(({ server }) => server.leader)).not.toContain(leader.server.memberId)

    await map.set('a', 1)
  })

  it('lets calls in flight settle when it is drained, and refuses new ones', async () => {
    const { one, two } = await openThree()
    const map = await one.create('/a', DistributedMap<number, number>)

    const writes = Promise.all(Array.from({ length: 20 }, (_, key) => map.set(key, key)))
    const drained = one.drain()
    await expect(one.exists('/a')).rejects.toMatchObject({ code: 'COPYCAT_CLOSED', outcome: 'not-applied' })

    await writes
    await drained

    const mapOnTwo = await two.get('/a', DistributedMap<number, number>)
    expect(await mapOnTwo!.size()).toBe(20)
  })

  it('refuses to drain with a negative timeout', async () => {
    const replica = await openReplica(singleMemberOptions())

    await expect(replica.drain({ timeout: -1 })).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'timeout' })
  })

  it('lets the application finish its work when it is drained, with all calls that the work needs', async () => {
    const { one, two } = await openThree(() => [DistributedMap, DistributedJobQueue])
    const queue = await one.create('/jobs', DistributedJobQueue<number>)
    const results = await one.create('/done', DistributedMap)
    for (const job of [1, 2]) await queue.add(job)

    const watch = results.watch()
    const change = watch.next()

    // The handler of the first job starts the drain, and goes on making calls.
    const jobs: number[] = []
    await new Promise<void>((resolve, reject) => {
      const handler = async ({ data }: { readonly data: number }): Promise<void> => {
        jobs.push(data)
        resolve(one.drain())
        await time().sleep(100)

        expect(one.isOpen).toBe(false)

        const done = await one.create('/done', DistributedMap<number, boolean>)
        await done.set(data, true)
      }
      queue.work(handler).catch(reject)
    })

    expect(await change).toEqual({ done: true, value: undefined })
    expect(jobs).toEqual([1])

    const queueOnTwo = await two.create('/jobs', DistributedJobQueue)
    expect(await queueOnTwo.counts()).toMatchObject({
      completed: 1,
      waiting: 1,
      active: 0,
    })
  })

  it('rejects iterations when its server fails', async () => {
    const resources = [Misbehaving, DistributedMap, DistributedQueue]
    const replica = await openReplica({ ...singleMemberOptions(), resources, checkDeterminism: true })
    const map = await replica.create('/map', DistributedMap)
    const queue = await replica.create('/queue', DistributedQueue)
    const ends = [map.watch().next(), queue.take()].map((next) => expect(next).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' }))
    await map.size()

    // With checkDeterminism, a handler that reads the clock stops the server.
    const misbehaving = await replica.create('/a', Misbehaving)

    await misbehaving.readClock().catch(() => undefined)
    await Promise.all(ends)
  })

  it.each([
    [true, 'failed'],
    [false, 'leader'],
  ])('with checkDeterminism %s a replica whose handler reads the clock is %s', async (checkDeterminism, state) => {
    const replica = await openReplica({ ...singleMemberOptions(), resources: [Misbehaving], checkDeterminism })

    const misbehaving = await replica.create('/a', Misbehaving)
    await misbehaving.readClock().catch(() => undefined)

    expect(replica.server.state).toBe(state)
  })

  it('only warns by default when a handler reads the clock', async () => {
    const warnings: string[] = []
    const logger = { warn: (message: string) => void warnings.push(message) }
    // The default applies only without a custom context.
    const { context: _context, ...options } = replicaOptions(new LocalNetwork(), [loneMember], 1, new SystemContext())
    const replica = await openReplica({ ...options, resources: [Misbehaving], logger })

    const misbehaving = await replica.create('/a', Misbehaving)
    await misbehaving.readClock().catch(() => undefined)

    expect(replica.server.state).toBe('leader')
    expect(warnings.filter((line) => line.includes('used Date.now()'))).toHaveLength(1)
  })

  it('closes without a majority', async () => {
    const { one, two, three } = await openThree()
    await Promise.all([two.close(), three.close()])

    await one.close()

    expect(one.isOpen).toBe(false)
  })

  it('refuses a list of more than 1,000 members', async () => {
    const members = Array.from({ length: 1_001 }, (_, at) => ({ id: at + 1, host: `box${at}`, port: 5001 }))

    await expect(CopycatReplica.open({ ...singleMemberOptions(), members })).rejects.toThrow('at most 1000 members')
  })

  it.each<[string, Partial<Record<keyof CopycatReplicaOptions, unknown>>]>([
    ['memberId', { memberId: 9 }],
    ['memberId', { memberId: 1.5 }],
    ['members[].id', { members: [loneMember, { ...loneMember, host: 'b' }] }],
    ['members', { members: [] }],
    ['electionTimeout', { electionTimeout: 100, heartbeatInterval: 50 }],
    ['storage', { storage: {} }],
    ['storage', { storage: undefined }],
    ['transport', { transport: 'tcp' }],
    ['resources', { resources: [] }],
    ['resources', { resources: undefined }],
    ['resources', { resources: [DistributedMap, DistributedMap] }],
    ['resources', { resources: [{}] }],
    ['recovery', { recovery: 'never' }],
    ['callTimeout', { callTimeout: 0 }],
    ['electionTimeOut', { electionTimeOut: 500 } as object],
  ])('names the option %s where it is wrong: %j', async (option, wrong) => {
    const options = { ...singleMemberOptions(), ...wrong } as CopycatReplicaOptions

    await expect(CopycatReplica.open(options)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option })
  })

  it('says while it opens what it waits for, and since when', async () => {
    const network = new LocalNetwork()
    const members = [1, 2].map((id) => ({ id, host: `member-${id}`, port: 5001 }))
    const lines: string[] = []
    const warnings: string[] = []
    const logger = { info: (line: string) => void lines.push(line), warn: (line: string) => void warnings.push(line) }
    const replica = new CopycatReplica({ ...replicaOptions(network, members, 1), logger })

    const begun = time().context.wall()
    const opening = replica.open()

    await time().waitFor(async () => {
      const { problems } = await replica.health()
      expect(problems[0]).toMatchObject({
        code: 'COPYCAT_STARTING',
        message: expect.stringMatching(/waiting for member 2 to bootstrap the cluster/),
      })
    })

    const waiting = /^member 1: still opening; member 1 is waiting for member 2 to bootstrap the cluster/
    await time().waitFor(() => expect(lines).toContainEqual(expect.stringMatching(waiting)))
    expect(warnings.filter((line) => line.includes('still opening'))).toEqual([])

    const [problem] = (await replica.health()).problems
    expect(Math.abs(problem!.since - begun)).toBeLessThan(1_000)

    await replica.close()
    await expect(opening).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })
  })
})
