import { settled } from '@copycat/resource-manager/test/worlds'
import { expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const hour = 3_600_000

it('promote ends a backoff, and the job stays first in its ordered group', async () => {
  const { queue, manualWorker } = await openShop()
  await queue.configure({ orderedGroups: true })
  const [first, second] = await queue.addBulk(['1', '2'].map((data) => ({ data, group: 'g', backoff: { delay: hour } })))
  const worker = await manualWorker(5)
  await worker.runs[0]!.fail()

  expect(await queue.promote(second!.id)).toBe(false)
  expect(await queue.promote(first!.id)).toBe(true)
  await settled()
  await worker.runs[1]!.succeed()

  expect(worker.runs.map(({ job }) => `${job.data}/${job.attempt}`)).toEqual(['1/1', '1/2', '2/1'])
  expect(await queue.promote(first!.id)).toBe(false)
})

it('promote ends one sleep for good, and not the next one', async () => {
  const { shop, queue } = await openShop()
  const passed: string[] = []
  await queue.work(async (job) => {
    await job.sleep('first', 24 * hour)
    passed.push(`first in attempt ${job.attempt}`)
    if (job.attempt === 1) throw new Error('again')

    await job.sleep('second', 24 * hour)
    passed.push('second')
  })
  const { id } = await queue.add('a')
  await settled()

  await queue.promote(id)
  await shop.pass(0)
  await shop.pass(hour)
  expect(passed).toEqual(['first in attempt 1', 'first in attempt 2'])
  expect(await queue.get(id)).toMatchObject({ state: 'delayed', steps: [{ name: 'first' }, { name: 'second' }] })

  await queue.promote(id)
  await settled()
  expect(passed.at(-1)).toBe('second')
})

it('promoteAll promotes the delayed and retrying jobs that match', async () => {
  const { queue, manualWorker } = await openShop()
  const worker = await manualWorker()
  await queue.add('retrying', { group: 'a', backoff: { delay: hour } })
  await settled()
  await worker.runs[0]!.fail()
  await queue.addBulk(Array.from({ length: 900 }, (_, n) => ({ data: 'delayed', group: n % 3 === 0 ? 'b' : 'a', delay: hour })))

  expect(await queue.promoteAll({ group: 'a' })).toBe(601)
  expect(await queue.counts()).toMatchObject({ delayed: 300, retrying: 0, active: 1, waiting: 600 })
})
