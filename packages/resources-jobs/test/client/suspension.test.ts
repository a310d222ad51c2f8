import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import type { Job, JobHandler, JobStop } from '../../src/index.ts'
import { openShop } from '../shop.ts'
import { day, startWorkflow } from '../workflow.ts'

const ignore = () => undefined

const waits: [string, (job: Job<string>) => Promise<unknown>][] = [
  ['a sleep', (job) => job.sleep('wait', day)],
  ['a wait for a message', (job) => job.waitForMessage('wait', 'go', { timeout: day })],
  [
    'a wait for children',
    async (job) => {
      await job.addChildren('add', [{ data: 'child', delay: day }])
      return job.waitForChildren('wait')
    },
  ],
]

/** Resolves through so many async functions. */
async function nested<T>(depth: number, run: () => Promise<T>): Promise<T> {
  return depth === 0 ? run() : nested(depth - 1, run)
}

describe.each(waits)('%s', (_, wait) => {
  it('runs no catch and no finally, fires no signal, and resolves job.suspended', async () => {
    const log: string[] = []
    const handler: JobHandler<string, unknown> = async (job) => {
      job.signal.addEventListener('abort', () => log.push('signal'))
      void job.suspended.then(() => log.push('suspended'))
      await wait(job)
        .catch(() => log.push('catch'))
        .finally(() => log.push('finally'))
    }
    const { shop, job } = await startWorkflow(handler, {}, ignore)
    expect({ state: (await job()).state, log }).toEqual({ state: 'delayed', log: ['suspended'] })

    await shop.pass(day + 1_000)

    expect(await job()).toMatchObject({ state: 'completed', attemptsMade: 1 })
    expect(log).toEqual(['suspended', 'finally'])
  })

  it('fails its job with advice if a step is called after it has suspended the job', async () => {
    const io = Promise.withResolvers<void>()
    const log: unknown[] = []
    const { job, warnings } = await startWorkflow((job) =>
      Promise.all([wait(job), io.promise.then(() => job.step('ask', () => log.push('asked')))]).finally(() =>
        log.push('finally'),
      ),
    )
    expect(await job()).toMatchObject({ state: 'delayed' })

    io.resolve()

    const failed = await job()
    expect(failed).toMatchObject({
      state: 'failed',
      error: { message: expect.stringMatching(/'ask' .* after 'wait' had suspended/) },
    })
    expect(failed.waitsFor).toBeUndefined()
    expect({ log, warnings }).toEqual({ log: ['finally'], warnings: [expect.stringContaining('failed for good')] })
  })
})

describe('a wait', () => {
  it('suspends the job only once it is awaited', async () => {
    const io = Promise.withResolvers<void>()
    const { job } = await startWorkflow(async ({ waitForMessage }) => {
      const answer = waitForMessage('answer', 'go')
      await io.promise
      return answer
    })
    expect(await job()).toMatchObject({ state: 'active' })

    io.resolve()

    expect(await job()).toMatchObject({ state: 'delayed', waitsFor: { step: 'answer' } })
  })

  it('fails the job if the handler returns without awaiting it', async () => {
    const { job } = await startWorkflow(({ waitForMessage }) => void waitForMessage('approval', 'go'))

    expect(await job()).toMatchObject({ state: 'failed', error: { message: expect.stringContaining('is an await missing?') } })
  })

  it("doesn't reject a promise that nobody holds when a step overlaps it", async () => {
    const rejections: unknown[] = []
    const { job } = await startWorkflow(async ({ sleep, step }) => {
      sleep('nap', day).catch((error: unknown) => rejections.push(error))
      await step('mail', ignore)
    })

    expect(await job()).toMatchObject({ state: 'failed', error: { message: expect.stringContaining('must not overlap') } })
    expect(rejections).toEqual([])
  })

  it('leaves its job alone if a late step comes when the next attempt has begun', async () => {
    const io = Promise.withResolvers<void>()
    const log: string[] = []
    const { queue, id, job } = await startWorkflow(async ({ waitForMessage, step }) => {
      if (log.push('run') === 1) io.promise.then(() => step('late', ignore)).catch(() => log.push('catch'))
      await waitForMessage('first', 'go')
      await waitForMessage('second', 'go')
    })
    await job()
    await queue.send(id, 'go')
    await job()

    io.resolve()

    expect({ job: await job(), log }).toMatchObject({ job: { waitsFor: { step: 'second' } }, log: ['run', 'run'] })
  })
})

