// @module-tag heavy
import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient, StateMachineCluster } from '@copycat/resource-manager/testing'
import { describe, expect, it, vi } from 'vitest'
import {
  allResources,
  Command,
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLock,
  DistributedMap,
  DistributedMultiMap,
  DistributedQueue,
  DistributedSemaphore,
  DistributedSortedMap,
  DistributedTopic,
  type RangeOptions,
  type Executor,
  Resource,
  Serializer,
  StateMachine,
  ScheduledCommand,
} from '../src/index.ts'

const many = 3_000
/** The most timers of one resource, and the most other items, that one step handles. */
const timersPerSlice = 500
const itemsPerSlice = 1_000

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at)
const pairs = (count: number, from = 0): [number, number][] => numbers(count).map((at) => [from + at, at])
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const connect = (cluster: StateMachineCluster): ResourceClient =>
  new ResourceClient(new StateMachineClient(cluster), new Serializer())

/** Lets a millisecond pass in a single entry, however many timers are due. */
function applyOneTick(cluster: StateMachineCluster): void {
  cluster.time += 1
  cluster.index += 1
  cluster.runtime.advance(cluster.time, cluster.index)
}

class Fixture {
  readonly cluster = new StateMachineCluster(new ResourceManager(allResources))
  readonly greedySession = new StateMachineClient(this.cluster)
  readonly greedy = new ResourceClient(this.greedySession, new Serializer())
  readonly other = connect(this.cluster)

  /** Applies one tick. A server that has just started from a snapshot must come to the same state by it, and goes on. */
  async tick(millis = 1): Promise<void> {
    const { cluster } = this
    const before = cluster.runtime

    cluster.restart(new ResourceManager(allResources))
    before.attach({ publish: () => {} })
    cluster.time += millis
    cluster.index += 1
    for (const runtime of [before, cluster.runtime]) runtime.advance(cluster.time, cluster.index)

    expect(cluster.runtime.stateHash()).toBe(before.stateHash())

    await turn()
  }

  /** @returns the number of ticks until no timer is due within a minute. A map's history expires later than that. */
  async finish(): Promise<number> {
    let ticks = 0
    for (; this.cluster.runtime.nextDue < this.cluster.time + 60_000; ticks++) await this.tick()
    return ticks
  }
}

describe('values that expire together', () => {
  it('are removed in slices and in order, without delaying the timers of another resource', async () => {
    const fixture = new Fixture()
    const large = await fixture.greedy.create('/large', DistributedMap)
    const small = await fixture.other.create('/small', DistributedMap)
    await large.setAll(pairs(many), { ttl: 10 })
    await small.set('k', 1, { ttl: 11 })
    const expired: unknown[] = []
    await large.onChange(({ key }) => expired.push(key))

    await fixture.tick(11)
    expect(expired.length).toBeLessThanOrEqual(timersPerSlice)
    expect(await small.size()).toBe(0)

    await fixture.finish()
    expect(expired).toEqual(numbers(many))
  })

  it('are removed in slices across many resources, and a command never sees an expired value', async () => {
    const fixture = new Fixture()
    const maps = await Promise.all(numbers(30).map((at) => fixture.greedy.create(`/${at}`, DistributedMap)))
    for (const map of maps) await map.setAll(pairs(100), { ttl: 10 })
    const small = await fixture.other.create('/small', DistributedMap)
    await small.set('k', 1, { ttl: 10 })

    await fixture.tick(10)

    expect(await maps.at(-1)!.size()).toBe(100)
    expect(await small.setIfAbsent('k', 2)).toBe(true)
    expect(await fixture.finish()).toBe(2)
  })

  it('are removed in the same order across resources on a server that started from a snapshot', async () => {
    const heardWith = async ({ restarts }: { restarts: boolean }): Promise<string[]> => {
      const { cluster, greedy } = new Fixture()
      const received: string[] = []
      const maps = await Promise.all(numbers(3).map((at) => greedy.create(`/${at}`, DistributedMap<number, number>)))
      for (const [at, map] of maps.entries())
        await map.onChange(({ type, key }) => type === 'expire' && received.push(`${at} ${key}`))

      for (const step of numbers(120)) {
        // An irregular pattern, so that values of different maps are due together in changing orders.
        const map = maps[(step * step + (step >> 2)) % maps.length]!
        const ttl = 1 + ((step * 5) % 3)
        await map.set(step % 7, 1, { ttl })

        if (restarts) cluster.restart(new ResourceManager(allResources))
        if (step % 10 === 9) cluster.advance(1)
      }
      await turn()
      return received
    }

    const received = await heardWith({ restarts: false })

    expect(received.length).toBeGreaterThan(50)
    expect(await heardWith({ restarts: true })).toEqual(received)
  })

  it('are not removed between the parts of a transaction', async () => {
    const fixture = new Fixture()
    const map = await fixture.greedy.create('/map', DistributedMap)
    await map.setAll(pairs(many), { ttl: 1 })
    const received: string[] = []
    await map.onChange(({ type }) => received.push(type))
    await fixture.tick()

    await fixture.greedy.transaction((t) => ['a', 'b'].forEach((key) => t.on(map).set(key, 1)))
    await turn()

    expect(received.slice(-3)).toEqual(['expire', 'set', 'set'])
  })

  it('are removed at least as fast as a writer adds them', async () => {
    const { cluster, greedy } = new Fixture()
    const map = await greedy.create('/map', DistributedMap)

    for (const round of numbers(5)) {
      await map.setAll(pairs(many, round * many), { ttl: 1 })
      expect(await map.size()).toBe(many)
      applyOneTick(cluster)
    }
  })
})

