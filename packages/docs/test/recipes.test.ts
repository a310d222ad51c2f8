// @module-tag lengthy
import type { Copycat } from '@copycat/core'
import { DistributedAtomicValue } from '@copycat/resources-atomic'
import { DistributedMap, DistributedMultiMap, DistributedSet } from '@copycat/resources-collections'
import { DistributedLeaderElection } from '@copycat/resources-coordination'
import { TestCluster } from '@copycat/testing'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'

type Client = Awaited<ReturnType<TestCluster['client']>>

const resources = [DistributedAtomicValue, DistributedLeaderElection, DistributedMap, DistributedMultiMap, DistributedSet]

let cluster: TestCluster
let first: Client
let second: Client
let errors: string[]

beforeEach(async () => {
  errors = []
  cluster = await TestCluster.open({ resources, ioTimeout: 0, logger: { error: (message) => errors.push(message) } })
  first = await cluster.client()
  second = await cluster.client()
})

afterEach(() => cluster.close())

/** Disconnects a client until its session has expired, calls `change`, and lets the client reconnect. */
async function whileDisconnected(client: Client, change: () => Promise<unknown>): Promise<void> {
  cluster.partition([client], [1, 2, 3])
  await cluster.advance(8_000)
  await change()

  cluster.heal()
  await cluster.advance(10_000)
}

describe('deleting and adding a value in one transaction', () => {
  async function register(copycat: Copycat, options: Parameters<DistributedSet<string>['add']>[1]): Promise<void> {
    const set = await copycat.create('/set', DistributedSet<string>)
    const multimap = await copycat.create('/multimap', DistributedMultiMap<string, string>)

    await copycat.transaction((t) => {
      t.on(set).delete('ada')
      t.on(set).add('ada', options)

      t.on(multimap).delete('online', 'ada')
      t.on(multimap).add('online', 'ada', options)
    })
  }

  async function sizes(): Promise<{ set: number; multimap: number }> {
    const set = await second.create('/set', DistributedSet)
    const multimap = await second.create('/multimap', DistributedMultiMap)
    return { set: await set.size(), multimap: await multimap.size() }
  }

  it('extends its ttl', async () => {
    await register(first, { ttl: 3_000 })
    await cluster.advance(2_000)

    await register(first, { ttl: 3_000 })
    await cluster.advance(2_000)

    expect(await sizes()).toEqual({ set: 1, multimap: 1 })
  })

  it('ties it to the session of a restarted process', async () => {
    await register(first, { persistence: 'EPHEMERAL' })
    await cluster.kill(first)

    await register(second, { persistence: 'EPHEMERAL' })
    await cluster.advance(10_000)

    expect(await sizes()).toEqual({ set: 1, multimap: 1 })
  })
})

describe('after a long disconnection', () => {
  it('a former leader finds its successor by calling leader() in onGap', async () => {
    const election = await first.create('/planner', DistributedLeaderElection<string>)
    const rival = await second.create('/planner', DistributedLeaderElection<string>)
    let known: string | undefined
    const readLeader = async (): Promise<void> => {
      const leader = await election.leader()
      known = leader?.data
    }
    await election.onChange((leader) => (known = leader?.data), { onGap: () => void readLeader() })
    await election.campaign({ data: 'first' })

    await whileDisconnected(first, () => rival.campaign({ data: 'second' }))

    expect(known).toBe('second')
  })

  it('a local copy catches up, having stayed readable', async () => {
    const writer = await second.create('/release', DistributedAtomicValue<string>)
    const reader = await first.create('/release', DistributedAtomicValue<string>)
    await writer.set('old')
    const copy = await reader.local()

    await whileDisconnected(first, async () => {
      await writer.set('new')
      expect(copy.get()).toBe('old')
    })

    expect(copy.get()).toBe('new')
  })

  it('a cache that is cleared at a gap has no deleted keys', async () => {
    const writer = await second.create('/stock', DistributedMap<string, number>)
    const reader = await first.create('/stock', DistributedMap<string, number>)
    await writer.set('deleted', 1)
    const cache = new Map<string, number>()
    const fillCache = async (): Promise<void> => {
      for await (const change of reader.watch({ initial: true })) {
        if (change.type === 'gap') cache.clear()
        else if (change.value === undefined) cache.delete(change.key)
        else cache.set(change.key, change.value)
      }
    }
    fillCache().catch(() => undefined)
    await cluster.advance(1_000)

    await whileDisconnected(first, async () => {
      await writer.delete('deleted')
      // These are more changes than the map remembers for its watchers.
      await Promise.all(Array.from({ length: 2_100 }, (_, count) => writer.set('kept', count)))
    })

    expect([...cache.keys()]).toEqual(['kept'])
  })
})
