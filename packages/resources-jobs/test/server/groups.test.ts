// @module-tag lengthy
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop, problemsOf } from '../shop.ts'

const hour = 3_600_000

/** Jobs whose data begins with their group. */
function jobsOf(...data: string[]) {
  return data.map((each) => ({ data: each, group: each[0]! }))
}

describe('a paused group', () => {
  it('accepts jobs, holds up no other group, needs no timer, and goes on in order', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.addBulk(jobsOf('a1', 'a2', 'b1'))
    await queue.pause({ group: 'a' })
    await queue.addBulk(jobsOf('a3', 'b2'))
    const worker = await manualWorker(10)

    await shop.pass(hour)
    await queue.resume()
    expect(worker.started()).toEqual(['b1', 'b2'])
    expect(shop.cluster.runtime.nextDue).toBe(Infinity)

    await queue.resume({ group: 'a' })
    await settled()
    expect(worker.started()).toEqual(['b1', 'b2', 'a1', 'a2', 'a3'])
  })

  it('is resumed in slices if it is large, while other groups go on', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.pause({ group: 'a' })
    await queue.addBulk(jobsOf(...Array.from({ length: 900 }, (_, n) => `a${n}`)))
    const worker = await manualWorker(1_000)

    await queue.resume({ group: 'a' })
    await queue.add('b', { group: 'b' })
    await settled()
    expect(worker.started()).toContain('b')
    expect(worker.started().length).toBeLessThan(900)

    for (let slice = 0; slice < 5; slice++) await shop.pass(1)
    expect(worker.started().filter((data) => data !== 'b')).toEqual(Array.from({ length: 900 }, (_, n) => `a${n}`))
  })

  it('is no problem for health(), and hides none', async () => {
    const { shop, queue } = await openShop()
    await queue.pause({ group: 'a' })
    await queue.addBulk(jobsOf('a1'))
    await shop.pass(hour)
    expect(problemsOf(shop)).toEqual([])

    await queue.addBulk(jobsOf('b1'))
    await shop.pass(hour)
    expect(problemsOf(shop)).toEqual([expect.stringContaining('the queue has no worker')])
  })

  it('is never taken for the whole queue', async () => {
    const { queue } = await openShop()

    await expect(queue.pause({ group: undefined as unknown as string })).rejects.toThrow('must have a value')
    expect(await queue.counts()).toMatchObject({ isPaused: false })
  })

  it('can be paused and resumed over quota, unless that would add a group', async () => {
    const { shop, queue } = await openShop()
    await queue.addBulk(jobsOf('a1'))
    await queue.pause({ group: 'b' })
    shop.cluster.isOverQuota = true

    await queue.pause({ group: 'a' })
    await queue.resume({ group: 'b' })
    await expect(queue.pause({ group: 'c' })).rejects.toMatchObject({ code: 'COPYCAT_QUOTA' })
    expect((await queue.groups()).groups).toMatchObject([{ name: 'a', isPaused: true }])
  })
})

describe("a group's own settings", () => {
  it('override the concurrency in both directions, until they are null', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.configure({ groupConcurrency: 2 })
    await queue.configureGroup('a', { concurrency: 1 })
    await queue.configureGroup('b', { concurrency: Infinity })
    await queue.addBulk(jobsOf('a1', 'a2', 'a3', 'b1', 'b2', 'b3', 'c1', 'c2', 'c3'))
    const worker = await manualWorker(10)
    expect(worker.started()).toEqual(['a1', 'b1', 'b2', 'b3', 'c1', 'c2'])

    await queue.configureGroup('a', { concurrency: null })
    await settled()
    expect(worker.started().slice(6)).toEqual(['a2'])
  })

  it('keep an ordered group in order', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.configure({ orderedGroups: true })
    await queue.configureGroup('a', { concurrency: 5 })
    await queue.addBulk(jobsOf('a1', 'a2'))

    expect((await manualWorker(10)).started()).toEqual(['a1'])
  })

  it("have a window that may be longer than the queue's, and a shorter one applies after its own length", async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.configure({ groupRateLimit: { max: 1, duration: 1_000 } })
    await queue.configureGroup('a', { rateLimit: { max: 2, duration: hour } })
    await queue.addBulk(jobsOf('a1', 'a2', 'a3', 'a4', 'a5', 'a6', 'b1', 'b2'))
    const worker = await manualWorker(10)

    await shop.pass(2_000)
    expect(worker.started()).toEqual(['a1', 'a2', 'b1', 'b2'])
    await shop.pass(1.02 * hour)
    expect(worker.started().slice(4)).toEqual(['a3', 'a4'])

    await queue.configureGroup('a', { rateLimit: { max: 1, duration: 100 } })
    await shop.pass(110)
    await shop.pass(110)
    expect(worker.started().slice(6)).toEqual(['a5', 'a6'])
  })
})

describe('the groups of a queue', () => {
  it('are counted and listed, also if their jobs are from before the switch', async () => {
    const { shop, queue } = await openShop(1)
    await queue.addBulk(jobsOf('a1', 'b1', 'a2', 'a3'))
    await queue.add('a4', { group: 'a', delay: hour })
    const listed = async (options: object) =>
      (await queue.list('waiting', { group: 'a', ...options })).jobs.map((job) => job.data)
    expect(await listed({})).toEqual(['a1', 'a2', 'a3'])

    shop.cluster.activate(2)
    await shop.pass(500)
    await queue.pause({ group: 'a' })

    expect(await queue.counts({ group: 'a' })).toMatchObject({ waiting: 3, delayed: 1, oldestWaitingAge: 500, isPaused: true })
    expect(await queue.counts({ group: 'none' })).toMatchObject({ waiting: 0, isPaused: false })
    expect(await listed({ reverse: true })).toEqual(['a3', 'a2', 'a1'])
    expect(await listed({ after: (await queue.list('waiting', { group: 'a', limit: 2 })).next })).toEqual(['a3'])
  })

  it('come in pages, and are forgotten without jobs, pause and settings', async () => {
    const { shop, queue } = await openShop()
    await queue.configure({ retention: { completed: { count: 0 } } })
    await queue.add('c1', { group: 'c', delay: hour })
    await shop.pass(700)
    await queue.addBulk(jobsOf('a1', 'c2'))
    await queue.pause({ group: 'b' })
    await queue.configureGroup('d', { rateLimit: { max: 3, duration: 10 } })

    const first = await queue.groups({ limit: 2 })
    expect(first).toMatchObject({
      groups: [
        { name: 'a', waiting: 1, concurrency: null },
        { name: 'b', isPaused: true },
      ],
      next: 'b',
    })
    expect(await queue.groups({ after: first.next })).toMatchObject({
      groups: [
        { name: 'c', waiting: 1, delayed: 1, oldestAge: 700, oldestWaitingAge: 0 },
        { name: 'd', rateLimit: { max: 3 } },
      ],
      next: undefined,
    })

    for (const state of ['waiting', 'delayed'] as const) await queue.clean({ state })
    await queue.resume({ group: 'b' })
    await queue.configureGroup('d', { rateLimit: null })
    expect(await queue.groups()).toEqual({ groups: [], next: undefined })
  })
})
