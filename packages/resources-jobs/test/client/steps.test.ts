// @module-tag lengthy
import { QuotaError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { type JobHandler, type JobOptions, UnrecoverableError } from '../../src/index.ts'
import { openShop } from '../shop.ts'

const day = 86_400_000
const lockDuration = 30_000
const quotaRetryDelay = 1_000
/** A worker that closes with such a short timeout signals its handlers after half of it. */
const closeTimeout = 100

const ignore = (): void => {}

/** A queue with one job, which retries without a backoff. */
async function withJob(handler: JobHandler<string, unknown>, options: JobOptions = {}) {
  const opened = await openShop()
  const worker = await opened.queue.work(handler)
  const { id } = await opened.queue.add('job', { backoff: { delay: 0 }, ...options })
  await settled()
  return { ...opened, worker, id, job: async () => (await opened.queue.get(id))! }
}

describe('steps', () => {
  it('run once across failures, snoozes, snapshots and retry', async () => {
    const { shop, queue } = await openShop()
    const calls: string[] = []
    let shipments = 0

    await queue.work(async ({ step, snooze }) => {
      const charged = await step('charge', () => {
        calls.push('charge')
        return { at: new Date(5) }
      })
      await step('nothing', () => void calls.push('nothing'))
      await step('ship', () => {
        calls.push('ship')
        shipments += 1
        if (shipments === 1) snooze(1_000)
        if (shipments === 2) throw new UnrecoverableError()
      })
      return charged
    })

    const { id } = await queue.add('order')
    await shop.pass(1_000)
    expect(await queue.get(id)).toMatchObject({ state: 'failed', steps: [{ name: 'charge' }, { name: 'nothing' }] })

    await queue.retry(id)
    expect(await queue.result(id)).toEqual({ at: new Date(5) })
    expect(calls.join()).toBe('charge,nothing,ship,ship,ship')
  })

  it('refuse a name that is used twice, and a step that begins after the signal; one that has begun is stored', async () => {
    const { queue, manualWorker } = await openShop()
    const { runs } = await manualWorker()
    const { id } = await queue.add('job')
    await settled()

    const { job } = runs[0]!
    await job.step('a', () => queue.requeue(id))
    await expect(job.step('b', expect.unreachable)).rejects.toBe(job.signal.reason)

    await runs[0]!.fail()
    const nextAttempt = runs[1]!.job
    expect(await nextAttempt.step('a', expect.unreachable)).toBe(true)
    await expect(nextAttempt.step('a', expect.unreachable)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
  })
})

describe('a step that is still running when another one fails', () => {
  async function withSlowCharge(options?: JobOptions) {
    const charges: { readonly signal: AbortSignal; readonly finish: (id: string) => void }[] = []
    const scene = await withJob(({ step, signal, attempt }) => {
      const charge = (): Promise<string> => new Promise((finish) => charges.push({ signal, finish }))
      const mail = (): string => (attempt === 1 ? expect.unreachable('the mail server is busy') : 'sent')
      return Promise.all([step('charge', charge), step('mail', mail)])
    }, options)
    return { ...scene, charges }
  }

  it('keeps the attempt active until it is stored', async () => {
    const { shop, queue, id, job, charges } = await withSlowCharge()

    await shop.pass(day)
    expect(await job()).toMatchObject({ state: 'active', attemptsMade: 1 })
    expect(charges[0]!.signal.aborted).toBe(false)

    charges[0]!.finish('ch_1')
    expect(await queue.result(id)).toEqual(['ch_1', 'sent'])
    expect(charges).toHaveLength(1)
  })

  it.each([
    { cause: 'attemptTimeout', attemptTimeout: 100, finalState: 'failed' },
    { cause: 'cancel', attemptTimeout: Infinity, finalState: 'cancelled' },
    { cause: 'close', attemptTimeout: Infinity, finalState: 'waiting' },
  ])('gets the signal of $cause, and is abandoned if it hangs', async ({ cause, attemptTimeout, finalState }) => {
    const { shop, queue, worker, id, job, charges } = await withSlowCharge({ attempts: 1, attemptTimeout })

    if (cause === 'cancel') await queue.cancel(id)
    if (cause === 'close') void worker.close({ timeout: 100 })
    await shop.pass(100)
    expect(charges[0]!.signal.aborted).toBe(true)
    expect(await job()).toMatchObject({ state: 'active' })

    await shop.pass(lockDuration)
    expect(await job()).toMatchObject({ state: finalState })
  })
})

describe('a handler that catches the errors of its steps', () => {
  it.each([
    { ending: 'returns' },
    { ending: 'throws an UnrecoverableError', throws: true },
    { ending: 'completes the job in a transaction', completes: true },
    { ending: 'sleeps', sleeps: true },
  ])(
    'does the remaining steps after a deploy, although it then $ending',
    async ({ throws = false, completes = false, sleeps = false }) => {
      const { shop, queue, copycat } = await openShop()
      const sent: number[] = []
      let finishSecond = ignore
      const send = async (to: number): Promise<void> => {
        sent.push(to)
        if (sent.length === 2) await new Promise<void>((resolve) => (finishSecond = resolve))
      }
      const handler: JobHandler<string, unknown> = async (job) => {
        for (const to of [1, 2, 3]) await job.step(`mail ${to}`, () => send(to)).catch(ignore)

        const isUnfinished = sent.length < 3
        if (throws && isUnfinished) throw new UnrecoverableError()
        if (sleeps && isUnfinished) job.snooze(day)
        if (completes) await copycat.transaction((t) => t.on(queue).complete(job))
      }

      const worker = await queue.work(handler)
      const { id } = await queue.add('newsletter', { attempts: 1 })
      await settled()

      void worker.close({ timeout: closeTimeout })
      await shop.pass(closeTimeout / 2)
      finishSecond()
      await settled()
      expect(await queue.get(id)).toMatchObject({ state: 'waiting' })

      await queue.work(handler)
      await queue.result(id)
      expect(sent).toEqual([1, 2, 3])
    },
  )

  it('does not repeat a step that was only running beside a refused one', async () => {
    const gates: (() => void)[] = []
    const wait = (): Promise<void> => new Promise((resolve) => gates.push(resolve))
    const handler: JobHandler<string, unknown> = ({ step }) =>
      Promise.allSettled([step('a', wait).then(() => step('refused', ignore)), step('b', wait)])
    const { shop, queue, worker, job } = await withJob(handler)

    void worker.close({ timeout: closeTimeout })
    await shop.pass(closeTimeout / 2)
    for (const open of gates.splice(0)) {
      open()
      await settled()
    }
    await queue.work(handler)
    await settled()

    expect(gates).toHaveLength(0)
    expect(await job()).toMatchObject({ state: 'completed' })
  })

  it('runs again if its last step fails during a deploy', async () => {
    let fail: (error: Error) => void = ignore
    const { shop, worker, job } = await withJob(({ step }) =>
      step('save', () => new Promise((_, reject) => (fail = reject))).catch(ignore),
    )

    void worker.close({ timeout: closeTimeout })
    await shop.pass(closeTimeout / 2)
    fail(new Error('the pool is closed'))
    await settled()

    expect(await job()).toMatchObject({ state: 'waiting' })
  })

  it.each<[string, JobHandler<string, unknown>, RegExp]>([
    ['uses a name twice', ({ step }) => Promise.allSettled([step('a', ignore), step('a', ignore)]), /unique/],
    [
      'gives a step options',
      ({ step }): unknown => Reflect.apply(step, undefined, ['a', ignore, { retries: 3 }]),
      /unknown option retries/,
    ],
    ['sleeps for an invalid time', ({ sleep }) => sleep('a', NaN).catch(ignore), /delay/],
    ['does not await its steps', ({ step }) => void step('a', ignore).then(() => step('b', ignore).catch(ignore)), /await/],
  ])('fails if it %s', async (_, handler, message) => {
    const { shop, queue, id } = await withJob(handler, { attempts: 1 })
    await shop.pass(0)

    await expect(queue.result(id)).rejects.toThrow(message)
  })

  it('completes if the error came from the step itself', async () => {
    const { job } = await withJob(({ step }) => step('mail', () => Promise.reject(new Error('bad address'))).catch(ignore))

    expect(await job()).toMatchObject({ state: 'completed' })
  })
})

describe('the limits of steps', () => {
  it('allow 1,000 steps of 1 KB, each of which runs once', { tags: 'heavy' }, async () => {
    let runs = 0
    const { queue, id } = await withJob(async ({ step, attempt }) => {
      for (let n = 0; n < 1_000; n++)
        await step(String(n), () => {
          runs++
          return 'x'.repeat(1_000)
        })
      if (attempt < 3) throw new Error('the database is busy')
    })

    await queue.result(id)

    expect(runs).toBe(1_000)
  })

  it.each([
    {
      excess: 'one step too many',
      count: 1_001,
      value: 1,
      expectedRuns: 1_000,
      message: /step '1000' .* was not run.* at most 1000 steps/,
    },
    {
      excess: 'a value above 1 MiB',
      count: 2,
      value: 'x'.repeat(2 ** 20 + 1),
      expectedRuns: 1,
      message: /step '0' .* could not be stored.*1048576/,
    },
    {
      excess: 'values above 1 MiB in total',
      count: 3,
      value: 'x'.repeat(600_000),
      expectedRuns: 2,
      message: /step '1' .* could not be stored.*1048576/,
    },
    {
      excess: 'a value that cannot be serialized',
      count: 2,
      value: new WeakMap(),
      expectedRuns: 1,
      message: /step '0' .* could not be stored/,
    },
  ])(
    'fail the job at once for $excess at revision 3, even if the handler catches the error',
    async ({ count, value, expectedRuns, message }) => {
      let runs = 0
      const { queue, warnings } = await openShop(3)
      const { id } = await queue.add('job')
      await queue.work(async ({ step }) => {
        for (let n = 0; n < count; n++)
          await step(String(n), () => {
            runs++
            return value
          }).catch(() => undefined)
      })

      await expect(queue.result(id)).rejects.toThrow(message)
      expect(runs).toEqual(expectedRuns)
      expect(warnings).toEqual([expect.stringMatching(message)])
    },
  )
})

describe('a step that a quota rejects', () => {
  /** A step that has been rejected three times, and whose next try will succeed. */
  async function withRejectedStep() {
    const opened = await openShop()
    await opened.queue.add('job')
    const { runs } = await opened.manualWorker()
    const run = runs[0]!
    for (let n = 0; n < 3; n++) opened.client.failNext(new QuotaError('the disks are full'))

    const returned: unknown[] = []
    void run.job.step('charge', () => 7).then((value) => returned.push(value))
    for (let n = 0; n < 2; n++) await opened.shop.pass(quotaRetryDelay)
    return { ...opened, run, returned }
  }

  it('waits, with one warning, until it is stored', async () => {
    const { shop, queue, run, returned, warnings } = await withRejectedStep()
    expect(returned).toEqual([])
    expect(warnings).toEqual([expect.stringMatching(/step 'charge' .* is waiting: the disks are full/)])

    await shop.pass(quotaRetryDelay)
    expect((await queue.get(run.job.id))!.steps).toMatchObject([{ name: 'charge', value: 7 }])
    expect(returned).toEqual([7])
  })

  it('stops waiting when the job is cancelled', async () => {
    const { shop, client, queue, run } = await withRejectedStep()

    await queue.cancel(run.job.id)
    await run.fail()
    client.failNext(new QuotaError('the disks are still full'))
    await shop.pass(quotaRetryDelay)

    expect(await queue.get(run.job.id)).toMatchObject({ state: 'cancelled' })
  })
})

describe('sleep', () => {
  it.each([false, true])('pauses the job once, and uses no attempt (the handler catches its error: %s)', async (catches) => {
    const sent: string[] = []
    const { shop, job } = await withJob(
      async ({ step, sleep }) => {
        await step('welcome', () => sent.push('welcome'))
        await sleep('a day', day).catch((error: Error) => (catches ? undefined : Promise.reject(error)))
        await step('tips', () => sent.push('tips'))
      },
      { attempts: 1 },
    )

    await shop.pass(day - 1)
    expect(await job()).toMatchObject({ state: 'delayed' })
    expect(sent).toEqual(['welcome'])

    await shop.pass(1)
    expect(await job()).toMatchObject({ state: 'completed' })
    expect(sent).toEqual(['welcome', 'tips'])
  })

  it('waits only for the remaining time if the process crashed before it could report', async () => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('job')
    const crashing = await shop.party()
    const until = shop.cluster.timeOfDay + day
    const { runs } = await crashing.manualWorker()
    void runs[0]!.job.sleep('a day', day)
    await settled()

    crashing.client.end('expired')
    await shop.pass(day / 2)
    await queue.work(({ sleep }) => sleep('a day', day))
    await settled()
    expect(await queue.get(id)).toMatchObject({ state: 'delayed', dueAt: until })
  })

  it('does not pause for a date in the past', async () => {
    const { job } = await withJob(({ sleep }) => sleep('until yesterday', -day))

    expect(await job()).toMatchObject({ state: 'completed' })
  })
})

describe('a pattern that cannot be replayed', () => {
  it.each<[string, JobHandler<string, unknown>, RegExp]>([
    ['a step in a step', ({ step }) => step('outer', () => step('inner', ignore).catch(ignore)), /'inner' .* ordinary function/],
    ['a late step in a step', ({ step }) => step('outer', () => settled().then(() => step('inner', ignore))), /inside another/],
    ['a sleep in a step', ({ step, sleep }) => step('outer', () => sleep('wait', day)), /'wait' .* inside another step/],
    ['a sleep beside a step', ({ step, sleep }) => Promise.race([step('a', settled), sleep('wait', day)]), /on its own/],
    ['a step beside a sleep', ({ step, sleep }) => Promise.allSettled([sleep('wait', day), step('a', ignore)]), /on its own/],
    ['two sleeps', ({ sleep }) => Promise.all([sleep('short', 1), sleep('long', day)]), /on its own/],
  ])('fails the job at once: %s', async (_, handler, message) => {
    const { queue, id, job } = await withJob(handler)

    await expect(queue.result(id)).rejects.toThrow(message)

    const { attemptsMade, steps } = await job()
    expect(attemptsMade).toBe(1)
    expect(steps.map(({ name }) => name)).not.toContain('outer')
  })
})
