// @module-tag lengthy
import { runCount } from '@copycat-tooling/vitest-config/runs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { JobQueueSettingsChange } from '../../src/job-types.ts'
import { openShop } from '../shop.ts'

const minute = 60_000
const day = 86_400_000

it.each(['rateLimit', 'groupRateLimit'])('a %s with a shorter duration holds after one new window at most', async (setting) => {
  const { shop, queue, manualWorker } = await openShop()
  await queue.configure({ [setting]: { max: 2, duration: day } })
  const { runs } = await manualWorker(10)
  await queue.addBulk(Array.from({ length: 7 }, () => ({ data: 'job', group: 'a' })))
  await shop.pass(minute)
  expect(runs).toHaveLength(2)

  await queue.configure({ [setting]: { max: 2, duration: 1_000 } })
  await shop.pass(1_020)
  expect(runs).toHaveLength(4)

  await shop.pass(1_020)
  expect(runs).toHaveLength(6)
})

describe('rate limits', () => {
  it('let no window have more than max starts, retries included, and are used up when jobs wait', async () => {
    const limits = fc.record({ max: fc.integer({ min: 1, max: 4 }), duration: fc.integer({ min: 1, max: 3_000 }) })
    const steps = fc.array(fc.nat(2_500), { minLength: 5, maxLength: 15 })
    const property = fc.property(limits, fc.boolean(), steps, async (limit, isOfGroup, passing) => {
      const { shop, queue } = await openShop()
      await queue.configure(isOfGroup ? { groupRateLimit: limit } : { rateLimit: limit })
      const starts: number[] = []
      const failOddJobs = ({ id }: { id: number }): unknown => {
        starts.push(shop.cluster.time)
        return id % 2 === 0 ? 0 : Promise.reject(new Error())
      }
      await queue.work(failOddJobs, { concurrency: 9 })
      await queue.addBulk(Array.from({ length: 80 }, () => ({ data: 'job', group: 'g', attempts: 2, backoff: { delay: 0 } })))

      for (const step of passing) await shop.pass(step)

      const before = starts.length
      await shop.pass(Math.ceil(1.01 * limit.duration))

      expect(starts.length - before).toBe(limit.max)

      const tooEarly = starts.filter((at, n) => n >= limit.max && at - starts[n - limit.max]! <= limit.duration)
      expect(tooEarly).toEqual([])
    })
    await fc.assert(property, { numRuns: runCount(15) })
  })

  it('of one group do not hold up others, forget the group after the window, and can be removed', async () => {
    const { shop, queue } = await openShop()
    await queue.configure({ groupRateLimit: { max: 2, duration: minute } })

    const started: string[] = []
    await queue.work(({ data }) => void started.push(data))
    await queue.addBulk([...'aaaab'].map((data) => ({ data, group: data })))
    await shop.pass(1_000)
    expect(started.join('')).toBe('aab')

    await queue.configure({ groupRateLimit: null })
    await shop.pass(minute)
    expect(started.join('')).toBe('aabaa')
    expect(shop.cluster.runtime.nextDue).toBe(Infinity)
  })

  it.each<[JobQueueSettingsChange, string]>([
    [{ rateLimit: { max: 5 } as never }, 'rateLimit.duration'],
    [{ groupRateLimit: { max: 0, duration: 5 } }, 'groupRateLimit.max'],
    [{ retention: { failed: { age: -1 } } }, 'retention.failed.age'],
    [{ retention: { done: {} } as never }, 'retention.done'],
  ])('and other settings such as %j are refused by name', async (settings, option) => {
    const { queue } = await openShop()

    await expect(queue.configure(settings)).rejects.toThrow(option)
  })
})

describe('starts count under the limit that replaces theirs', () => {
  const per = (max: number, minutes: number) => ({ max, duration: minutes * minute })

  /** A group with a backlog, which has just used up the queue's limits of six starts in ten minutes. */
  async function openAtLimit(setting: 'rateLimit' | 'groupRateLimit' = 'groupRateLimit') {
    const { shop, queue, manualWorker } = await openShop()
    await queue.configure({ [setting]: per(6, 10) })
    const { runs } = await manualWorker(100)
    await queue.addBulk(Array.from({ length: 100 }, () => ({ data: 'job', group: 'a' })))
    await shop.pass(1_000)

    const startsAfter = (minutes: number) => shop.pass(minutes * minute).then(() => runs.length)
    return { queue, startsAfter }
  }

  it.each([
    { change: 'lower', limits: [per(3, 10)], quiet: 9, then: 9 },
    { change: 'longer', limits: [per(6, 20), per(6, 40)], quiet: 39, then: 12 },
    { change: 'shorter', limits: [per(6, 5)], quiet: 4, then: 12 },
    { change: 'there and back', limits: [per(6, 20), null, per(6, 20), null], quiet: 9, then: 12 },
  ])("if a group's own limit is $change", async ({ limits, quiet, then }) => {
    const { queue, startsAfter } = await openAtLimit()

    for (const rateLimit of limits) await queue.configureGroup('a', { rateLimit })

    expect([await startsAfter(quiet), await startsAfter(3)]).toEqual([6, then])
  })

  it("if a group returns to the queue's limit after starts under a higher one", async () => {
    const { queue, startsAfter } = await openAtLimit()
    await queue.configureGroup('a', { rateLimit: per(8, 10) })
    expect(await startsAfter(11)).toBe(16)

    await queue.configureGroup('a', { rateLimit: null })

    expect(await startsAfter(1)).toBe(16)
  })

  it('if a window is shortened for a moment', async () => {
    const { queue, startsAfter } = await openAtLimit()
    await queue.configureGroup('a', { rateLimit: per(6, 60) })
    await startsAfter(3)

    await queue.configureGroup('a', { rateLimit: per(1, 1) })
    await queue.configureGroup('a', { rateLimit: per(8, 60) })

    expect([await startsAfter(50), await startsAfter(8)]).toEqual([8, 14])
  })

  it('and end in time if the window changes again and again', async () => {
    const { shop, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker(100)

    for (let added = 1; added <= 40; added++) {
      await queue.configureGroup('a', { rateLimit: { max: 14, duration: minute - added * 10 } })
      await queue.add('job', { group: 'a' })
      await shop.pass(5_000)
      expect(runs).toHaveLength(added)
    }
  })

  describe.each(['rateLimit', 'groupRateLimit'] as const)("if the queue's %s", (setting) => {
    it.each([5, 40])('gets a window of %i minutes', async (minutes) => {
      const { queue, startsAfter } = await openAtLimit(setting)

      await queue.configure({ [setting]: per(6, minutes) })

      expect([await startsAfter(minutes - 1), await startsAfter(2)]).toEqual([6, 12])
    })
  })
})