describe('timers that a small command sets', () => {
  class Remind extends Command {
    static readonly operation = 'remind'
  }

  class Ring extends ScheduledCommand {
    static readonly operation = 'ring'
  }

  class Alarms extends Resource {
    static readonly type = 'alarms'

    static stateMachine(): StateMachine {
      return new (class extends StateMachine {
        readonly state = null

        configure(executor: Executor): void {
          executor.register(Ring, () => {})
          executor.register(Remind, () => numbers(2_000).forEach(() => executor.schedule(1, new Ring())))
        }
      })()
    }

    remind(): Promise<void> {
      return this.submit(new Remind())
    }
  }

  it('fire at least as fast as it sets them', async () => {
    const cluster = new StateMachineCluster(new ResourceManager([Alarms]))
    const alarms = await connect(cluster).create('/alarms', Alarms)

    for (let round = 0; round < 10; round++) {
      await alarms.remind()
      expect(cluster.runtime.nextDue).toBeGreaterThan(cluster.time)
      applyOneTick(cluster)
    }
  })
})

describe('the end of a session', () => {
  it('hides all its values at once, and reports each in slices', async () => {
    const fixture = new Fixture()
    const greedyMap = await fixture.greedy.create('/map', DistributedMap)
    await greedyMap.setAll(pairs(many), { persistence: 'EPHEMERAL' })

    const map = await fixture.other.create('/map', DistributedMap)
    const expired: unknown[] = []
    let gaps = 0
    await map.onChange(({ type, key }) => type === 'expire' && expired.push(key), { onGap: () => gaps++ })

    fixture.greedySession.end('expired')

    const last = many - 1
    expect(await map.size()).toBe(0)
    expect(await map.get(last)).toBeUndefined()
    expect(await map.has(last)).toBe(false)
    expect(await map.keys().next()).toMatchObject({ done: true })
    expect(expired.length).toBeLessThanOrEqual(itemsPerSlice)
    expect(gaps).toBe(1)
    expect(await map.setIfAbsent(last, 'new')).toBe(true)

    await fixture.finish()
    expect(expired).toHaveLength(many)
    expect(new Set(expired).size).toEqual(many)
    expect(await map.size()).toBe(1)
    expect(await map.get(last)).toBe('new')
  })

  it('leaves values that a sorted map skips in steps when it reads or clears a range', async () => {
    const fixture = new Fixture()
    const entries = numbers(2 * many).map((at): [string, number] => [`b${at}`, at])
    const slices = entries.length / itemsPerSlice
    const greedyMap = await fixture.greedy.create('/map', DistributedSortedMap)
    await greedyMap.setAll(entries, { persistence: 'EPHEMERAL' })

    const map = await fixture.other.create('/map', DistributedSortedMap)
    await map.setAll(['a', 'b5x', 'c'].map((key) => [key, 1]))
    fixture.greedySession.end('expired')
    const query = vi.spyOn(fixture.cluster.runtime, 'query')

    const keys = async (options: RangeOptions): Promise<string[]> => {
      const found: string[] = []
      for await (const key of map.keys(options)) found.push(key)
      return found
    }

    expect(await keys({})).toEqual(['a', 'b5x', 'c'])
    expect(query).toHaveBeenCalledTimes(slices)
    expect(await keys({ reverse: true, limit: 2, pageSize: 1 })).toEqual(['c', 'b5x'])

    const { index } = fixture.cluster
    await map.clear({ from: 'b' })
    expect(fixture.cluster.index - index).toBe(slices)
    expect(await map.size()).toBe(1)

    await fixture.finish()
  })

  it('removes its members, waiting requests and items in slices, and leaves nothing', async () => {
    const fixture = new Fixture()
    const { greedy, other } = fixture
    const group = await greedy.create('/group', DistributedGroup)
    const lock = await greedy.create('/lock', DistributedLock)
    const queue = await greedy.create('/queue', DistributedQueue)
    void Promise.allSettled(numbers(many).flatMap((at) => [group.join(at), lock.lock(), queue.take()]))
    await turn()
    const otherLock = await other.create('/lock', DistributedLock)
    const locking = otherLock.lock()

    fixture.greedySession.end('expired')

    const seen = await other.create('/group', DistributedGroup)
    expect(await seen.members()).toHaveLength(many - itemsPerSlice)

    const items = await other.create('/queue', DistributedQueue)
    await items.add('item')
    await fixture.finish()
    await locking
    expect(await seen.members()).toEqual([])
    expect(await items.take()).toBe('item')
  })

  it('goes on removing its subscriptions after the map was cleared', async () => {
    const fixture = new Fixture()
    const map = await fixture.greedy.create('/map', DistributedMap)
    await Promise.all(numbers(many).map((key) => map.onChange(key, () => {})))

    fixture.greedySession.end('expired')
    const otherMap = await fixture.other.create('/map', DistributedMap)
    await otherMap.clear()
    await fixture.finish()

    const snapshot = Buffer.concat([...fixture.cluster.runtime.snapshot()])
    expect(snapshot.length).toBeLessThan(200)
  })
})

