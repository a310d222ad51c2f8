// @module-tag heavy
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedRateLimiter } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { TestCluster } from '@copycat/testing'
import { describe, expect, it } from 'vitest'

const resources = [DistributedJobQueue, DistributedMap, DistributedRateLimiter]

/** Sessions outlast the faults. The entries of a new one would carry the time to the log. */
const open = (): Promise<TestCluster> => TestCluster.open({ resources, sessionTimeout: 60_000 })

type Client = Awaited<ReturnType<TestCluster['client']>>

/** Each starts something that lasts 40 seconds, and returns a function that tells whether it is over. */
const delays: Record<string, (client: Client) => Promise<() => Promise<boolean>>> = {
  'the delay of a job': async (client) => {
    const queue = await client.create('/mails', DistributedJobQueue)
    const { id } = await queue.add('reminder', { delay: 40_000 })
    return async () => (await queue.get(id))?.state === 'waiting'
  },
  'the key of a job that has ended': async (client) => {
    const queue = await client.create('/mails', DistributedJobQueue)
    await queue.work(() => undefined)
    await queue.result((await queue.add('mail', { key: 'ada', keyTtl: 40_000 })).id)
    return async () => (await queue.add('mail', { key: 'ada' })).isNew
  },
  'a time to live': async (client) => {
    const map = await client.create('/codes', DistributedMap)
    await map.set('code', 4711, { ttl: 40_000 })
    return async () => !(await map.has('code'))
  },
  'a rate window': async (client) => {
    // The token comes back a window after its block, which lasts a hundredth of one.
    const limit = (await client.create('/limits', DistributedRateLimiter)).of('sms', { max: 1, duration: 39_600 })
    await limit.take('ada')
    return async () => (await limit.take('ada')).allowed
  },
}

/** Each ends with a new leader. */
const faults: Record<string, (cluster: TestCluster) => Promise<unknown>> = {
  'the leader': async (cluster) => {
    await cluster.kill(await cluster.leader())
    await cluster.leader()
  },
  'all members': async (cluster) => {
    for (const id of cluster.members) await cluster.kill(id)
    await cluster.advance(3_000)
    await cluster.restart(...cluster.members)
  },
}

describe('a quiet cluster', () => {
  const cases = Object.keys(faults).flatMap((fault) => Object.keys(delays).map((delay) => [fault, delay]))

  it.each(cases)(
    'loses at most the outage and two seconds with a crash of %s, for %s (L20)',
    { tags: 'heavy' },
    async (fault, delay) => {
      await using cluster = await open()
      const isOver = await cluster.until(delays[delay]!(await cluster.client()))
      const start = cluster.now()
      await cluster.advance(20_900)

      await faults[fault]!(cluster)
      const outage = cluster.now() - start - 20_900
      await cluster.advance(Math.floor(start + 39_000 - cluster.now()))
      expect(await cluster.until(isOver())).toBe(false)

      await cluster.advance(Math.floor(start + 42_000 + outage - cluster.now()))
      expect(await cluster.until(isOver())).toBe(true)
    },
  )

  it('writes an entry after each hundredth of the nearest delay, and none when only a date does', async () => {
    await using cluster = await open()
    const { server } = cluster.replica(await cluster.leader())
    const entriesIn = async (millis: number): Promise<number> => {
      // The state hash of the last write follows a moment after it.
      await cluster.advance(500)

      const before = server.status.lastIndex
      await cluster.advance(millis)
      return server.status.lastIndex - before
    }

    const queue = await cluster.replica(1).create('/mails', DistributedJobQueue)

    await queue.schedule('report', { cron: '0 0 29 2 *' }, 'report')
    await queue.add('reminder', { delay: 86_400_000 })
    const codes = await cluster.replica(1).create('/codes', DistributedMap)

    // The session acknowledges its last results first.
    await cluster.advance(120_000)
    expect(await entriesIn(30_000)).toBe(0)

    await codes.set('code', 4711, { ttl: 86_400_000 })
    expect(await entriesIn(30_000)).toBe(0)

    await codes.set('soon', 1, { ttl: 90_000 })
    expect(await entriesIn(30_500)).toBe(30)

    await codes.clear()
    expect(await entriesIn(30_000)).toBe(0)
  })

  it('counts the age of a waiting job up to now, on each member and after a crash of the leader', async () => {
    await using cluster = await open()
    const queues = await Promise.all(cluster.members.map((id) => cluster.replica(id).create('/mails', DistributedJobQueue)))

    await queues[0]!.add('mail')
    const addedAt = cluster.now()
    const error = async (id: number): Promise<number> =>
      Math.abs((await cluster.until(queues[id - 1]!.counts())).oldestWaitingAge - (cluster.now() - addedAt))
    await cluster.advance(30_000)
    for (const id of cluster.members) expect(await error(id)).toBeLessThan(500)

    await faults['the leader']!(cluster)
    await cluster.advance(10_000)
    expect(await error(await cluster.leader())).toBeLessThan(500)
  })

  it('returns the same date for a delayed job, whenever it is asked', async () => {
    await using cluster = await open()
    const queue = await cluster.replica(1).create('/mails', DistributedJobQueue)
    const { id } = await queue.add('reminder', { delay: 40_000 })

    const { dueAt } = (await queue.get(id))!
    await cluster.advance(2_700)

    expect((await queue.get(id))!.dueAt).toBe(dueAt)
  })
})
