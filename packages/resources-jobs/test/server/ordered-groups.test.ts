import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { openShop } from '../shop.ts'

const day = 86_400_000

describe('orderedGroups', () => {
  // A known fault of 0.6.0. The order decides replicated state, so only a new revision may correct it.
  it('once switched off, lets a later retry overtake a job that was requeued while it was on', async () => {
    const { queue, manualWorker } = await openShop()
    const options = { group: 'customer', attempts: 2, backoff: { delay: 0 } }
    await queue.add('first', options)
    await queue.add('second', options)
    const { runs, started } = await manualWorker(2)
    await queue.pause()

    await queue.configure({ orderedGroups: true })
    await runs[0]!.fail()
    await queue.configure({ orderedGroups: false })
    await runs[1]!.fail()
    await queue.resume()
    await settled()

    expect(started()).toEqual(['first', 'second', 'second', 'first'])
  })

  it('let a job keep its group during its backoff and snoozes, and then choose a due one by priority', async () => {
    const { shop, queue, manualWorker } = await openShop()
    await queue.configure({ orderedGroups: true, groupConcurrency: 5 })
    const { runs, started } = await manualWorker(5)
    await queue.addBulk([
      { data: 'a', group: 'g' },
      { data: 'b', group: 'g' },
      { data: 'x', group: 'other' },
    ])
    await queue.addBulk([
      { data: 'c', group: 'g', priority: -1 },
      { data: 'd', group: 'g', priority: -2, delay: day },
    ])

    // Job a fails, snoozes after its backoff, and then succeeds. Only then does its group go on.
    await runs[0]!.fail()
    await shop.pass(1_000)
    expect(() => runs.at(-1)!.job.snooze(5_000)).toThrow()

    await runs.at(-1)!.fail()
    await shop.pass(5_000)
    await runs.at(-1)!.succeed()
    await runs.at(-1)!.succeed()
    expect(started()).toEqual(['a', 'x', 'a', 'a', 'c', 'b'])
  })

  it('free the group when the job is cancelled during its backoff', async () => {
    const { queue, manualWorker } = await openShop()
    await queue.configure({ orderedGroups: true })
    const { runs, started } = await manualWorker(5)
    const [first] = await queue.addBulk([...'ab'].map((data) => ({ data, group: 'g' })))
    await settled()

    await runs[0]!.fail()
    await queue.cancel(first!.id)

    expect(started()).toEqual(['a', 'b'])
  })
})
