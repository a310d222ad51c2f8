import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { type Job, UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'
import { startWorkflow, waitToGo } from '../workflow.ts'

const second = 1_000
const minute = 60_000
const day = 86_400_000

describe('retention', () => {
  it('keeps failed jobs for 30 days at revision 1, and needs no entries meanwhile', async () => {
    const { shop, queue } = await openShop(1)
    await queue.work(() => Promise.reject(new UnrecoverableError()))
    await queue.add('job')

    await shop.pass(30 * day - 1)
    expect(await queue.counts()).toMatchObject({ failed: 1 })
    expect(shop.cluster.runtime.nextDelayDue).toBe(Infinity)

    await shop.pass(second)
    expect(await queue.counts()).toMatchObject({ failed: 0 })
    expect(shop.cluster.runtime.nextDue).toBe(Infinity)
  })

  it.each([
    { completed: { count: 1 }, afterOneMinute: 1, afterTwoMinutes: 1 },
    { completed: { age: 1 }, afterOneMinute: 0, afterTwoMinutes: 0 },
    { completed: { age: 2 * minute }, afterOneMinute: 3, afterTwoMinutes: 0 },
  ])('$completed leaves completed jobs for at least a minute', async ({ completed, afterOneMinute, afterTwoMinutes }) => {
    const { shop, queue } = await openShop()
    await queue.configure({ retention: { completed } })
    await queue.work(() => {})
    await queue.addBulk([...'abc'].map((data) => ({ data })))

    await shop.pass(minute - 1)
    expect(await queue.counts()).toMatchObject({ completed: 3 })

    await shop.pass(second)
    expect(await queue.counts()).toMatchObject({ completed: afterOneMinute })

    await shop.pass(minute + second)
    expect(await queue.counts()).toMatchObject({ completed: afterTwoMinutes })
  })

  it('removes a cancelled parent after its descendants, and before later jobs', async () => {
    const fanOut = (data: string) => (job: Job<string>) => job.addChildren('add', [{ data }, { data }]).then(() => waitToGo(job))
    const other = (job: Job<string>) => (job.data === 'branch' ? fanOut('leaf')(job) : waitToGo(job))
    const { queue, id, job } = await startWorkflow(fanOut('branch'), {}, other)
    await queue.configure({ retention: { completed: { count: 3 } } })
    await job()
    await queue.cancel(id)

    const kept: string[] = []
    for (let round = 0; round < 4; round++) {
      await job()
      kept.push((await queue.list('cancelled')).jobs.map(({ data }) => data).join())
      await queue.cancel((await queue.add('later', { delay: day })).id)
    }

    expect(kept).toEqual(['root,branch,leaf', 'root,branch,later', 'root,later,later', 'later,later,later'])
  })

  it('keeps at most 10,000 completed jobs during that minute', { tags: 'heavy', timeout: 60_000 }, async () => {
    const { queue } = await openShop()
    await queue.configure({ retention: { completed: { count: 0 } } })
    await queue.work(() => {}, { concurrency: 100 })

    for (let n = 0; n < 11; n++) await queue.addBulk(Array.from({ length: 920 }, () => ({ data: 'job' })))
    await settled()

    expect(await queue.counts()).toMatchObject({ waiting: 0, completed: 10_000 })
  })
})
