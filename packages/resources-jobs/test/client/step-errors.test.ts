// @module-tag lengthy
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { settled } from '@copycat/resource-manager/test/worlds'
import { Serializer } from '@copycat/serializer'
import { CopycatError, TimeoutError } from '@copycat/utils'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Job, JobHandler, JobInfo } from '../../src/index.ts'
import { openShop } from '../shop.ts'

class CardError extends Error {
  readonly status = 402
}

/** Runs a step that records its name. The step `charge`, and those whose names begin with `flaky`, fail the first time. */
type RunStep = (name: string) => Promise<void>

type Scenario = (step: RunStep, job: Job<string>) => Promise<unknown>

async function runJob(scenario: Scenario): Promise<JobInfo<string, unknown> & { calls: string }> {
  const { shop, queue } = await openShop()
  const calls: string[] = []
  const act = (name: string): void => {
    const fails = /^(charge|flaky)/.test(name) && !calls.includes(name)
    calls.push(name)
    if (fails) throw new CardError('declined', { cause: { code: 'EXPIRED' } })
  }

  await queue.work((job) => scenario((name) => job.step(name, () => act(name)), job))
  const { id } = await queue.add('order', { attempts: 3, backoff: { delay: 0 } })
  for (let round = 0; round < 10; round++) await shop.pass(1_000)

  return { ...(await queue.get(id))!, calls: calls.join() }
}

const failedWith = (message: RegExp): object => ({
  state: 'failed',
  error: { message: expect.stringMatching(message) as string },
})

