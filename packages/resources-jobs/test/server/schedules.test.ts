// @module-tag lengthy
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { settled } from '@copycat/resource-manager/test/worlds'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import type { Schedule } from '../../src/index.ts'
import { openShop } from '../shop.ts'

const minute = 60_000

const hoursAndMinutes = (time: number): string => new Date(time).toISOString().slice(11, 16)

/** A queue at 12:00:30 with a schedule, and a worker that notes the dates that run. */
async function openWithSchedule(timing: Schedule) {
  const opened = await openShop()
  const { shop, queue } = opened
  const setClock = async (time: string): Promise<void> => {
    await settled()
    shop.cluster.setTimeOfDay(Date.parse(`2030-01-07T${time}Z`))
    await shop.pass(0)
  }

  const passMinutes = async (count: number): Promise<void> => {
    for (let step = 0; step < 2 * count; step++) await shop.pass(minute / 2)
  }

  await setClock('12:00:30')
  await queue.schedule('report', timing, 'data')
  const dates: string[] = []
  const worker = await queue.work(({ schedule }) => void dates.push(hoursAndMinutes(schedule!.scheduledAt)))
  return { ...opened, setClock, passMinutes, worker, ran: () => dates.join(' ') }
}

const hour = 3_600_000
const day = 86_400_000

