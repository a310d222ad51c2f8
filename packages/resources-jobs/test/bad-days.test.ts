import { dropEvents, reportGap, settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import type { Schedule } from '../src/index.ts'
import { openShop, problemsOf } from './shop.ts'

const minute = 60_000
const hour = 3_600_000
const day = 86_400_000
const lockDuration = 30_000

describe('attemptTimeout', () => {
  const attemptTimeout = 10_000
  const options = { attempts: 1, attemptTimeout }

  it.each(['a crash', 'a deploy'])('uses no attempt if it elapses after %s has taken the worker away', async (cause) => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { worker } = await manualWorker()
    const { id } = await queue.add('job', options)

    if (cause === 'a deploy') void worker.close()
    const other = await shop.party()
    await other.manualWorker()
    client.end('expired')
    for (let passed = 0; passed < lockDuration; passed += attemptTimeout) await shop.pass(attemptTimeout)

    expect(await other.queue.get(id)).toMatchObject({ state: 'active', attemptsMade: 1, error: undefined })
  })

  it('fails the attempt if it has elapsed before the crash', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    await manualWorker()
    const { id } = await queue.add('job', options)
    await shop.pass(attemptTimeout)
    await shop.pass(1)

    client.end('expired')
    await shop.pass(lockDuration)
    const observer = await shop.party()

    expect(await observer.queue.get(id)).toMatchObject({ state: 'failed', error: { name: 'TimeoutError' } })
  })

  it('does not fail a job whose handler was never called', async () => {
    const { shop, client, queue, manualWorker } = await openShop()
    const { runs } = await manualWorker()

    dropEvents(client)
    const { id } = await queue.add('job', options)
    await shop.pass(attemptTimeout)

    reportGap(client)
    await settled()
    await runs[0]?.succeed()

    expect(runs).toHaveLength(1)
    expect(await queue.get(id)).toMatchObject({ state: 'completed', attemptsMade: 1 })
  })

  it('warns if it elapses while the worker fetches a large job, because that can repeat without end', async () => {
    const { shop, queue, manualWorker, warnings } = await openShop()
    const { runs } = await manualWorker()

    const adding = queue.add('large'.repeat(10_000), { attemptTimeout: 5 })
    shop.cluster.advance(5)

    const { id } = await adding
    await settled()

    expect(warnings).toEqual([expect.stringMatching(`^job ${id} in '/jobs' was returned to the queue: its attemptTimeout`)])
    expect(runs.map(({ job }) => job.attempt)).toEqual([1])
  })
})

it('a job does not start if the transaction that frees its place cancels it', async () => {
  const { copycat, queue, manualWorker } = await openShop()
  await queue.configure({ orderedGroups: true })
  const { runs, started } = await manualWorker(2)
  const [, ship] = await queue.addBulk(['charge', 'ship'].map((data) => ({ data, group: 'order 7' })))
  await settled()

  await copycat.transaction((t) => {
    t.on(queue).complete(runs[0]!.job, 'declined')
    t.on(queue).cancel(ship!.id)
  })
  await settled()

  expect(started()).toEqual(['charge'])
  expect(await queue.get(ship!.id)).toMatchObject({ state: 'cancelled' })
})

it.each(['rateLimit', 'groupRateLimit'])('a %s with a shorter duration holds at once', async (setting) => {
  const { shop, queue, manualWorker } = await openShop()
  await queue.configure({ [setting]: { max: 2, duration: day } })
  const { runs } = await manualWorker(10)
  await queue.addBulk(Array.from({ length: 7 }, () => ({ data: 'job', group: 'a' })))
  await shop.pass(minute)
  expect(runs).toHaveLength(2)

  await queue.configure({ [setting]: { max: 2, duration: 1_000 } })
  await shop.pass(999)
  expect(runs).toHaveLength(4)

  await shop.pass(20)
  expect(runs).toHaveLength(6)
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

describe('health names a job that waits for one that hangs,', () => {
  it('because it has taken its key', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await manualWorker(10)
    for (const data of ['hangs', 'next']) await queue.add(data, { key: 'k', onDuplicate: 'replace' })

    await shop.pass(10 * minute)

    expect(problemsOf(shop)).toEqual([expect.stringContaining('an earlier job with the same key is still active')])
  })
})

it('retryAll refuses a filter with a missing value', async () => {
  const { queue } = await openShop()

  await expect(queue.retryAll({ name: undefined } as never)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
})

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