describe("a step's error", () => {
  it('is replayed with its fields once another step has followed it', async () => {
    const errors: unknown[] = []
    const job = await runJob(async (step, { sleep }) => {
      await step('charge').catch((error: unknown) => errors.push(error))
      await step('invoice')
      await sleep('wait', 1_000)
    })

    expect(job).toMatchObject({ state: 'completed', calls: 'charge,invoice' })
    expect(errors[1]).toMatchObject({ message: 'declined', status: 402, cause: { code: 'EXPIRED' } })
  })

  it.each<[string, unknown, object]>([
    ['a subclass', Object.assign(new CardError('declined'), { response: { status: 402 } }), { type: Error, status: 402 }],
    [
      'a built-in class',
      new TypeError('no', { cause: new RangeError('far') }),
      { type: TypeError, cause: new RangeError('far') },
    ],
    ['an AggregateError', new AggregateError([new Error('one')]), { type: AggregateError, errors: [new Error('one')] }],
    [
      'a SuppressedError',
      new SuppressedError(new Error('disposal'), new Error('work')),
      { type: SuppressedError, error: new Error('disposal'), suppressed: new Error('work') },
    ],
  ])('looks the same in the first attempt and in a replay: %s', async (_, thrown, expected) => {
    const seen: object[] = []
    await runJob(async (_step, job) => {
      const fail = (): never => {
        throw thrown
      }
      await job.step('charge', fail).catch((error: object) => seen.push({ ...error, type: error.constructor }))
      await job.sleep('wait', 1_000)
    })

    expect(seen[0]).toMatchObject(expected)
    expect(seen).toStrictEqual([seen[0], seen[0]])
  })

  class Declined extends Error {
    readonly response = { secret: 'token' }
    readonly status = 402
  }

  class Sealed extends Error {
    readonly #code: string
    constructor(code: string) {
      super('sealed')
      this.#code = code
    }

    get code(): string {
      return this.#code
    }
  }

  const serializer = new Serializer().register(Declined, 1).register(Sealed, {
    id: 2,
    serializer: {
      write: (error, output) => void output.writeString(error.code),
      read: (input) => new Sealed(input.readString()),
    },
  })

  it.each<[string, Error, (error: never) => boolean]>([
    [
      'a registered class',
      new Declined('no funds', { cause: new CardError('unregistered') }),
      (error: Declined) => error instanceof Declined && error.status === 402 && !JSON.stringify(error).includes('token'),
    ],
    ['a class that encodes itself', new Sealed('X'), (error: Sealed) => error instanceof Sealed && error.code === 'X'],
    ['a cause', new Error('no sale', { cause: new Declined() }), (error: Error) => error.cause instanceof Declined],
    [
      "Copycat's own",
      new TimeoutError('late', { outcome: 'not-applied' }),
      (error: unknown) => error instanceof TimeoutError && CopycatError.is(error, 'COPYCAT_TIMEOUT') && error.retryable,
    ],
  ])('keeps its class in the first attempt and in a replay: %s', async (_, thrown, test) => {
    const { shop } = await openShop()
    const { queue } = await shop.party(serializer)
    const seen: boolean[] = []
    await queue.work(async (job) => {
      await job.step('charge', () => Promise.reject(thrown)).catch((error: unknown) => seen.push(test(error as never)))
      await job.sleep('wait', 1_000)
    })

    await queue.add('order')
    for (let round = 0; round < 3; round++) await shop.pass(1_000)

    expect(seen).toEqual([true, true])
  })

  it('fails the attempt of a worker that lacks its registered class, instead of taking another path', async () => {
    const { shop, queue } = await openShop()
    const paths: string[] = []
    const handler: JobHandler<string, unknown> = async (job) => {
      const error = await job.step('charge', () => Promise.reject(new Declined())).catch((thrown: unknown) => thrown)
      await job.sleep('wait', 1_000)
      await job.step('decide', () => paths.push(error instanceof Declined ? 'cancel' : 'ship'))
    }

    const first = await (await shop.party(serializer)).queue.work(handler)
    const { id } = await queue.add('order', { attempts: 1 })
    await shop.pass(10)
    await first.close()
    await queue.work(handler)
    await shop.pass(2_000)

    expect({ paths, state: (await queue.get(id))!.state }).toEqual({ paths: [], state: 'failed' })
  })

  it('reaches onFailed as it was thrown, unless the handler has changed it', async () => {
    const { queue } = await openShop()
    const errors: unknown[] = []
    const handler: JobHandler<string, unknown> = (job) =>
      job
        .step('charge', () => Promise.reject(new CardError('declined')))
        .catch((error: Error) => Promise.reject(Object.assign(error, { message: job.data })))
    await queue.work(handler, { onFailed: (_, error) => errors.push(error) })

    await queue.addBulk([{ data: 'declined' }, { data: 'changed' }])
    await settled()

    expect(errors).toMatchObject([expect.any(CardError), { message: 'changed' }])
  })

  it.each<[string, Scenario, string]>([
    ['nothing follows', (step) => step('charge'), 'charge,charge'],
    ['the handler only snoozes', (step, { snooze }) => step('charge').catch(() => snooze(10)), 'charge,charge'],
    ['it ends a Promise.all', (step) => Promise.all([step('charge'), step('mail')]), 'charge,mail,charge'],
    [
      'a pool calls its next step before the error ends the handler',
      (step) => {
        const first = step('charge')
        return Promise.all([first, first.finally(() => step('mail'))])
      },
      'charge,charge,mail',
    ],
  ])('is retried if %s', async (_, scenario, calls) => {
    expect(await runJob(scenario)).toMatchObject({ state: 'completed', calls })
  })

  it.each<[string, (error: unknown) => unknown]>([
    ['as it is', (error) => error],
    ['as a cause', (cause) => new Error('no sale', { cause })],
    ['in an AggregateError', (error) => new AggregateError([error])],
  ])('fails the job at once if it is stored and then thrown %s', async (_, wrap) => {
    const job = await runJob((step) =>
      step('charge').catch(async (error: unknown) => {
        await step('alert')
        throw wrap(error)
      }),
    )

    expect(job).toMatchObject(failedWith(/step 'charge' .*declined.* retry from that step/))
    expect(job).toMatchObject({ attemptsMade: 1, steps: [{ name: 'charge', error: { message: 'declined' } }, { name: 'alert' }] })
  })

  it('does not end the retries of another step', async () => {
    const job = await runJob((step) => step('charge').finally(() => step('flaky').catch(() => {})))

    expect(job).toMatchObject({ state: 'failed', attemptsMade: 2, calls: 'charge,flaky,flaky' })
  })

  it('is not taken for the cause of another error if it is undefined', async () => {
    const job = await runJob(async (step, job) => {
      // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- Some libraries reject without a reason.
      await job.step('charge', () => Promise.reject()).catch(() => step('invoice'))
      if (job.attempt === 1) throw new Error('the database is down')
    })

    expect(job).toMatchObject({ state: 'completed', calls: 'invoice' })
  })

  it.each(['another step', 'no step'])('fails the job if its replay leads to %s', async (path) => {
    let runs = 0
    const job = await runJob(async (step, { sleep }) => {
      await step('charge').catch(() => {})
      if (++runs === 1) await step('invoice')
      else if (path === 'another step') await step('cancel')
      await sleep('wait', 1_000)
    })

    expect(job).toMatchObject({
      ...failedWith(/followed by 'invoice'.*another path/),
      calls: 'charge,invoice',
    })
  })

  it('is not followed by a step that starts together with its replay', async () => {
    const job = await runJob(async (step, { attempt }) => {
      if (attempt === 1) return step('charge').catch(() => step('flaky'))

      const mail: Promise<void>[] = []
      const charge = step('charge').catch(() => mail[0]!.then(() => step('flaky')))
      mail.push(step('mail'))
      return charge
    })

    expect(job).toMatchObject({ state: 'completed', calls: 'charge,flaky,mail,flaky' })
  })

  it.each([
    ['outside', failedWith(/snooze\(\) inside a step/)],
    ['inside', { state: 'delayed' }],
  ])('allows snoozing only in a step once it is stored: %s', async (place, expected) => {
    const job = await runJob(async (step, job) => {
      await step('charge').catch(() => step('alert'))
      if (place === 'outside') job.snooze(60_000)
      await job.step('wait', () => job.snooze(60_000))
    })

    expect(job).toMatchObject(expected)
  })
})