describe('a limiter around a handler', () => {
  /** Lets one handler run at a time. */
  function limiter(): (run: () => Promise<unknown>) => Promise<unknown> {
    let last: Promise<unknown> = Promise.resolve()
    return (run) => (last = last.then(run))
  }

  it('goes on if it races job.suspended', async () => {
    const limit = limiter()
    const { shop, job, warnings } = await startWorkflow((job) =>
      limit(() => Promise.race([job.sleep('nap', 1_000), job.suspended])),
    )
    await job()

    await shop.pass(day)

    expect({ state: (await job()).state, warnings }).toEqual({ state: 'completed', warnings: [] })
  })

  it('is otherwise named in one warning', async () => {
    const limit = limiter()
    const { shop, job, warnings } = await startWorkflow((job) => limit(() => job.sleep('nap', 1_000)))
    await job()

    for (let minutes = 0; minutes < 4; minutes++) await shop.pass(60_000)

    expect(warnings).toEqual([expect.stringMatching(/has reached no step for 1 min.*job\.suspended/)])
  })

  it("isn't suspected of holding up a slow step, or a slow job of another name", async () => {
    const { shop, queue, warnings } = await openShop()
    const slow = () => new Promise(ignore)
    const flow: JobHandler<string, unknown> = (job) => job.sleep('nap', 1_000).then(() => job.step('slow', slow))
    await queue.work((job) => (job.name === 'flow' ? flow(job) : slow()), { concurrency: 2 })
    await queue.addBulk(['flow', 'plain'].map((name) => ({ name, data: '' })))

    for (let minutes = 0; minutes < 15; minutes++) await shop.pass(60_000)

    expect({ counts: await queue.counts(), warnings }).toMatchObject({ counts: { active: 2 }, warnings: [] })
  })
})

describe('an error that stops a handler', () => {
  it.each(['cancel', 'requeue', 'timeout', 'drain'] as const)('says that it is a %s', async (reason) => {
    const { shop, queue, manualWorker } = await openShop()
    const { id } = await queue.add('job', { attemptTimeout: 60_000 })
    const { runs, worker } = await manualWorker()

    if (reason === 'drain') void worker.close({ timeout: 0 })
    else if (reason !== 'timeout') await queue[reason](id)
    await shop.pass(reason === 'timeout' ? 61_000 : 1)

    await expect(runs[0]!.job.step('next', ignore)).rejects.toMatchObject({ stopReason: reason })
  })

  it("says that it is a snooze, and can't keep a loop that catches it spinning", async () => {
    const reasons = new Set<string>()
    const { job } = await startWorkflow(async ({ step, snooze }) => {
      for (let turn = 0; turn < 1_000_000; turn++)
        await step(`turn ${turn}`, () => snooze(day)).catch((error: JobStop) => reasons.add(error.stopReason))
      reasons.add('spun')
    })

    expect({ state: (await job()).state, reasons }).toEqual({ state: 'delayed', reasons: new Set(['snooze']) })
  })
})

describe('a race of steps', () => {
  it.each([0, 5])('keeps its winner in a replay, also if that is %i functions deeper', async (depth) => {
    const winners: string[] = []
    const { shop, job } = await startWorkflow(async ({ step, sleep }) => {
      const slow = step('slow', () => settled().then(() => 'slow'))
      const fast = nested(depth, () => step('look up', ignore).then(() => step('fast', () => 'fast')))
      winners.push(await Promise.race([slow, fast]))
      await slow
      await sleep('nap', day)
    })
    await job()

    await shop.pass(2 * day)

    expect({ state: (await job()).state, winners }).toEqual({ state: 'completed', winners: ['fast', 'fast'] })
  })
})
