import { settled } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { openShop, problemsOf } from './shop.ts'

/** A queue with five failed jobs, whose worker fails every job. */
async function openWithFailures() {
  const { shop, queue } = await openShop()
  await queue.work(() => Promise.reject(new Error('a typo')))
  for (const data of 'abcde') await queue.add(data, { attempts: 1 })
  await settled()

  return { shop, queue }
}

it.each([
  [false, 'abcde'],
  [true, 'edcba'],
])('an iteration that retries failed jobs ends although they fail again (reverse: %s)', async (reverse, expected) => {
  const { queue } = await openWithFailures()
  let seen = ''

  for await (const job of queue.jobs('failed', { limit: 2, reverse })) {
    seen += job.data
    if (seen.length > 20) break

    await queue.retry(job.id)
    await settled()
  }

  expect(seen).toBe(expected)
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
