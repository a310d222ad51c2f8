import { QuotaError, TooLargeError, UnknownOperationError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const largeResult = 'x'.repeat(64 * 1024 + 1)

/** A queue whose only job has started. */
async function withRunningJob() {
  const opened = await openShop()
  const { runs } = await opened.manualWorker()
  const { id } = await opened.queue.add('job')
  await settled()
  return { ...opened, id, run: runs[0]! }
}

describe('Full disks and memory', () => {
  it.each([
    ['a quota refuses its result', 'x'.repeat(257), new QuotaError('the disks are full')],
    ['its result is too large for an entry', largeResult, new TooLargeError('the command is too large')],
    ['its result is large, and the cluster is at revision 1', largeResult, new UnknownOperationError('needs revision 2')],
  ])('a job is done without its result if %s', async (_, result, refusal) => {
    const reason = refusal.message
    const { client, queue, warnings, id, run } = await withRunningJob()

    client.failNext(refusal)
    await run.succeed(result)

    expect(await queue.get(id)).toMatchObject({ state: 'completed', result: undefined })
    await expect(queue.result(id)).rejects.toThrow(reason)
    expect(warnings).toEqual([expect.stringMatching(`its result was lost.*${reason}`)])
  })

  it('the text of an error is cut at 4 KiB', async () => {
    const { queue, id, run } = await withRunningJob()

    await run.fail('€'.repeat(2_000))

    const job = await queue.get(id)
    expect(job!.error?.message).toMatch(/^€{1000,1365}…$/)
  })
})

it('a queue that is over quota keeps steps, but no stacks or results, and no completed job beyond its retention', async () => {
  const { shop, queue, manualWorker } = await openShop()
  await queue.configure({ retention: { completed: { count: 1 } } })

  const added = await queue.addBulk([...'abc'].map((data) => ({ data })))
  const { runs } = await manualWorker(3)
  const awaited = queue.result(added[2]!.id)

  shop.cluster.isOverQuota = true
  expect(await runs[0]!.job.step('charge', () => 7)).toBe(7)

  await runs[0]!.fail(new RangeError('a long story'))
  for (const n of [1, 2]) await runs[n]!.succeed('result')

  const [failed, dropped, kept] = await Promise.all(added.map(({ id }) => queue.get(id)))
  expect(failed!.steps).toMatchObject([{ name: 'charge', value: 7 }])
  expect(failed!.error).toEqual({ name: 'RangeError', message: '' })
  expect(dropped).toBeUndefined()
  expect(await awaited).toBe('result')
  expect(kept).toMatchObject({ state: 'completed', result: undefined, error: { name: 'QuotaError' } })
})