const stages = fc.array(fc.constantFrom('fallback', 'parallel', 'settled', 'uncaught', 'sleep'), { minLength: 2, maxLength: 6 })
const failures = fc.array(fc.boolean(), { minLength: 5, maxLength: 20 })
const faults = fc.array(fc.constantFrom('none', 'none', 'none', 'deploy', 'crash'), { minLength: 5, maxLength: 20 })

it('no step runs after its fallback, whatever errors, retries, deploys and crashes occur', { tags: 'heavy' }, async () => {
  const property = fc.property(stages, failures, faults, async (kinds, failing, events) => {
    const { shop, queue } = await openShop()
    const replaced = new Set<string>()
    const late: string[] = []
    const waiting: (() => void)[] = []
    let runs = 0

    const handler: JobHandler<string, unknown> = async (job) => {
      const step = (name: string, fallbackFor: readonly string[] = []): Promise<void> =>
        job.step(name, async () => {
          if (replaced.has(name)) late.push(name)
          for (const failed of fallbackFor) replaced.add(failed)

          await new Promise<void>((resolve) => waiting.push(resolve))
          if (failing[runs++] === true) throw new CardError('declined')
        })
      const withFallback = (name: string): Promise<void> => step(name).catch(() => step(`instead of ${name}`, [name]))

      for (const [index, kind] of kinds.entries()) {
        const name = String(index)
        const pair = [`${name}a`, `${name}b`]

        if (kind === 'fallback') await withFallback(name)
        if (kind === 'parallel') await Promise.allSettled(pair.map(withFallback))
        if (kind === 'settled') await Promise.allSettled(pair.map((each) => step(each))).then(() => step(name, pair))
        if (kind === 'uncaught') await step(name)
        if (kind === 'sleep') await job.sleep(name, 500)
      }
    }

    let party = await shop.party()
    let worker = await party.queue.work(handler)
    const { id } = await queue.add('order', { attempts: Infinity, maxInterruptions: Infinity, backoff: { delay: 0 } })

    for (let round = 0; round < 200 && (await queue.get(id))?.state !== 'completed'; round++) {
      const event = events[round] ?? 'none'
      waiting.shift()?.()
      await settled()

      if (event === 'deploy') void worker.close({ timeout: 0 })
      if (event === 'crash') {
        party.client.end('expired')
        waiting.length = 0
      }
      if (event !== 'none') {
        party = await shop.party()
        worker = await party.queue.work(handler)
      }

      // Long enough for a lost job to start again.
      await shop.pass(600_000)
    }

    expect(late).toEqual([])
    expect(await queue.get(id)).toMatchObject({ state: 'completed' })
  })

  await fc.assert(property, { numRuns: runCount(200) })
})
