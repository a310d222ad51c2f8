// @module-tag lengthy
import { ProtocolError, QuotaError } from '@copycat/protocol'
import { ConfigurationError, type CopycatError } from '@copycat/utils'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop, type Party, type Shop } from '../shop.ts'

const mebibyte = 2 ** 20
const large = 'x'.repeat(mebibyte)

const stateBytes = ({ cluster }: Shop): number => [...cluster.runtime.snapshot()].reduce((sum, { length }) => sum + length, 0)

/** A queue whose only job has started. */
async function withRunningJob() {
  const opened = await openShop()
  const { runs } = await opened.manualWorker()
  const { id } = await opened.queue.add('job')
  await settled()
  return { ...opened, id, run: runs[0]! }
}

async function completeJobs({ queue }: Party, count: number, result: string): Promise<number[]> {
  const added = await queue.addBulk(Array.from({ length: count }, () => ({ data: 'job' })))
  const worker = await queue.work(() => result)
  await settled()
  await worker.close()
  return added.map(({ id }) => id)
}

describe('a large result', () => {
  it('reaches callers that ask before and after the job completes, and is then stored once', async () => {
    const { shop, queue, id, run } = await withRunningJob()
    const early = queue.result(id)
    await settled()

    await run.succeed(large)

    expect([await early, await queue.result(id), (await queue.get(id))?.result].map((one) => one === large)).toEqual([
      true,
      true,
      true,
    ])
    await settled()
    expect(stateBytes(shop)).toBeLessThan(1.1 * mebibyte)
  })

  it('can be set by a transaction', async () => {
    const { copycat, queue, id, run } = await withRunningJob()

    await copycat.transaction((t) => t.on(queue).complete(run.job, large))

    expect(await queue.result(id)).toHaveLength(mebibyte)
  })

  it('waits for room under the quota', async () => {
    const { shop, client, queue, id, run } = await withRunningJob()
    client.failNext(new QuotaError('the reserve is used up'))

    await run.succeed(large)
    await shop.pass(1_000)

    expect(await queue.result(id)).toHaveLength(mebibyte)
  })

  it('is kept for a caller that has missed its event, although the job is removed', async () => {
    const { shop, queue, id, run } = await withRunningJob()
    const caller = await shop.party()
    const result = caller.queue.result(id)
    await settled()

    caller.client.miss(true)
    await run.succeed(large)
    await queue.remove(id)
    await shop.pass(1_000)
    caller.client.miss(false)

    expect(await result).toHaveLength(mebibyte)
    await settled()
    expect(stateBytes(shop)).toBeLessThan(mebibyte)
  })

  it.each(['ends its session', 'never fetches it'])('is let go if its caller %s', async (how) => {
    const { shop, queue, id, run } = await withRunningJob()
    const caller = await shop.party()
    caller.queue.result(id).catch(() => {})
    await settled()
    caller.client.miss(true)
    await run.succeed(large)
    await queue.remove(id)
    expect(stateBytes(shop)).toBeGreaterThan(mebibyte)

    if (how === 'ends its session') caller.client.end('expired')
    else await shop.pass(300_000)

    expect(stateBytes(shop)).toBeLessThan(mebibyte)
  })
})

describe('the results of completed jobs', () => {
  it(
    'take at most 64 KiB for each job that the queue may keep, and the oldest go first after their minute',
    { tags: 'heavy' },
    async () => {
      const opened = await openShop()
      const kept = () => Array.fromAsync(opened.queue.jobs('completed'), ({ id }) => id)
      const ids = await completeJobs(opened, 10, large.repeat(7))

      opened.shop.cluster.advance(59_000)
      expect(await kept()).toEqual(ids)

      opened.shop.cluster.advance(2_000)
      expect(await kept()).toEqual(ids.slice(2))
    },
  )

  it.each([
    { count: 1_000, kept: 1 },
    { count: 2_000, kept: 4 },
  ])('make room in a queue that goes over quota, unless the count is raised: $count', async ({ count, kept }) => {
    const opened = await openShop()
    const { shop, queue } = opened
    await queue.configure({ retention: { completed: { count } } })
    await completeJobs(opened, 4, large.slice(100))

    shop.cluster.isOverQuota = true
    await shop.pass(2_000)

    expect(await queue.counts()).toMatchObject({ completed: kept })
  })
})

describe('a report that is refused', () => {
  const tooLarge = (): Error => new ConfigurationError('maxEntrySize', 1_024, 'must be larger')

  it.each([tooLarge(), new ProtocolError('a command is larger than maxEntrySize')])(
    'completes its job without the result, and the worker goes on: %s',
    async (refusal) => {
      const { client, queue, id, run } = await withRunningJob()
      client.failNext(refusal as CopycatError)

      await run.succeed(large)

      await expect(queue.result(id)).rejects.toMatchObject({ code: 'COPYCAT_JOB_NOT_FOUND' })
      expect(await queue.counts()).toMatchObject({ completed: 1, workers: 1 })
    },
  )

  it("fails its attempt with only the error's name, and the worker goes on", async () => {
    const { client, queue, id, run } = await withRunningJob()
    client.failNext(tooLarge() as CopycatError)

    await run.fail(new RangeError('x'.repeat(2_000)))

    expect(await queue.get(id)).toMatchObject({ state: 'retrying', error: { name: 'RangeError', message: '' } })
    expect(await queue.counts()).toMatchObject({ workers: 1 })
  })
})
