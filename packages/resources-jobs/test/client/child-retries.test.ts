// @module-tag lengthy
import { describe, expect, it } from 'vitest'
import { type Job, UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'

type Reaction = (job: Job<string>) => unknown

const giveUp: Reaction = () => Promise.reject(new UnrecoverableError('a child has failed'))
const rollBack: Reaction = (job) => job.step('roll back', () => 'rolled back')

/** A root, a branch and a leaf that has failed. The branch has given up, and the root has reacted to that. */
async function openBrokenTree(react: Reaction = giveUp, revision?: number) {
  const { shop, queue } = await openShop(revision)
  const ids: Record<string, number> = {}
  const effects: string[] = []
  let isBroken = true

  const handle = async (job: Job<string>): Promise<unknown> => {
    ids[job.data] = job.id
    if (job.data === 'leaf') return isBroken ? giveUp(job) : effects.push('leaf')

    const name = job.data === 'root' ? 'branch' : 'leaf'
    await job.step('prepare', () => effects.push(job.data))
    await job.addChildren('add', [{ data: name, name }])
    const { completed } = await job.waitForChildren('wait')
    if (completed === 1) return 'done'
    return job.data === 'root' ? react(job) : giveUp(job)
  }
  const pass = async (millis: number = 1): Promise<void> => {
    for (const each of [millis, 1, 1]) await shop.pass(each)
  }

  await queue.work(handle, { concurrency: 3 })
  await queue.add('root', { name: 'root', backoff: { delay: 9_000 } })
  await pass()
  isBroken = false
  return { shop, queue, ids, effects, pass, root: async () => (await queue.get(ids['root']!))! }
}

const orders = [
  'leaf branch root',
  'leaf root branch',
  'branch leaf root',
  'branch root leaf',
  'root leaf branch',
  'root branch leaf',
]

describe('a parent that has failed because of a child', () => {
  describe.each([3, 4])('at revision %i', (revision) => {
    it.each(orders.flatMap((order) => [[order, true] as const, [order, false] as const]))(
      'completes after retries of %s (with pauses: %s)',
      async (order, pauses) => {
        const { shop, queue, effects, pass, root } = await openBrokenTree(giveUp, revision)
        if (revision === 3) shop.cluster.activate(4)

        for (const name of order.split(' ')) {
          await queue.retryAll({ name })
          if (pauses) await pass()
        }
        await pass()

        expect({ result: (await root()).result, effects }).toEqual({ result: 'done', effects: ['root', 'branch', 'leaf'] })
      },
    )
  })

  it('stays failed until it is retried itself', async () => {
    const { queue, ids, pass, root } = await openBrokenTree()

    for (const name of ['leaf', 'branch']) await queue.retry(ids[name]!)
    await pass()

    expect(await root()).toMatchObject({ state: 'failed', children: { completed: 1, failed: 0 } })
  })

  it('learns of a child that was mended before revision 4', async () => {
    const { shop, queue, ids, pass } = await openBrokenTree(giveUp, 3)
    await queue.retry(ids['leaf']!)
    await pass()
    shop.cluster.activate(4)

    await queue.retry(ids['branch']!)
    await pass()

    expect(await queue.get(ids['branch']!)).toMatchObject({ result: 'done' })
  })

  it.each<[string, Reaction, number]>([
    ['during its backoff', () => Promise.reject(new Error('once more')), 2],
    ['after a step has given up', (job) => job.step('check', () => giveUp(job)), 3],
  ])('learns of it %s', async (_, react, count) => {
    const { queue, pass, root } = await openBrokenTree(react)

    expect(await queue.retryAll()).toBe(count)
    await pass(20_000)

    expect((await root()).result).toBe('done')
  })

  it.each([
    ['learns of a retry during an attempt that fails', giveUp, 'done'],
    ['keeps the failure if that attempt acts on it', rollBack, 'rolled back'],
  ])('%s', async (_, react, result) => {
    const gate = Promise.withResolvers<void>()
    const { queue, ids, pass, root } = await openBrokenTree(async (job) => {
      await gate.promise
      const value = await react(job)
      await job.sleep('replay', 1)
      return value
    })

    for (const name of ['leaf', 'branch']) await queue.retry(ids[name]!)
    await pass()
    gate.resolve()
    await pass()
    await queue.retry(ids['root']!)
    await pass()

    expect((await root()).result).toBe(result)
  })
})

describe('a bulk retry skips the failed jobs below a parent that', () => {
  it('was interrupted, and has then failed in the middle of a rollback', async () => {
    const { shop, queue } = await openShop()
    let isInterrupted = false
    const handle = async (job: Job<string>): Promise<unknown> => {
      if (job.data === 'child') return giveUp(job)
      await job.addChildren('add', [{ data: 'child' }])
      await job.waitForChildren('wait')
      if (isInterrupted) return job.step('roll back', () => Promise.reject(new Error('halfway')))
      return new Promise((resolve) => job.signal.addEventListener('abort', resolve))
    }
    const worker = await queue.work(handle)
    const { id } = await queue.add('root', { backoff: { delay: 9_000 } })
    await shop.pass(1)

    isInterrupted = true
    await Promise.all([worker.close({ timeout: 100 }), shop.pass(60)])
    expect(await queue.get(id)).toMatchObject({ interruptions: 1 })
    await queue.work(handle)
    for (const millis of [1, 1]) await shop.pass(millis)

    expect({ state: (await queue.get(id))?.state, retried: await queue.retryAll() }).toEqual({ state: 'retrying', retried: 0 })
  })

  it.each<[string, Reaction]>([
    ['has failed in the middle of a rollback', (job) => job.step('roll back', () => Promise.reject(new Error('halfway')))],
    ['has completed', () => 'never mind'],
    ['has stored a step', async (job) => [await rollBack(job), await job.sleep('later', 900_000)]],
    ['waits for a message', (job) => job.waitForMessage('verdict', 'verdict')],
    ['is in the middle of a step', (job) => job.step('roll back', () => new Promise(() => undefined))],
  ])('%s', async (_, react) => {
    const { queue, ids, effects, pass } = await openBrokenTree(react)

    expect((await queue['~bulkChange']('retryAll', {}).preview()).count).toBe(0)
    expect(await queue.retryAll()).toBe(0)
    expect(await queue.retry(ids['leaf']!)).toBe(true)
    await pass()

    expect(effects).toContain('leaf')
  })

  it.each<[string, Reaction]>([
    ['has completed', rollBack],
    ['has failed after a rollback', async (job) => [await rollBack(job), await giveUp(job)]],
  ])('%s, and was removed', async (_, react) => {
    const { queue, ids, pass } = await openBrokenTree(react)

    for (const name of ['root', 'branch']) {
      expect(await queue.remove(ids[name]!)).toBe(true)
      await pass()
      expect(await queue.retryAll()).toBe(0)
    }
  })

  it.each(['completed', 'cancelled'])('was %s before revision 4', async (state) => {
    const { shop, queue, ids, pass } = await openBrokenTree(state === 'completed' ? rollBack : (job) => job.snooze(900_000), 3)
    await queue.cancel(ids['root']!)
    await pass()

    shop.cluster.activate(4)

    expect(await queue.retryAll()).toBe(0)
  })
})

it('a bulk retry runs a child that its parent has never waited for', async () => {
  const { shop, queue } = await openShop()
  await queue.work((job) => (job.data === 'parent' ? job.addChildren('add', [{ data: 'child' }]) : giveUp(job)))
  const { id } = await queue.add('parent')
  await shop.pass(1)
  await queue.remove(id)

  expect(await queue.retryAll()).toBe(1)
})

it('canceling a job cancels its failed descendants', async () => {
  const { queue, ids, pass } = await openBrokenTree((job) => job.snooze(900_000))

  await queue.cancel(ids['root']!)
  await pass()

  expect(await queue.counts()).toMatchObject({ failed: 0, cancelled: 3 })
})
