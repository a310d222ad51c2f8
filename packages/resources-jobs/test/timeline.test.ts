import { describe, expect, it } from 'vitest'
import { UnrecoverableError } from '../src/index.ts'
import { type TimelineEntry, timelineOf } from '../src/internal.ts'
import { day, startWorkflow, waitToGo, type Workflow } from './workflow.ts'

describe('an unread message', () => {
  it('has the time at which it was sent, until its job has finished', async () => {
    const { shop, queue, id, job } = await startWorkflow(waitToGo)
    const { since } = await job()
    for (const name of ['first', 'second']) {
      await shop.pass(day)
      await queue.send(id, name)
    }

    expect((await job()).messages?.map(({ sentAt }) => Math.round((sentAt! - since) / day))).toEqual([1, 2])

    await queue.send(id, 'go')
    expect((await job()).messages).toEqual([{ name: 'first' }, { name: 'second' }])
  })
})

describe('a failed step that is not stored', () => {
  const backoff = { delay: day, factor: 1 }

  /** Lets a day pass for each attempt, and returns the timeline. */
  async function timelineAfter(days: number, { shop, job }: Workflow): Promise<TimelineEntry[]> {
    for (let left = days; left > 0; left--) {
      await job()
      await shop.pass(day)
    }
    return timelineOf(await job())
  }

  it('has the time and number of the attempts since the step before it', async () => {
    let tries = 0
    const workflow = await startWorkflow(
      async (job) => {
        await job.step('reserve', () => (++tries < 3 ? Promise.reject(new Error('busy')) : undefined))
        await job.step('charge', () => Promise.reject(++tries < 6 ? new Error('down') : new UnrecoverableError('declined')))
      },
      { backoff },
    )

    const [reserve, charge] = await timelineAfter(6, workflow)

    expect(charge).toMatchObject({
      name: 'charge',
      outcome: 'failed',
      startedAt: reserve!.endedAt,
      attempts: 3,
      isPartial: false,
    })
    expect(charge!.endedAt).toBe((await workflow.job()).since)
  })

  it('leaves out the attempts before a retry', async () => {
    const workflow = await startWorkflow((job) => job.step('charge', () => Promise.reject(new UnrecoverableError('declined'))))
    await timelineAfter(1, workflow)
    await workflow.queue.retry(workflow.id)

    expect(await timelineAfter(1, workflow)).toMatchObject([{ attempts: 1 }])
  })

  it('says that it may have had more attempts than the job remembers', async () => {
    const workflow = await startWorkflow((job) => job.step('charge', () => Promise.reject(new Error('down'))), {
      backoff,
      attempts: 12,
    })

    expect(await timelineAfter(12, workflow)).toMatchObject([{ attempts: 10, isPartial: true }])
  })
})