describe('a schedule', () => {
  it.each<Schedule>([{ every: minute }, { cron: '* * * * *', timeZone: 'Europe/Lisbon' }])(
    '%j runs once however many instances set it, and the same call writes nothing',
    async (timing) => {
      const { shop, passMinutes, ran } = await openWithSchedule(timing)
      const { queue } = await shop.party()
      await passMinutes(1)

      const { index } = shop.cluster
      await queue.schedule('report', timing, 'data')
      expect(shop.cluster.index).toBe(index)

      await passMinutes(2)
      expect(ran()).toBe('12:01 12:02 12:03')
    },
  )

  it('is replaced by another call, repeats no date then, and can be removed', async () => {
    const { shop, queue, passMinutes, ran } = await openWithSchedule({ every: minute })
    await shop.pass(minute / 2)

    await queue.schedule('report', { cron: '1,3,4 * * * *' }, 'other', { priority: -1 })
    await passMinutes(2)

    const [schedule] = await queue.schedules()
    const { last, ...info } = schedule!
    const timing = { cron: '1,3,4 * * * *', timeZone: 'UTC', overlap: false, missed: 'last' }
    expect(info).toEqual({ name: 'report', schedule: timing, data: 'other', next: Date.parse('2030-01-07T12:04Z'), skipped: 0 })
    expect(await queue.get(last!.id)).toMatchObject({
      priority: -1,
      schedule: { name: 'report', scheduledAt: last!.scheduledAt },
    })

    expect(await queue.unschedule('report')).toBe(true)
    expect(await queue.unschedule('report')).toBe(false)

    await passMinutes(2)
    expect(ran()).toBe('12:01 12:03')
    expect(shop.cluster.runtime.nextDue).toBe(Infinity)
  })

  it.each([
    { overlap: false, waiting: 1, skipped: 2 },
    { overlap: true, waiting: 3, skipped: 0 },
  ])('with overlap $overlap adds $waiting jobs for three dates while none ends', async ({ overlap, waiting, skipped }) => {
    const { queue, worker, passMinutes } = await openWithSchedule({ every: minute, overlap })

    await worker.close()
    await passMinutes(3)

    expect(await queue.counts()).toMatchObject({ waiting })
    expect(await queue.schedules()).toMatchObject([{ skipped }])
  })

  it('logs old and new when it is replaced', async () => {
    const { queue, warnings } = await openWithSchedule({ every: minute })

    await queue.schedule('report', { every: minute }, 'data')
    await queue.schedule('report', { cron: '0 3 * * *' }, 'other')

    expect(warnings).toEqual([
      expect.stringMatching(/'report' of '\/jobs' was replaced: it was .*60000.* now .*0 3 \* \* \*.*different data/),
    ])
  })

  it.each([
    ['a backoff', 3],
    ['a snooze', 1],
  ])('that skips an occurrence during %s of its job has %i runs in three minutes', async (kind, count) => {
    const { shop, queue } = await openShop()
    let runs = 0
    await queue.schedule('report', { every: minute }, 'data', { backoff: { delay: 60 * minute } })
    await queue.work((job) => {
      runs += 1
      if (kind === 'a snooze') job.snooze(60 * minute)
      throw new Error()
    })

    for (let step = 0; step < 3; step++) await shop.pass(minute)

    expect(runs).toBe(count)
    expect(await queue.schedules()).toMatchObject([{ skipped: 2 }])
  })

  it('that skips an occurrence ends the backoff of an earlier job that was retried', async () => {
    const { shop, queue } = await openShop()
    const ids: number[] = []
    await queue.schedule('report', { every: minute }, 'data', { attempts: 2, backoff: { delay: 60 * minute } })
    await queue.work(({ id }) => {
      ids.push(id)
      if (id === ids[0]) throw new Error()
    })

    for (let step = 0; step < 3; step++) await shop.pass(minute)
    expect(await queue.retry(ids[0]!)).toBe(true)

    for (let step = 0; step < 2; step++) await shop.pass(minute)
    const runs = ids.map((id) => (id === ids[0] ? 'first' : 'later'))
    expect(runs).toEqual(['first', 'first', 'later', 'first', 'first', 'later'])
  })

  it('that may overlap stops at 1,000 jobs that have not ended', { tags: 'heavy' }, async () => {
    const { shop, queue, worker } = await openWithSchedule({ every: 1_000, overlap: true })
    await worker.close()

    // 1,010 dates pass.
    for (let step = 0; step < 20; step++) await shop.pass(50_500)

    expect(await queue.counts()).toMatchObject({ waiting: 1_000 })
    expect(await queue.schedules()).toMatchObject([{ skipped: 10 }])
  })

  it.each([
    ['* * * * *', 'last', '12:10:20', '12:10 12:11'],
    ['* * * * *', 'none', '12:10:20', '12:11'],
    ['5 * * * *', 'last', '12:10:20', '12:05'],
    ['5 * * * *', 'none', '12:10:20', ''],
    ['5 * * * *', 'none', '12:05:20', '12:05'],
  ] as const)('%s with missed: %s, after a jump to %s, runs "%s"', async (cron, missed, time, dates) => {
    const { setClock, passMinutes, ran } = await openWithSchedule({ cron, missed })

    await setClock(time)
    await passMinutes(1)

    expect(ran()).toBe(dates)
  })

  it('runs no date again when the clock steps back by a few seconds', async () => {
    const { shop, setClock, passMinutes, ran } = await openWithSchedule({ every: minute })
    await shop.pass(31_000)

    await setClock('12:00:55')
    await passMinutes(2)

    expect(ran()).toBe('12:01 12:02')
  })

  it('does not take its last date for missed when a clock that was behind is corrected', async () => {
    const { setClock, passMinutes, ran } = await openWithSchedule({ cron: '1 * * * *' })

    await passMinutes(2)
    await setClock('11:30:00')
    await setClock('12:03:00')
    await passMinutes(2)

    expect(ran()).toBe('12:01')
  })

  it('goes on when a clock that was ahead is corrected, and runs the dates again that ran early', async () => {
    const { setClock, passMinutes, ran } = await openWithSchedule({ every: minute })

    await passMinutes(1)
    await setClock('12:06:30')
    await passMinutes(1)
    await setClock('12:02:30')
    await passMinutes(6)

    expect(ran()).toBe('12:01 12:06 12:07 12:03 12:04 12:05 12:06 12:07 12:08')
  })

  it('runs each date from the moment at which the clock is right, after any jumps and restarts', async () => {
    const jumps = fc.array(fc.record({ hours: fc.integer({ min: -3, max: 3 }), seconds: fc.nat(600), lasts: fc.nat(5 * minute) }))
    const property = fc.property(jumps, async (wrong) => {
      const { shop, setClock, passMinutes, ran } = await openWithSchedule({ every: minute })
      const rightTime = Date.parse('2030-01-07T13:00:30Z')

      for (const { hours, seconds, lasts } of wrong) {
        shop.cluster.setTimeOfDay(rightTime + 60 * minute * hours + 1_000 * seconds)
        await shop.pass(lasts)
      }

      await setClock('13:00:30')
      await passMinutes(3)

      expect(ran()).toMatch(/13:01 13:02 13:03$/)
    })
    await fc.assert(property, { numRuns: runCount(20) })
  })

  it('notices a step back among hundreds, and then needs no timer but that of its next date', async () => {
    const { shop, queue } = await openShop()
    const { cluster } = shop
    const rightTime = cluster.timeOfDay
    cluster.setTimeOfDay(rightTime + 60 * minute)
    for (let n = 0; n < 500; n++) await queue.schedule(`customer ${n}`, { every: minute }, 'data')

    cluster.setTimeOfDay(rightTime)
    await shop.pass(minute)

    expect(await queue.counts()).toMatchObject({ waiting: 500 })
    expect(cluster.runtime.nextDelayDue).toBe(Infinity)
  })

  it.each<[Schedule, string, string, string]>([
    [{ every: 60 * minute }, '13:00:05', '12:59:35', '13:00 14:00'],
    [{ every: 60 * minute }, '13:00:05', '12:00:05', '13:00'],
    [{ every: 60 * minute }, '13:00:05', '11:59:00', '13:00 12:00 13:00'],
    [{ cron: '0 13 * * *' }, '13:00:05', '12:00:05', '13:00'],
    [{ cron: '0,50,55 12-13 * * *' }, '13:55:05', '13:54:00', '13:55'],
    [{ cron: '0,50,55 12-13 * * *' }, '13:55:05', '13:45:00', '13:55 13:50 13:55'],
  ])(
    '%j repeats occurrences only after a step beyond its interval: from %s back to %s',
    { tags: 'heavy' },
    async (timing, from, to, expected) => {
      const { setClock, passMinutes, ran } = await openWithSchedule(timing)
      await setClock(from)

      await setClock(to)
      await passMinutes(65)

      expect(ran()).toBe(expected)
    },
  )

  it.each([
    { every: 1_000, step: minute, pause: minute + 1_000 },
    { every: 1_000, step: minute + 1_000, pause: 1_000 },
    { every: 1_440 * minute, step: 180 * minute, pause: 1_620 * minute },
    { every: 1_440 * minute, step: 181 * minute, pause: 181 * minute },
  ])('takes an interval of $every ms as a minute to three hours: a step of $step ms', async ({ every, step, pause }) => {
    const { shop, queue } = await openShop()
    const midnight = Date.UTC(2030, 0, 7)
    shop.cluster.setTimeOfDay(midnight - 1)
    await queue.schedule('report', { every }, 'data')
    await shop.pass(1)

    shop.cluster.setTimeOfDay(midnight - step)
    await shop.pass(1)

    expect(await queue.schedules()).toMatchObject([{ next: midnight - step + pause }])
  })

  it('is set 32 at a time, and a call that waits can be aborted', async () => {
    const { client, queue } = await openShop()
    const queries = vi.spyOn(client, 'submitQuery')
    const controller = new AbortController()
    const calls = Array.from({ length: 100 }, (_, user) => queue.schedule(`digest ${user}`, { every: minute }, 'digest'))
    const aborted = queue.schedule('last', { every: minute }, 'digest', { signal: controller.signal })

    expect(queries).toHaveBeenCalledTimes(32)

    controller.abort()
    await expect(aborted).rejects.toMatchObject({ code: 'COPYCAT_ABORTED' })
    expect(queries.mock.calls.length).toBeLessThan(100)

    await Promise.all(calls)
    expect(await queue.schedules()).toHaveLength(100)
  })

  it('runs among hundreds that are due together, and all are listed', async () => {
    const { shop, queue } = await openShop()
    for (let n = 0; n < 250; n++) await queue.schedule(`customer ${n}`, { every: minute }, 'data')

    await shop.pass(minute)

    expect(await queue.counts()).toMatchObject({ waiting: 250 })
    expect(await queue.schedules()).toHaveLength(250)
  })

  it('does not block other entries while hundreds are due together, however late the timer is', async () => {
    const { shop, queue } = await openShop()
    for (let n = 0; n < 500; n++) await queue.schedule(`customer ${n}`, { every: minute }, 'data')

    // A single entry, long after the date.
    const { cluster } = shop
    cluster.time += minute / 2
    cluster.index += 1
    cluster.runtime.advance(cluster.time, cluster.index)
    expect((await queue.counts()).waiting).toBeLessThanOrEqual(400)

    await shop.pass(0)
    expect(await queue.counts()).toMatchObject({ waiting: 500 })
  })

  it.each([
    { cron: '* * *' },
    { cron: '61 * * * *' },
    { cron: '0 0 * * 5L' },
    { cron: 'L * * * *' },
    { cron: '0 0 LW * *' },
    { cron: '0 0 0 1 1 * 2030' },
    { cron: '0 0 30 2 *' },
    { cron: '* * * * *', timeZone: 'Europe/Nowhere' },
    { cron: '* * * * *', every: 1_000 },
    { every: 1_000, timeZone: 'UTC' },
    { every: 999 },
    {},
  ])('with the timing %j is refused', async (timing) => {
    const { queue } = await openShop()

    await expect(queue.schedule('report', timing as Schedule, '')).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })
})

it.each<[Schedule, number[]]>([
  [{ every: minute, overlap: true }, [0]],
  [{ every: minute }, [0]],
  [{ every: 40 * minute, missed: 'none' }, []],
])('the schedule %j treats an hour with a frozen leader as an outage', async (timing, minutesAgo) => {
  const { shop, queue } = await openShop()
  shop.cluster.setTimeOfDay(day + 1)
  await queue.schedule('report', timing, 'data')

  await shop.pass(hour)
  const { jobs } = await queue.list('waiting')

  const ages = jobs.map(({ schedule }) => (day + hour - schedule!.scheduledAt) / minute)
  expect(ages).toEqual(minutesAgo)
  expect(await queue.schedules()).toMatchObject([{ skipped: 0 }])
})
