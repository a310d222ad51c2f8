// @module-tag lengthy
import { TestCluster } from '@copycat/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import * as all from '../src/index.ts'

const Tally = all.defineResource({ name: 'tally', state: { count: 0 }, commands: { add: (c) => ++c.state.count } })

const resources = [
  all.DistributedAtomicLong,
  all.DistributedAtomicValue,
  all.DistributedJobQueue,
  all.DistributedMap,
  all.DistributedQueue,
  all.DistributedSet,
  all.DistributedTopic,
  Tally,
]

type Write = () => Promise<unknown>

/** Public methods that each send a single command. */
async function writesOf(copycat: all.Copycat): Promise<Write[]> {
  const long = await copycat.create('/long', all.DistributedAtomicLong)
  const value = await copycat.create('/value', all.DistributedAtomicValue<number>)
  const jobs = await copycat.create('/jobs', all.DistributedJobQueue<number>)
  const map = await copycat.create('/map', all.DistributedMap<string, number>)
  const queue = await copycat.create('/queue', all.DistributedQueue<number>)
  const set = await copycat.create('/set', all.DistributedSet<number>)
  const topic = await copycat.create('/topic', all.DistributedTopic<number>)
  const tally = await copycat.create('/tally', Tally)

  return [
    () => long.increment(),
    () => value.set(1),
    () => value.compareAndSet(1, 2),
    () => jobs.add(1),
    () => jobs.cancel(1),
    () => map.set('a', 1),
    () => map.setIfAbsent('a', 1),
    () => map.delete('a'),
    () => queue.add(1),
    () => queue.poll(),
    () => set.add(1),
    () => topic.publish(1),
    () => tally.add(),
    () => copycat.delete('/nothing'),
  ]
}

async function openCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.open({ resources })
  onTestFinished(() => cluster.close())
  return cluster
}

describe("one client's writes", () => {
  it.each([
    { situation: 'without a local copy', hasCopy: false, reloads: false },
    { situation: 'with a local copy', hasCopy: true, reloads: false },
    { situation: 'with a local copy that reloads', hasCopy: true, reloads: true },
  ])('resolve in order for every pair of methods, across the crash of a leader, $situation', async ({ hasCopy, reloads }) => {
    const cluster = await openCluster()
    const leader = await cluster.leader()
    const follower = (leader % 3) + 1
    const copycat = cluster.replica(follower)
    const writes = await cluster.until(writesOf(copycat))

    if (hasCopy) {
      const map = await cluster.until(copycat.create('/map', all.DistributedMap))
      await cluster.until(map.local())
    }
    if (reloads) {
      void copycat.server.cluster.endSession(copycat.session.id)
      await cluster.until(new Promise((resolve) => copycat.onRecover(resolve)))
    }

    const calls: Promise<unknown>[] = []
    const resolved: number[] = []
    const start = (write: Write): void => {
      const number = calls.length
      calls.push(write().then(() => resolved.push(number)))
    }
    const startPairsWith = async (first: Write): Promise<void> => {
      for (const second of writes) {
        start(first)
        start(second)
      }
      await cluster.advance(1)
    }

    const roundsBeforeCrash = 6
    for (const write of writes.slice(0, roundsBeforeCrash)) await startPairsWith(write)
    await cluster.kill(leader)
    for (const write of writes.slice(roundsBeforeCrash)) await startPairsWith(write)
    await cluster.until(Promise.all(calls))

    expect(resolved).toEqual([...calls.keys()])
  })

  it('are finished by close()', async () => {
    const cluster = await openCluster()
    const writer = cluster.replica(1)
    const writes = await cluster.until(writesOf(writer))

    const calls = writes.map((write) => write())
    const closing = writer.close()
    await cluster.until(Promise.all([closing, ...calls]))

    const long = await cluster.until(cluster.replica(2).create('/long', all.DistributedAtomicLong))
    expect(await cluster.until(long.get())).toBe(1n)
  })
})
