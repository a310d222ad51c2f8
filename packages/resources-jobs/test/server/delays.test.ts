import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const day = 86_400_000

it(
  'backoffs that began while the clock was ahead begin again when it is set back, and dates stay',
  { tags: 'heavy' },
  async () => {
    const { shop, queue } = await openShop()
    const { cluster } = shop
    const now = cluster.timeOfDay

    cluster.setTimeOfDay(now + day)
    await queue.addBulk(Array.from({ length: 600 }, () => ({ data: 'job', backoff: { delay: 10_000 } })))

    const error = new Error('no')
    error.stack = ''
    await queue.work(({ attempt }) => (attempt === 1 ? Promise.reject(error) : undefined), { concurrency: 100 })
    await queue.add('reminder', { runAt: now + day + 1_000 })
    await shop.pass(1)

    // The backoffs begin again in slices. With their jitter, they take 5 to 10 seconds.
    cluster.setTimeOfDay(now)
    await shop.pass(1)
    await shop.pass(1)
    await shop.pass(4_000)
    expect(await queue.counts()).toMatchObject({ delayed: 1, retrying: 600 })

    await shop.pass(7_000)
    await settled()
    expect(await queue.counts()).toMatchObject({ delayed: 1, completed: 600 })
  },
)

describe('Jitter', () => {
  it('is equal on all members, and different for each job', async () => {
    const delay = 1_000_000
    const pauses = async (): Promise<number[]> => {
      const { shop, queue } = await openShop()
      await queue.addBulk(Array.from({ length: 100 }, () => ({ data: 'job', backoff: { delay } })))
      await queue.work(() => Promise.reject(new Error('no')))
      await settled()

      const { jobs } = await queue.list('retrying')
      return jobs.map(({ dueAt }) => dueAt! - shop.cluster.timeOfDay)
    }

    const one = await pauses()

    expect(await pauses()).toEqual(one)
    expect(new Set(one).size).toBe(100)

    // They spread over the second half of the delay.
    expect(Math.min(...one)).toBeGreaterThan(0.5 * delay)
    expect(Math.min(...one)).toBeLessThanOrEqual(0.55 * delay)
    expect(Math.max(...one)).toBeGreaterThan(0.95 * delay)
    expect(Math.max(...one)).toBeLessThanOrEqual(delay)
  })
})

describe('runAt and delay', () => {
  it('count by the time of day, so an outage counts too, and need no entries meanwhile', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { started } = await manualWorker(5)
    const { cluster } = shop

    await queue.add('runAt', { runAt: new Date(cluster.timeOfDay + day) })
    await queue.add('delay', { delay: day + 1 })
    await queue.add('later', { runAt: cluster.timeOfDay + 2 * day })
    expect(cluster.runtime.nextDelayDue).toBe(Infinity)

    cluster.setTimeOfDay(cluster.timeOfDay + day + 1)
    await settled()
    expect(started()).toEqual(['runAt', 'delay'])
  })

  it('mean now if they are in the past', async () => {
    const { queue } = await openShop()

    await queue.addBulk([
      { data: 'a', delay: -3 },
      { data: 'b', runAt: 5 },
      { data: 'c', runAt: new Date(-1) },
    ])

    expect(await queue.counts()).toMatchObject({ waiting: 3 })
  })
})

describe('snooze', () => {
  it('uses no attempt, even if the handler catches it, and sends the job to the end of the line', async () => {
    const { shop, queue, manualWorker, warnings } = await openShop()
    const { runs, started } = await manualWorker()
    const snoozeTime = 40_000
    const [first] = await queue.addBulk([{ data: 'a', atMostOnce: true }, { data: 'b' }, { data: 'c' }])
    await settled()

    expect(() => runs[0]!.job.snooze(snoozeTime)).toThrow('snoozed')

    await runs[0]!.succeed()
    expect(await queue.get(first!.id)).toMatchObject({
      state: 'delayed',
      attemptsMade: 0,
      dueAt: shop.cluster.timeOfDay + snoozeTime,
    })

    await shop.pass(snoozeTime)
    for (const n of [1, 2]) await runs[n]!.succeed()
    expect(started().join('')).toBe('abca')
    expect(runs[3]!.job.attempt).toBe(1)
    expect(warnings).toEqual([])
  })
})
