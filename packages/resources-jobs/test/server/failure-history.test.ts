import { settled } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'

it('a job remembers its last ten failed attempts, until it is removed', async () => {
  const { shop, client, queue, manualWorker } = await openShop()
  const worker = await manualWorker()
  const { id } = await queue.add('a', { backoff: { delay: 0 } })
  const start = shop.cluster.timeOfDay
  for (let attempt = 1; attempt <= 12; attempt++) {
    await shop.pass(30)
    await worker.runs.at(-1)!.fail(Object.assign(new TypeError(`marker ${attempt}\nsecond line`), { code: 'E' }))
  }
  await worker.runs.at(-1)!.succeed()

  const { failures } = (await queue.get(id))!
  expect(failures.map(({ attempt }) => attempt)).toEqual([3, 4, 5, 6, 7, 8, 9, 10, 11, 12])
  expect(failures[0]).toEqual({
    attempt: 3,
    startedAt: start + 60,
    duration: 30,
    session: client.sessionId,
    error: 'TypeError [E]: marker 3',
  })
  expect((await queue.list('completed')).jobs[0]!.failures).toEqual(failures)

  await queue.remove(id)
  expect([...shop.cluster.runtime.snapshot()].some((chunk) => Buffer.from(chunk).includes('marker'))).toBe(false)
})

it('the history has brief errors, and does not grow over quota', async () => {
  const { shop, queue, manualWorker } = await openShop()
  const worker = await manualWorker()
  const { id } = await queue.add('a', { backoff: { delay: 0 } })
  await settled()
  await worker.runs[0]!.fail(new Error('😀'.repeat(500)))
  expect((await queue.get(id))!.failures[0]!.error).toHaveLength(200)

  shop.cluster.isOverQuota = true
  await worker.runs[1]!.fail()
  expect((await queue.get(id))!.failures).toMatchObject([{ attempt: 2, error: 'Error' }])
})

it.each([
  { error: new Error('no'), attempts: 15, line: 'failed (attempt 1 of 15)' },
  { error: new Error('no'), attempts: 1, line: 'failed for good' },
  { error: new UnrecoverableError('no'), attempts: 15, line: 'failed for good' },
])('the log says "$line" after an $error.name with $attempts attempts', async ({ error, attempts, line }) => {
  const { queue, warnings } = await openShop()
  await queue.work(() => Promise.reject(error))
  await queue.add('a', { attempts })
  await settled()

  expect(warnings).toEqual([expect.stringContaining(line)])
})

it('a failed attempt keeps the causes of its error, by which a search finds the job', async () => {
  const { queue, manualWorker } = await openShop()
  const worker = await manualWorker()
  const { id } = await queue.add('a', { backoff: { delay: 0 } })
  await settled()
  const cause = Object.assign(new Error('connect to 10.0.0.7'), { code: 'ECONNREFUSED' })
  await worker.runs[0]!.fail(new TypeError('fetch failed', { cause }))
  await worker.runs[1]!.fail(new Error('語'.repeat(500), { cause: new Error('root') }))
  await worker.runs[2]!.succeed()

  const { jobs } = await queue.list('completed', { search: 'econnrefused' })
  expect(jobs).toMatchObject([{ id }])
  expect(jobs[0]!.failures.map(({ error }) => error)).toEqual([
    'TypeError: fetch failed; caused by Error [ECONNREFUSED]: connect to 10.0.0.7',
    expect.stringMatching(/^Error: 語+; caused by Error: root$/),
  ])
})