describe('many waiting requests', () => {
  type Gathering = Promise<{ wait(): Promise<unknown>; release(): Promise<unknown> }>
  const gatherings: Record<string, (client: ResourceClient) => Gathering> = {
    async latch(client) {
      const latch = await client.create('/latch', DistributedCountDownLatch)
      await latch.trySetCount(1)
      return { wait: () => latch.await(), release: () => latch.countDown().then(() => latch.trySetCount(1)) }
    },
    async barrier(client) {
      const barrier = await client.create('/barrier', DistributedBarrier)
      await barrier.initialize(many + 1)
      return { wait: () => barrier.await(), release: () => barrier.await() }
    },
    async semaphore(client) {
      const semaphore = await client.create('/semaphore', DistributedSemaphore)
      return { wait: () => semaphore.acquire(), release: () => semaphore.addPermits(many) }
    },
  }

  it.each(Object.keys(gatherings))('of a %s are released in slices and in order, and a later one is not', async (name) => {
    const fixture = new Fixture()
    const gathering = await gatherings[name]!(fixture.greedy)
    const released: number[] = []
    for (const at of numbers(many)) void gathering.wait().then(() => released.push(at))
    await turn()

    await gathering.release()
    void gathering.wait().then(() => released.push(-1))
    await turn()
    expect(released.length).toBeLessThanOrEqual(itemsPerSlice)

    await fixture.finish()
    expect(released).toEqual(numbers(many))
  })
})

