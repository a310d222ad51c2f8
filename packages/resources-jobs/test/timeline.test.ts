import { describe, expect, it } from 'vitest'
import { type Job, UnrecoverableError } from '../src/index.ts'
import { childCountsOf, glanceAt, type TimelineEntry, timelineOf } from '../src/internal.ts'
import { day, startWorkflow, waitToGo, type Workflow } from './workflow.ts'

describe('an unread message', () => {
  it('has the time at which it was sent, also after its job has finished', async () => {
    const { shop, queue, id, job } = await startWorkflow(waitToGo)
    const { since } = await job()
    for (const name of ['first', 'second']) {
      await shop.pass(day)
      await queue.send(id, name)
    }

    const { messages } = await job()
    expect(messages?.map(({ sentAt }) => Math.round((sentAt! - since) / day))).toEqual([1, 2])

    await queue.send(id, 'go')
    expect(await job()).toMatchObject({ state: 'completed', messages })
  })
})

describe('the wait in which a job was cancelled', () => {
  const waitForChild = (job: Job<string>) => job.addChildren('add', [{ data: 'child' }]).then(() => job.waitForChildren('go'))

  it.each([
    ['wait for a message', waitToGo],
    ['wait for children', waitForChild],
  ])('ends its timeline, if it is a %s', async (kind, handler) => {
    const { shop, queue, id, job } = await startWorkflow(handler)
    const { waitsFor } = await job()
    await shop.pass(day)

    await queue.cancel(id)

    const cancelled = await job()
    const times = { startedAt: waitsFor!.since, endedAt: cancelled.since }
    expect(timelineOf(cancelled).at(-1)).toMatchObject({ name: 'go', kind, outcome: 'cut short', text: '', ...times })
  })
})

describe('a failed step that is stored', () => {
  it('is not repeated among the latest steps if it lies before them', async () => {
    const { queue, id, job } = await startWorkflow(async ({ step }) => {
      try {
        await step('charge', () => Promise.reject(new Error('declined')))
      } finally {
        for (const name of ['a', 'b', 'c']) await step(name, () => undefined)
      }
    })
    expect(await job()).toMatchObject({ state: 'failed', failedStep: 'charge' })

    const namesAmong = async (limit: number): Promise<string[]> => {
      const glance = (await glanceAt(queue, id, limit))!
      return timelineOf(glance.job, glance).map(({ name }) => name)
    }
    expect([await namesAmong(3), await namesAmong(4)]).toEqual([[...'abc'], ['charge', ...'abc']])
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

describe('what 0.13.0 has stored', () => {
  it('shows a sleep that is under way, although its step has no kind', async () => {
    const { job } = await startWorkflow((job) => job.sleep('nap', 7 * day))
    const now = await job()
    const old = { ...now, steps: [{ name: 'nap', value: now.steps[0]!.value, outcome: 'completed' as const }] }
    const waitsFor = { step: 'ask', kind: 'message' as const, names: ['go'], since: now.since }

    expect(timelineOf(old)).toMatchObject([{ kind: 'sleep', outcome: 'sleeping', dueAt: now.dueAt, text: '' }])
    expect(timelineOf({ ...old, waitsFor })).toMatchObject([{ kind: 'step', outcome: 'completed' }, { outcome: 'waiting' }])
  })

  it('still counts the failed children of a parent that it has cancelled', async () => {
    const { job } = await startWorkflow((job) => job.step('add', () => 1))
    const children = { total: 2, completed: 0, failed: 1, cancelled: 0, duplicate: 0, unfinished: 1 }
    const parent = { ...(await job()), state: 'cancelled' as const, children }

    expect(childCountsOf(parent)).toMatchObject({ failed: 0, cancelled: 2, unfinished: 0 })
    expect(childCountsOf({ ...parent, steps: [] })).toMatchObject({ failed: 1, cancelled: 1, unfinished: 0 })
  })
})
