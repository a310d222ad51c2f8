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
  it('Z44: run once across failures, snoozes, snapshots and retry, and go when the job completes', async () => {
    const { shop, queue } = await openShop()
    const calls: string[] = []
    await queue.work(async ({ step, snooze }) => {
      const charged = await step('charge', () => (calls.push('charge'), { at: new Date(5) }))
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
    expect([await queue.result(id), calls.join()]).toEqual([{ at: new Date(5) }, 'charge,nothing,ship,ship,ship'])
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
    let receipts = 0
    const scene = await withJob(({ step, signal, attempt }) => {
      const charge = async (): Promise<string> => {
        const id = await new Promise<string>((finish) => charges.push({ signal, finish }))
        if (!signal.aborted) await step('receipt', () => void receipts++)
        return id
      }
      const mail = (): string => (attempt === 1 ? expect.unreachable('the mail server is busy') : 'sent')
      return Promise.all([step('charge', charge), step('mail', mail)])
    }, options)
    return { ...scene, charges, receipts: () => receipts }
  }

  it('Z44: keeps the attempt active until it is stored, with the steps inside it', async () => {
    const { shop, queue, id, job, charges, receipts } = await withSlowCharge()
    await shop.pass(day)
    expect([await job(), charges[0]!.signal.aborted]).toMatchObject([{ state: 'active', attempts: 1 }, false])
    charges[0]!.finish('ch_1')
    expect([await queue.result(id), charges.length, receipts()]).toEqual([['ch_1', 'sent'], 1, 1])
  })

  it.each(['attemptTimeout', 'cancel', 'close'] as const)(
    'gets the signal of %s, and is abandoned if it hangs',
    async (cause) => {
      const options = { attempts: 1, attemptTimeout: cause === 'attemptTimeout' ? 100 : Infinity }
      const { shop, queue, worker, id, job, charges } = await withSlowCharge(options)
      if (cause === 'cancel') await queue.cancel(id)
      if (cause === 'close') void worker.close({ timeout: 100 })
      await shop.pass(100)
      expect([charges[0]!.signal.aborted, (await job()).state]).toEqual([true, 'active'])
      await shop.pass(30_000)
      expect((await job()).state).toBe({ attemptTimeout: 'failed', cancel: 'cancelled', close: 'waiting' }[cause])
    },
  )
})

describe('the limits of steps', () => {
  it('allow 1,000 steps of 1 KB, each of which runs once', async () => {
    let runs = 0
    const { queue, id } = await withJob(async ({ step, attempt }) => {
      for (let n = 0; n < 1_000; n++) await step(String(n), () => (runs++, 'x'.repeat(1_000)))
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
      for (let n = 0; n < count; n++) await step(String(n), () => (runs++, value)).catch(() => undefined)
    })
    await expect(queue.result(id)).rejects.toThrow(message)
    expect([runs, warnings]).toEqual([expectedRuns, [expect.stringMatching(message)]])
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
    expect([returned, warnings]).toEqual([[], [expect.stringMatching(/step 'charge' .* is waiting: the disks are full/)]])
    await shop.pass(1_000)
    expect([returned, (await queue.get(run.job.id))!.steps]).toEqual([[7], [{ name: 'charge', value: 7 }]])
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
    expect([sent, (await job()).state]).toEqual([['welcome'], 'delayed'])
    await shop.pass(1)
    expect([sent, (await job()).state]).toEqual([['welcome', 'tips'], 'completed'])
  })

  it('waits only for the remaining time if the process crashed before it could report', async () => {
    const { shop, queue } = await openShop()
    const { id } = await queue.add('job')
    const [crashing, until] = [await shop.party(), shop.cluster.timeOfDay + day]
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