describe('a large map', () => {
  it('is cleared in one step with its timers, and notifies listeners and watches of a gap', async () => {
    const { cluster, greedy } = new Fixture()
    const map = await greedy.create('/map', DistributedMap)
    for (const from of [0, 6_000]) await map.setAll(pairs(6_000, from), { ttl: 10 })
    const received: unknown[] = []
    await map.onChange(({ type }) => received.push(type), { onGap: () => received.push('gap') })
    const watched = map.watch().next()
    await turn()

    await map.clear()
    await map.set('k', 1)

    expect((await watched).value).toEqual({ type: 'gap' })
    expect(await map.size()).toBe(1)
    expect(cluster.runtime.nextDue).toBeGreaterThan(cluster.time + 60_000)
    expect(received).toEqual(['gap', 'set'])
  })

  it('publishes only 16 MiB for one command, and then a gap', async () => {
    const map = await new Fixture().greedy.create('/map', DistributedMap)

    // Larger values would not be part of their events.
    for (const key of numbers(20)) await map.set(key, new Uint8Array(1024 * 1024))

    const received: unknown[] = []
    await map.onChange(({ key }) => received.push(key), { onGap: () => received.push('gap') })

    await map.clear()
    await turn()

    expect(received).toEqual([...numbers(16), 'gap'])
  })

  it('takes 12,000 listeners of one client, and calls only the one of the key', async () => {
    const map = await new Fixture().greedy.create('/map', DistributedMap)
    const received: number[] = []
    await Promise.all(numbers(12_000).map((at) => map.onChange(`order/${at}/status`, () => received.push(at))))

    await map.set('order/11999/status', 'sent')
    await turn()

    expect(received).toEqual([11_999])
  })

  it('counts any number of values of a key, and refuses to list or remove too many at once', async () => {
    const map = await new Fixture().greedy.create('/map', DistributedMultiMap)

    await Promise.all([map.add('a', 1), map.add('z', 1), ...numbers(20_001).map((at) => map.add('k', at))])

    await expect(map.get('k')).rejects.toThrow(/more than 20000 values/)
    await expect(map.deleteAll('k')).rejects.toMatchObject({ outcome: 'not-applied' })
    expect(await map.count('k')).toBe(20_001)
  })
})

describe('a transaction', () => {
  it('publishes only so many events to all sessions of a topic, and then a gap', async () => {
    const { cluster, greedy } = new Fixture()
    const topic = await greedy.create('/topic', DistributedTopic)
    const received: unknown[] = []
    const sessions = 400
    const maxEvents = 200_000
    await topic.onMessage((message) => received.push(message), { onGap: () => received.push('gap') })
    for (let count = 1; count < sessions; count++) {
      const listening = await connect(cluster).create('/topic', DistributedTopic)
      await listening.onMessage(() => {}, { onGap: () => {} })
    }

    await greedy.transaction((t) => numbers(1_000).forEach((at) => t.on(topic).publish(at)))
    await topic.publish('later')
    await turn()

    expect(received).toEqual([...numbers(maxEvents / sessions), 'gap', 'later'])
  })
})

describe('a snapshot', () => {
  const long = (at: number): string => String(at).repeat(7.9e6)
  const longKeys = (at: number): string[] => numbers(61).map((each) => `${at} ${each}`.padEnd(130_000))
  const fillers: Record<string, (client: ResourceClient, at: number) => Promise<unknown>> = {
    'keys with a time to live': async (client, at) => {
      const map = await client.create('/map', DistributedMap)
      for (const key of longKeys(at)) await map.set(key, 1, { ttl: 1e9 })
    },
    subscriptions: async (client, at) => {
      const map = await client.create('/map', DistributedMap)
      for (const key of longKeys(at)) await map.onChange(key, () => {})
    },
    members: async (client, at) => (await client.create('/group', DistributedGroup)).join(long(at)),
  }

  it.each(Object.keys(fillers))('is taken of more long %s than one encoded value holds', async (name) => {
    const fixture = new Fixture()
    for (const at of numbers(9)) await fillers[name]!(connect(fixture.cluster), at)

    await expect(fixture.tick()).resolves.toBeUndefined()
  })
})
