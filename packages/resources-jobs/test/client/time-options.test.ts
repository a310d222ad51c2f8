import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import type { JobOptions, Schedule } from '../../src/index.ts'
import { openShop } from '../shop.ts'

const minute = 60_000
const hour = 3_600_000
const now = Date.UTC(2030, 0, 7)
const minutes = (count: number): Temporal.Duration => Temporal.Duration.from({ minutes: count })

describe('options that would be misread', () => {
  it.each<[JobOptions, RegExp]>([
    [{ runAt: now / 1_000 }, /runAt .* not seconds/],
    [{ runAt: new Date(now / 1_000) }, /runAt .* not seconds/],
    [{ runAt: hour }, /runAt .* not a duration/],
    [{ backoff: { delay: hour, factor: 8 } }, /requires backoff.maxDelay/],
    [{ delay: Temporal.Duration.from({ months: 1 }) }, /delay .* months or years/],
  ])('are refused for a job: %j', async (options, message) => {
    const { shop, queue } = await openShop()
    shop.cluster.setTimeOfDay(now)

    await expect(queue.add('job', options)).rejects.toThrow(message)
  })

  it.each<JobOptions>([
    { runAt: 0 },
    { runAt: Date.UTC(2001, 0) },
    { backoff: { delay: hour } },
    { backoff: { delay: hour, factor: 1 } },
    { backoff: { delay: hour, factor: 8, maxDelay: hour } },
    { backoff: { delay: hour, factor: 8 }, attempts: 2 },
  ])('do not include %j', async (options) => {
    const { queue } = await openShop()

    expect(await queue.add('job', options)).toMatchObject({ isNew: true })
  })

  it.each<Schedule>([
    ...['BST', 'IST', 'act', 'SystemV/AST4', '2030-01-01T00:00Z'].map((timeZone) => ({ cron: '0 8 * * *', timeZone })),
    ...['0 0 8 * 0-6', '0 0 8 * 1-7', '0 0 0 1-31 * mon', '0 0 */2 * 1', '0 0 8 * */2'].map((cron) => ({ cron })),
  ])('are refused for a schedule: %j', async (schedule) => {
    const { queue } = await openShop()

    await expect(queue.schedule('report', schedule, 'data')).rejects.toThrow(/time zone database|both the day of the month/)
  })

  it.each<Schedule>([
    ...['GMT', 'EET', 'Japan', 'europe/lisbon', '+04:30'].map((timeZone) => ({ cron: '0 8 * * *', timeZone })),
    ...['0 0 * * 0-6', '0 0 1-31 * 0-6', '0 0 */2 * *', '0 0 1-31/2 * 1', '0 0 8 * */1', '@weekly'].map((cron) => ({ cron })),
  ])('do not include the schedule %j', async (schedule) => {
    const { queue } = await openShop()

    await queue.schedule('report', schedule, 'data')

    expect(await queue.schedules()).toMatchObject([{ schedule }])
  })
})

describe('Temporal values', () => {
  const instant = Temporal.Instant.fromEpochMilliseconds(now + minute)

  it.each<JobOptions>([{ delay: minutes(1) }, { runAt: instant }, { runAt: instant.toZonedDateTimeISO('Asia/Tokyo') }])(
    'set the time of a job: %j',
    async (options) => {
      const { shop, queue } = await openShop()
      shop.cluster.setTimeOfDay(now)

      const { id } = await queue.add('job', options)

      expect(await queue.get(id)).toMatchObject({ dueAt: now + minute })
    },
  )

  it('mean the same as milliseconds in every other option', async () => {
    const stateWith = async (span: (count: number) => number | Temporal.Duration): Promise<unknown> => {
      const { shop, queue } = await openShop()
      const rateLimit = { max: 50, duration: span(1) }
      await queue.configure({ rateLimit, groupRateLimit: rateLimit, retention: { failed: { age: span(90) } } })
      await queue.schedule('report', { every: span(60) }, 'report')

      const options = { keyTtl: span(2), attemptTimeout: span(3), backoff: { delay: span(4), maxDelay: span(5) } }
      for (const key of ['sleep', 'snooze']) await queue.add(key, { ...options, key })
      const worker = await queue.work((job) => (job.key === 'sleep' ? job.sleep('nap', span(6)) : job.snooze(span(7))), {
        lockDuration: span(8),
      })
      await shop.pass(minute)

      const cleaned = await queue.clean({ state: 'delayed', age: span(2) })
      const hash = shop.cluster.runtime.stateHash()
      const state = { cleaned, hash, jobs: await queue.list('delayed'), settings: await queue.settings() }
      await worker.close({ timeout: span(1) })
      await settled()
      return state
    }

    expect(await stateWith(minutes)).toEqual(await stateWith((count) => count * minute))
  })
})
