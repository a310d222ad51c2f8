import { QuotaError } from '@copycat/protocol'
import { settled } from '@copycat/resource-manager/test/worlds'
import { describe, expect, it } from 'vitest'
import { type JobHandler, type JobOptions, UnrecoverableError } from '../src/index.ts'
import { openShop } from './shop.ts'

const day = 86_400_000

/** A queue with one job, which retries without a backoff. */
async function withJob(handler: JobHandler<string, unknown>, options: JobOptions = {}) {
  const opened = await openShop()
  const worker = await opened.queue.work(handler)
  const { id } = await opened.queue.add('job', { backoff: { delay: 0 }, ...options })
  await settled()
  return { ...opened, worker, id, job: async () => (await opened.queue.get(id))! }
}

describe('steps', () => {
  it('run once across failures, snoozes, snapshots and retry, and go when the job completes (Z44)', async () => {
    const { shop, queue } = await openShop()
    const calls: string[] = []

    await queue.work(async ({ step, snooze }) => {
      const charged = await step('charge', () => {
        calls.push('charge')
        return { at: new Date(5) }
      })
      await step('nothing', () => void calls.push('nothing'))
      await step('ship', () => {
        if (calls.push('ship') === 3) snooze(1_000)
        if (calls.length === 4) throw new UnrecoverableError()
      })
      return charged
    })

    const { id } = await queue.add('order')
    await shop.pass(1_000)
    expect(await queue.get(id)).toMatchObject({ state: 'failed', steps: [{ name: 'charge' }, { name: 'nothing' }] })

    await queue.retry(id)
    expect(await queue.result(id)).toEqual({ at: new Date(5) })
    expect(calls.join()).toBe('charge,nothing,ship,ship,ship')
    expect((await queue.get(id))!.steps).toEqual([])
  })

  it('refuse a name that is used twice, and a step that begins after the signal; one that has begun is stored', async () => {
    const { queue, hand } = await openShop()
    const { runs } = await hand()
    const { id } = await queue.add('job')
    await settled()

    const { job } = runs[0]!
    await job.step('a', () => queue.requeue(id))
    await expect(job.step('b', expect.unreachable)).rejects.toBe(job.signal.reason)

    await runs[0]!.fail()
    expect(await runs[1]!.job.step('a', expect.unreachable)).toBe(true)
    await expect(runs[1]!.job.step('a', expect.unreachable)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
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

  it('keeps the attempt active until it is stored (Z44)', async () => {
    const { shop, queue, id, job, charges } = await withSlowCharge()
    await shop.pass(day)
    expect(await job()).toMatchObject({ state: 'active', attemptsMade: 1 })
    expect(charges[0]!.signal.aborted).toBe(false)

    charges[0]!.finish('ch_1')
    expect(await queue.result(id)).toEqual(['ch_1', 'sent'])
    expect(charges).toHaveLength(1)
  })

  it.each(['attemptTimeout', 'cancel', 'close'] as const)(
    'gets the signal of %s, and is abandoned if it hangs',
    async (cause) => {
      const options = { attempts: 1, attemptTimeout: cause === 'attemptTimeout' ? 100 : Infinity }
      const { shop, queue, worker, id, job, charges } = await withSlowCharge(options)

      if (cause === 'cancel') await queue.cancel(id)
      if (cause === 'close') void worker.close({ timeout: 100 })
      await shop.pass(100)
      expect(charges[0]!.signal.aborted).toBe(true)
      expect((await job()).state).toBe('active')

      await shop.pass(30_000)
      expect((await job()).state).toBe({ attemptTimeout: 'failed', cancel: 'cancelled', close: 'waiting' }[cause])
    },
  )
})

describe('a handler that catches the errors of its steps', () => {
  const ignore = (): void => {}

  it.each(['returns', 'throws an UnrecoverableError', 'completes the job in a transaction', 'sleeps'])(
    'does the remaining steps after a deploy, although it then %s',
    async (ending) => {
      const { shop, queue, copycat } = await openShop()
      const sent: number[] = []
      let finishSecond = ignore
      const handler: JobHandler<string, unknown> = async (job) => {
        const send = (to: number): unknown => sent.push(to) === 2 && new Promise<void>((resolve) => (finishSecond = resolve))
        for (const to of [1, 2, 3]) await job.step(`mail ${to}`, () => send(to)).catch(ignore)
        if (ending.startsWith('throws') && sent.length < 3) throw new UnrecoverableError()

        if (ending.startsWith('completes')) await copycat.transaction((t) => t.on(queue).complete(job))
        if (ending === 'sleeps' && sent.length < 3) job.snooze(day)
      }

      const worker = await queue.work(handler)
      const { id } = await queue.add('newsletter', { attempts: 1 })
      await settled()

      void worker.close({ timeout: 100 })
      await shop.pass(50)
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

    void worker.close({ timeout: 100 })
    await shop.pass(50)
    for (const open of gates.splice(0)) {
      open()
      await settled()
    }
    await queue.work(handler)
    await settled()

    expect(gates).toHaveLength(0)
    expect((await job())?.state).toBe('completed')
  })

  it('runs again if its last step fails during a deploy', async () => {
    let fail: (error: Error) => void = ignore
    const { shop, worker, job } = await withJob(({ step }) =>
      step('save', () => new Promise((_, reject) => (fail = reject))).catch(ignore),
    )

    void worker.close({ timeout: 100 })
    await shop.pass(50)
    fail(new Error('the pool is closed'))
    await settled()

    expect(await job()).toMatchObject({ state: 'waiting' })
  })

  it.each<[string, JobHandler<string, unknown>, RegExp]>([
    ['uses a name twice', ({ step }) => Promise.allSettled([step('a', ignore), step('a', ignore)]), /unique/],
    ['gives a step options', ({ step }): unknown => Reflect.apply(step, undefined, ['a', ignore, { retries: 3 }]), /too many/],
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

  it.each<[string, number, unknown, number, RegExp]>([
    ['one step too many', 1_001, 1, 1_000, /step '1000' .* was not run.* at most 1000 steps/],
    ['a value above 1 MiB', 2, 'x'.repeat(1_048_577), 1, /step '0' .* could not be stored.*1048576/],
    ['values above 1 MiB in total', 3, 'x'.repeat(600_000), 2, /step '1' .* could not be stored.*1048576/],
    ['a value that cannot be serialized', 2, new WeakMap(), 1, /step '0' .* could not be stored/],
  ])('fail the job at once for %s, even if the handler catches the error', async (_, count, value, expectedRuns, message) => {
    let runs = 0
    const { queue, id, warnings } = await withJob(async ({ step }) => {
      for (let n = 0; n < count; n++)
        await step(String(n), () => {
          runs++
          return value
        }).catch(() => undefined)
    })

    await expect(queue.result(id)).rejects.toThrow(message)
    expect(runs).toEqual(expectedRuns)
    expect(warnings).toEqual([expect.stringMatching(message)])
  })
})

describe('a step that a quota rejects', () => {
  async function withRejectedStep() {
    const opened = await openShop()
    const run = (await opened.queue.add('job').then(() => opened.hand())).runs[0]!
    for (let n = 0; n < 3; n++) opened.client.failNext(new QuotaError('the disks are full'))

    const returned: unknown[] = []
    void run.job.step('charge', () => 7).then((value) => returned.push(value))
    for (let n = 0; n < 2; n++) await opened.shop.pass(1_000)
    return { ...opened, run, returned }
  }

  it('waits, with one warning, until it is stored', async () => {
    const { shop, queue, run, returned, warnings } = await withRejectedStep()
    expect(returned).toEqual([])
    expect(warnings).toEqual([expect.stringMatching(/step 'charge' .* is waiting: the disks are full/)])

    await shop.pass(1_000)
    expect((await queue.get(run.job.id))!.steps).toEqual([{ name: 'charge', value: 7 }])
    expect(returned).toEqual([7])
  })

  it('stops waiting when the job is cancelled', async () => {
    const { shop, client, queue, run } = await withRejectedStep()

    await queue.cancel(run.job.id)
    await run.fail()
    client.failNext(new QuotaError('the disks are still full'))
    await shop.pass(1_000)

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

    expect((await job()).state).toBe('delayed')
    expect(sent).toEqual(['welcome'])

    await shop.pass(1)
    expect((await job()).state).toBe('completed')
    expect(sent).toEqual(['welcome', 'tips'])
  })

  it('waits only for the remaining time if the process crashed before it could report', async () => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('job')
    const crashing = await shop.party()
    const until = shop.cluster.timeOfDay + day
    await expect((await crashing.hand()).runs[0]!.job.sleep('a day', day)).rejects.toThrow('snoozed')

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
  const ignore = (): void => {}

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
