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

/** Public methods that each send a single command. */
async function writesOf(copycat: all.Copycat): Promise<(() => Promise<unknown>)[]> {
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

describe("one client's writes", () => {
  it.each(['without a local copy', 'with a local copy', 'with a local copy that reloads'])(
    'resolve in order for every pair of methods, across the crash of a leader, %s',
    async (copy) => {
      const cluster = await TestCluster.open({ resources })
      onTestFinished(() => cluster.close())
      const leader = await cluster.leader()
      const copycat = cluster.replica((leader % 3) + 1)
      const writes = await cluster.until(writesOf(copycat))

      if (copy.startsWith('with ')) await cluster.until(copycat.create('/map', all.DistributedMap).then((map) => map.local()))
      if (copy.endsWith('reloads')) {
        void copycat.server.cluster.endSession(copycat.session.id)
        await cluster.until(new Promise((resolve) => copycat.onRecover(resolve)))
      }

      const calls: Promise<unknown>[] = []
      const resolved: number[] = []
      for (const first of writes) {
        for (const write of writes.flatMap((second) => [first, second])) {
          const number = calls.length
          calls.push(write().then(() => resolved.push(number)))
        }
        await cluster.advance(1)
        if (first === writes[5]) await cluster.kill(leader)
      }
      await cluster.until(Promise.all(calls))

      expect(resolved).toEqual([...calls.keys()])
    },
  )

  it('are finished by close()', async () => {
    const cluster = await TestCluster.open({ resources })
    onTestFinished(() => cluster.close())

    const calls = (await cluster.until(writesOf(cluster.replica(1)))).map((write) => write())
    await cluster.until(Promise.all([cluster.replica(1).close(), ...calls]))

    expect(
      await cluster.until(
        cluster
          .replica(2)
          .create('/long', all.DistributedAtomicLong)
          .then((long) => long.get()),
      ),
    ).toBe(1n)
  })
})
