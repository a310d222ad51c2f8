import { settled } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { UnrecoverableError } from '../../src/index.ts'
import { openShop, problemsOf } from '../shop.ts'

const day = 86_400_000

/** A queue with five failed jobs, whose worker fails every job. */
async function openWithFailures(revision?: number) {
  const { shop, queue } = await openShop(revision)
  await queue.work(() => Promise.reject(new Error('a typo')))
  for (const data of 'abcde') await queue.add(data, { attempts: 1 })
  await settled()

  return { shop, queue }
}

it.each([false, true])('an iteration that retries failed jobs ends although they fail again (reverse: %s)', async (reverse) => {
  const { queue } = await openWithFailures()
  const more = Array.from({ length: 150 }, (_, n) => String(n))
  await queue.addBulk(more.map((data) => ({ data, attempts: 1 })))
  await expect.poll(() => queue.counts()).toMatchObject({ failed: 155 })
  const seen = []

  for await (const job of queue.jobs('failed', { reverse, limit: 200 })) {
    seen.push(job.data)
    await queue.retry(job.id)
    await settled()
  }

  expect(reverse ? seen.reverse() : seen).toEqual([...'abcde', ...more])
})

it('a queue that is over quota reports its failed jobs until they are removed', async () => {
  const { shop, queue } = await openWithFailures()
  expect(problemsOf(shop)).toEqual([])

  shop.cluster.isOverQuota = true
  expect(problemsOf(shop)).toEqual([expect.stringMatching(/keeps 5 failed jobs.*copycat jobs clean/)])

  await queue.clean({ state: 'failed' })
  expect(problemsOf(shop)).toEqual([])
})

it('a paused queue does not claim that its failing jobs are being retried', async () => {
  const { shop, queue } = await openShop()
  await queue.work(() => Promise.reject(new Error('a typo')))
  await queue.add('a', { backoff: { delay: 100 } })
  for (let attempt = 0; attempt < 4; attempt++) {
    await settled()
    shop.cluster.advance(1_000)
  }
  expect(problemsOf(shop)).toEqual([expect.stringContaining('1 job keeps failing and is being retried')])

  await queue.pause()

  expect(problemsOf(shop)).toEqual([expect.stringContaining('will be retried once the paused queue is resumed')])
})

it.each([
  { from: 2, age: undefined, kept: 5 },
  { from: 1, age: undefined, kept: 5 },
  { from: 2, age: 30 * day, kept: 0 },
  { from: 1, age: 40 * day, kept: 0 },
])('failed jobs stay unless a retention is set: $age ms at revision $from', async ({ from, age, kept }) => {
  const { shop, queue } = await openWithFailures(from)
  if (age !== undefined) await queue.configure({ retention: { failed: { age } } })

  shop.cluster.activate(2)
  expect((await queue.settings()).retention.failed.age).toBe(age ?? Infinity)
  await shop.pass(400 * day)

  expect(await queue.counts()).toMatchObject({ failed: kept })
})

it.each([
  { from: 1, age: Infinity },
  { from: 2, age: 30 * day },
])('a switch from revision $from to 3 converts a retention of 30 days only if it is the old default', async ({ from, age }) => {
  const { shop, queue } = await openWithFailures(from)
  await queue.configure({ retention: { failed: { age: 30 * day } } })
  const currentAge = async () => (await queue.settings()).retention.failed.age

  shop.cluster.activate(3)
  const beforeUpgrade = await currentAge()
  await queue.add('a command')

  expect({ beforeUpgrade, afterUpgrade: await currentAge() }).toEqual({ beforeUpgrade: age, afterUpgrade: age })
})

it.each(['handler', 'step'])('an UnrecoverableError of a %s is final and kept, although two disposals fail', async (place) => {
  const { queue } = await openShop()
  const failing = (message: string): Disposable => ({
    [Symbol.dispose]() {
      throw new Error(message)
    },
  })
  const charge = (): void => {
    using resources = new DisposableStack()
    resources.use(failing('the close failed'))
    using transaction = new DisposableStack()
    transaction.use(failing('the rollback failed'))
    throw new UnrecoverableError('the card was stolen')
  }
  await queue.work((job) => (place === 'step' ? job.step('charge', charge) : charge()))

  const { id } = await queue.add('order')
  await settled()

  expect(await queue.get(id)).toMatchObject({
    state: 'failed',
    error: {
      message: expect.stringMatching(/stolen.*rollback.*close/) as string,
      cause: { message: 'the close failed' },
      suppressed: { suppressed: { name: 'UnrecoverableError' }, cause: { message: 'the rollback failed' } },
    },
  })
})
