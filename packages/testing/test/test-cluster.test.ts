// @module-tag lengthy
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { describe, expect, it } from 'vitest'
import { TestCluster } from '../src/index.ts'

const resources = [DistributedLock, DistributedMap]

describe('TestCluster', () => {
  it('opens members and clients whose calls complete while time stands still', async () => {
    await using cluster = await TestCluster.open({ resources })
    const client = await cluster.client()
    const start = cluster.now()

    const map = await client.create('/map', DistributedMap<string, number>)
    await map.set('a', 1)
    const same = await cluster.replica(2).create('/map', DistributedMap<string, number>)

    expect(await same.get('a')).toBe(1)
    expect(cluster.now()).toBe(start)
    expect(cluster.members).toEqual([1, 2, 3])
  })

  it('has clients that report whether they are healthy, cut off or closed', { tags: 'heavy' }, async () => {
    await using cluster = await TestCluster.open({ resources })
    const client = await cluster.client()
    expect(await client.health()).toEqual({ isLive: true, isReady: true, canWrite: true, problems: [] })

    const before = cluster.now()
    for (const id of cluster.members) await cluster.kill(id)
    await cluster.advance(5_000)

    const cutOff = await cluster.until(client.health())
    expect(cutOff).toMatchObject({
      isLive: true,
      isReady: false,
      canWrite: false,
      problems: [{ code: 'COPYCAT_NO_RESPONSE' }, { code: 'COPYCAT_SESSION_SUSPENDED' }],
    })
    expect(cutOff.problems[0]!.since).toBeLessThanOrEqual(before)

    await cluster.restart(...cluster.members)
    await cluster.until(client.exists('/map'))
    expect(await cluster.until(client.health())).toMatchObject({ isReady: true, canWrite: true })

    await cluster.until(client.close())
    expect(await client.health()).toMatchObject({ isLive: false, isReady: false, problems: [{ code: 'COPYCAT_CLOSED' }] })
  })

  it('logs nothing of a member or client that was killed', async () => {
    const lines: string[] = []
    const log = (line: string): void => void lines.push(line)
    await using cluster = await TestCluster.open({ resources, logger: { info: log, warn: log, error: log } })
    const client = await cluster.client()

    await client.create('/map', DistributedMap)
    expect(lines).toContainEqual(expect.stringMatching(/^member 1: /))

    lines.length = 0
    await Promise.all([client, ...cluster.members].map((each) => cluster.kill(each)))
    await cluster.advance(10_000)
    expect(lines).toEqual([])
  })

  it('runs what is due in the time that advance lets pass, and nothing else', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources })
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, number>)
    const ttl = 60_000
    await map.set('a', 1, { ttl })

    await cluster.advance(ttl - 1_000)
    expect(await map.get('a')).toBe(1)

    await cluster.advance(1_250)
    expect(await map.get('a')).toBeUndefined()
  })

  it('continues when its leader is killed, which restarts with all acknowledged writes', async () => {
    await using cluster = await TestCluster.open({ resources })
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, number>)
    await map.set('a', 1)

    const leader = await cluster.leader()
    await cluster.kill(leader)
    expect(() => cluster.replica(leader)).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION' }))
    expect(await cluster.leader()).not.toBe(leader)

    await cluster.until(map.set('b', 2))
    await cluster.restart(leader)

    const same = await cluster.replica(leader).create('/map', DistributedMap<string, number>)
    expect(await same.getAll(['a', 'b'])).toEqual(new Map(Object.entries({ a: 1, b: 2 })))

    // It runs now, so it cannot be restarted once more.
    await expect(cluster.restart(leader)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('refuses to restart a member that it does not have', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources })

    await expect(cluster.restart(9)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('keeps acknowledged writes when all members are killed', async () => {
    await using cluster = await TestCluster.open({ resources })
    const client = await cluster.client()
    const clientMap = await client.create('/map', DistributedMap<string, number>)
    await clientMap.set('a', 1)

    for (const id of cluster.members) await cluster.kill(id)
    await expect(cluster.leader(1_000)).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })

    await cluster.restart(...cluster.members)
    const reader = await cluster.client()
    const map = await reader.create('/map', DistributedMap<string, number>)
    expect(await map.get('a')).toBe(1)
  })

  it("elects a leader on the majority's side of a partition, and the others follow it after heal", async () => {
    await using cluster = await TestCluster.open({ size: 5, resources, sessionTimeout: 60_000 })
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, number>)
    const old = await cluster.leader()
    const others = cluster.members.filter((id) => id !== old)

    cluster.partition([old], [...others, client])
    await cluster.advance(3_000)
    const next = await cluster.leader()
    expect(next).not.toBe(old)
    expect(cluster.replica(old).server.state).not.toBe('leader')

    await cluster.until(map.set('a', 1))
    cluster.heal()
    await cluster.advance(3_000)
    expect(cluster.replica(old).server.leader).toBe(await cluster.leader())

    const same = await cluster.until(cluster.replica(old).create('/map', DistributedMap<string, number>))
    expect(await same.get('a')).toBe(1)
  })

  it('ends the lock of a client that was paused for too long, and gives the lock to the next', async () => {
    await using cluster = await TestCluster.open({ resources })
    const one = await cluster.client()
    const other = await cluster.client()
    const lock = await one.create('/lock', DistributedLock)
    const handle = await lock.lock()
    const { token } = handle
    const otherLock = await other.create('/lock', DistributedLock)
    const waiting = otherLock.lock()

    cluster.pause(one)
    const next = await cluster.until(waiting)
    expect(next.token).toBeGreaterThan(token)
    expect(handle.signal.aborted).toBe(false)
    expect(() => handle.token).toThrow(expect.objectContaining({ code: 'COPYCAT_LOCK_LOST' }))

    cluster.resume(one)
    expect(handle.signal.aborted).toBe(true)

    await cluster.advance(1_000)
    expect(next.signal.aborted).toBe(false)
  })

  it('ends the session of a client that was killed, and rejects its calls', async () => {
    await using cluster = await TestCluster.open({ resources })
    const one = await cluster.client()
    const other = await cluster.client()
    const lock = await one.create('/lock', DistributedLock)
    await lock.lock()
    const second = lock.lock()
    const otherLock = await other.create('/lock', DistributedLock)
    const waiting = otherLock.lock()
    const rejected = expect(second).rejects.toMatchObject({ code: 'COPYCAT_CLOSED' })

    await cluster.kill(one)
    await cluster.until(rejected)

    const handle = await cluster.until(waiting)
    expect(handle.token).toBeGreaterThan(0)
    await expect(cluster.kill(one)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })

  it('ends a watch by its signal while no server answers', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources })
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, number>)
    await cluster.kill(1)

    const controller = new AbortController()
    const change = map.watch({ signal: controller.signal }).next()
    await cluster.advance(100)
    controller.abort(new RangeError('enough'))

    await expect(cluster.until(change, 0)).rejects.toMatchObject({ code: 'COPYCAT_ABORTED', cause: new RangeError('enough') })
  })

  it('runs the same way each time', async () => {
    const run = async (seed: number): Promise<unknown> => {
      await using cluster = await TestCluster.open({ resources, seed })
      const first = await cluster.leader()
      await cluster.kill(first)
      const second = await cluster.leader()
      return { first, second, time: cluster.now() }
    }

    expect(await run(7)).toEqual(await run(7))
  })

  it('runs on real time too', async () => {
    await using cluster = await TestCluster.open({ size: 1, resources, time: 'real', electionTimeout: 60, heartbeatInterval: 20 })
    const client = await cluster.client()
    const map = await client.create('/map', DistributedMap<string, number>)
    await map.set('a', 1, { ttl: 20 })

    // A real timer may fire a millisecond early.
    const start = cluster.now()
    await cluster.advance(20)
    expect(cluster.now() - start).toBeGreaterThanOrEqual(19)

    const never = new Promise(() => undefined)
    await expect(cluster.until(never, 5)).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })
    expect(await cluster.leader()).toBe(1)
  })

  it.each([
    { option: 'size', value: 0 },
    { option: 'time', value: 'none' },
    { option: 'resources', value: [] },
  ])('refuses $value as the option $option', async ({ option, value }) => {
    const opening = TestCluster.open({ resources, [option]: value })

    await expect(opening).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option })
  })
})
