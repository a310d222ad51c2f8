// @module-tag lengthy
import { inspect } from 'node:util'
import { Serializer } from '@copycat/serializer'
import { loggerOf } from '@copycat/utils'
import { describe, expect, it, vi } from 'vitest'
import { copyStepError, encodeStepError } from '../../src/client/step-errors.ts'
import type { Job } from '../../src/index.ts'
import { openShop } from '../shop.ts'

class ApiError extends Error {
  readonly response = { status: 503, headers: { authorization: 'Bearer hunter2' } }
  readonly errors = [{ field: 'card' }]
  readonly bounced = ['ada', 'bob']
  readonly retryAt = new Date(1_000)
  readonly body = `${'x'.repeat(2_000)} overloaded`
  readonly request: object | undefined = undefined
  readonly code = { http: 503, reason: 'busy' }
  readonly retryAfter = NaN
  readonly error = new TypeError('offline')
  readonly #status = 503

  get status(): number {
    return this.#status
  }

  isRetryable(): boolean {
    return this.#status >= 500
  }
}

type Use = (error: ApiError, job: Job<string>) => unknown

/** Runs a job that passes its step's error to `use`. */
async function runJob(use: Use, thrown: unknown = new ApiError('down'), serializer?: Serializer) {
  const { shop } = await openShop()
  const { queue } = await shop.party(serializer)
  await queue.work((job) => job.step('call', () => Promise.reject(thrown as Error)).catch((error: ApiError) => use(error, job)))

  const { id } = await queue.add('order')
  for (let round = 0; round < 4; round++) await shop.pass(1_000)

  return {
    ...(await queue.get(id))!,
    state: (await queue.get(id))!.state,
    stored: Buffer.concat([...shop.cluster.runtime.snapshot()]),
  }
}

/** Uses the error only in a replay. */
const afterSleep =
  (use: Use): Use =>
  (error, job) =>
    job.sleep('wait', 1_000).then(() => use(error, job))

const reads: [field: string, read: Use][] = [
  ['response', (error) => error.response.headers.authorization.startsWith('Bearer')],
  ['response', (error) => 'status' in error.response],
  ['errors', (error) => error.errors[0]?.field === 'card'],
  ['bounced', (error) => Array.isArray(error.bounced) && error.bounced[0] === 'ada'],
  ['retryAt', (error) => error.retryAt instanceof Date],
  ['code', (error) => error.code.reason === 'busy'],
  ['error', (error) => error.error instanceof TypeError],
  ['body', (error) => error.body.endsWith('overloaded')],
  ['isRetryable', (error) => error.isRetryable()],
]

describe("a field that a step's stored error lacks", () => {
  it.each(reads)('is there in the attempt in which the step failed: %s', async (_, read) => {
    expect(await runJob(read)).toMatchObject({ state: 'completed', result: true })
  })

  it.each(reads)('fails the job if a replay reads it: %s', async (field, read) => {
    const { state, error } = await runJob(afterSleep(read))

    expect(state).toBe('failed')
    expect(error?.message).toMatch(new RegExp(`step 'call' .* reads '${field}' .* inside the step`))
  })

  it('fails the job although the handler catches the refusal', async () => {
    const use: Use = (error) => Promise.try(() => error.response.headers.authorization).catch(() => 'declined')

    expect(await runJob(afterSleep(use))).toMatchObject({ state: 'failed' })
  })

  it('is there in a cause, and in a registered class, which can still be stored', async () => {
    class Declined extends Error {
      readonly response = { status: 402 }
    }
    const use: Use = ({ cause }) => ({ status: (cause as Declined).response.status, cause })

    const job = await runJob(use, new Error('no sale', { cause: new Declined() }), new Serializer().register(Declined, 1))

    expect(job.result).toEqual({ status: 402, cause: expect.any(Declined) as Declined })
  })

  it('is not stored, also if a step follows that has read it', async () => {
    const job = await runJob(async (error, { step }) => {
      if (error.response.status === 503) await step('fallback', () => 'sent')
      return error
    })

    expect(job.state).toBe('completed')
    expect(job.stored.includes('hunter2')).toBe(false)
  })

  it.each<[string, Use]>([
    ['the console', (error) => inspect(error, { showHidden: true }) + inspect(error.response)],
    ['JSON', (error) => JSON.stringify({ error, response: error.response })],
    ['a list of all its properties', (error) => JSON.stringify(error, Object.getOwnPropertyNames(error))],
    [
      'a logger that looks for bytes and streams',
      ({ errors }) => errors instanceof Uint8Array || Reflect.get(errors, 'pipe') === 1,
    ],
    ['a logger of aggregates', (error) => (Array.isArray(error.errors) ? error.errors.map(String).join() : error.message)],
    [
      'a test of its presence',
      (error) => (Boolean(error.response) && error.request === undefined ? 'answered' : Promise.reject(error)),
    ],
  ])('is not read by %s', async (_, print) => {
    expect(await runJob(afterSleep(print))).toMatchObject({ state: 'completed' })
  })

  it('is not read by the console if it is a getter named errors', async () => {
    class Invalid extends Error {
      get errors(): string[] {
        return [this.message]
      }
    }

    const job = await runJob(
      afterSleep((error) => inspect(error)),
      new Invalid('no card'),
    )

    expect(job.result).toContain('no card')
  })

  it('is not read by a logger that lists all properties', async () => {
    const print: Use = (error) => JSON.stringify(error, Object.getOwnPropertyNames(error))

    const job = await runJob(afterSleep(print), Object.assign(new Error('down'), { response: { status: 503 } }))

    expect(job.result).toContain('"response":"[not stored]"')
  })
})

describe('a value in a dropped field', () => {
  const errorWith = (fields: object): Error => Object.assign(new Error('down'), fields)
  const inheriting = (fields: object): Error => Object.setPrototypeOf(new Error('down'), fields) as Error
  const at = (error: unknown, path: string): unknown => path.split('.').reduce((value, name) => Reflect.get(value!, name), error)
  const flags = Object.fromEntries(Array.from({ length: 60 }, (_, index) => [`isFlag${index}`, true]))

  it.each<[string, string, unknown, unknown]>([
    ['an inherited number', 'status', inheriting({ status: 404 }), 404],
    ['an inherited text', 'type', inheriting({ type: 'card' }), 'card'],
    ['a getter', 'status', new ApiError(), 503],
    ['a hidden number', 'errno', Object.defineProperty(new Error(), 'errno', { value: -2 }), -2],
    ['a nested number', 'response.status', new ApiError(), 503],
    ['a deep boolean', 'response.data.error.isFinal', errorWith({ response: { data: { error: { isFinal: false } } } }), false],
    ['an infinite number', 'limits.wait', errorWith({ limits: { wait: Infinity } }), Infinity],
    ['the length of a list', 'bounced.length', new ApiError(), 2],
    ['the status of a Response', 'response.status', errorWith({ response: new Response('', { status: 429 }) }), 429],
    ['a status that the response lacks', 'response.statusCode', new ApiError(), undefined],
    ['a status after many other values', 'response.status', errorWith({ config: flags, response: { status: 502 } }), 502],
    ['a status in a cause', 'cause.response.status', new Error('no sale', { cause: new ApiError() }), 503],
  ])('is the same in a replay: %s', async (_, path, thrown, expected) => {
    const read = afterSleep((error) => [at(error, path)])

    expect(await runJob(read, thrown)).toMatchObject({ state: 'completed', result: [expected] })
  })

  it('stays out of the own fields of a replayed error if it was inherited', async () => {
    const { result } = await runJob(afterSleep(Object.keys), inheriting({ name: 'NotFound', status: 404 }))

    expect(result).toEqual(['name', 'message'])
  })

  it.each<[string, string, unknown]>([
    ['text beside a number', 'response.body', errorWith({ response: { status: 503, body: 'hunter2' } })],
    ['hidden text', 'token', Object.defineProperty(new Error(), 'token', { value: 'hunter2' })],
    ['a key that is data', 'seen.hunter2@example', errorWith({ seen: { 'hunter2@example': true } })],
    ['bytes', 'body.0', errorWith({ body: Buffer.from('hunter2') })],
    ['past the bound', 'config.isFlag59', errorWith({ config: flags })],
  ])('is not stored, and fails a replay that reads it: %s', async (_, path, thrown) => {
    const read = afterSleep((error) => at(error, path))

    const { state, stored } = await runJob(read, thrown)

    expect({ state, isStored: stored.includes('hunter2') }).toEqual({ state: 'failed', isStored: false })
  })

  it('does not let a replay pass on the object around it', async () => {
    const read = afterSleep((error) => JSON.stringify(at(error, 'response.data')))

    expect(await runJob(read, errorWith({ response: { data: { id: 1, name: 'ada' } } }))).toMatchObject({ state: 'failed' })
  })

  it('is kept beside getters that fail, cycles, and nested getters, which are not called', async () => {
    const load = vi.fn()
    const response = Object.defineProperty({ status: 503 }, 'owner', { get: load, enumerable: true })
    class Awkward extends Error {
      readonly response = Object.assign(response, { self: response })
      get broken(): never {
        throw new Error('not available')
      }
      get body(): Promise<never> {
        return Promise.reject(new Error('already read'))
      }
    }
    const read = afterSleep((error) => error.response.status)

    expect(await runJob(read, new Awkward())).toMatchObject({ result: 503 })
    expect(load).not.toHaveBeenCalled()
  })

  describe('of an inherited getter', () => {
    class Declined extends Error {
      readonly #token = 'hunter2'
      readonly #response = new Response('{"reason":"declined"}', { status: 503 })
      get isRetryable(): boolean {
        return [429, 503].includes(this.#response.status)
      }
      get response(): Response {
        return this.#response
      }
      get body(): Promise<unknown> {
        return this.#response.json()
      }
      readonly request = { headers: { authorization: 'Bearer hunter2', 'x-grade': 'd', 'x-note': '' } }
      get note(): string {
        return ''
      }
      get authorization(): string {
        return this.request.headers.authorization
      }
      get kind(): string {
        return 'declined'
      }
      get token(): string {
        return this.#token
      }
    }

    it.each([
      ['isRetryable', true],
      ['kind', 'declined'],
      ['note', ''],
      ['response.status', 503],
    ])('is the same in a replay if the handler has read it before its next step: %s', async (path, expected) => {
      const read: Use = async (error, job) => {
        const value = at(error, path)
        await job.sleep('wait', 1_000)
        return value
      }

      expect(await runJob(read, new Declined())).toMatchObject({ state: 'completed', result: expected })
    })

    it('is not stored if it is nested text', async () => {
      const read: Use = (error, job) => job.sleep('wait', String(at(error, 'authorization')).length * 60_000)

      const { stored } = await runJob(read, new Declined())

      expect(stored.includes('hunter2')).toBe(false)
    })

    it.each([
      [127, true],
      [128, false],
    ])('shares the bound of other values, so after %i errors it is kept: %s', (earlier, isKept) => {
      const thrown = new Declined()
      const serializer = new Serializer()
      const { copy, encode } = copyStepError(encodeStepError(thrown, serializer, earlier), serializer, thrown, earlier)

      at(copy, 'kind')

      expect(encode().includes('declined')).toBe(isKept)
    })

    it('is neither computed nor stored unless the handler asks for it', async () => {
      const thrown = new Declined()

      const { stored } = await runJob((_, job) => job.sleep('wait', 60_000), thrown)

      expect(stored.includes('hunter2')).toBe(false)
      expect(await thrown.body).toEqual({ reason: 'declined' })
    })
  })

  it('is kept in a replayed error that causes another one, whose getter reads what was dropped', async () => {
    class Wrapped extends Error {
      get headers(): object {
        return (this.cause as ApiError).response.headers
      }
    }
    const fallBack: Use = async (cause, job) => {
      const error = await job.step('fallback', () => Promise.reject(new Wrapped('', { cause }))).catch((error: unknown) => error)
      await job.sleep('wait again', 500)
      return at(error, 'cause.response.status')
    }

    const { state, result, error } = await runJob(afterSleep(fallBack))

    expect({ state, result, error }).toEqual({ state: 'completed', result: 503 })
  })

  it('is still listed as dropped, for workers that do not know such values', () => {
    const stored = JSON.parse(encodeStepError(new ApiError(), new Serializer())) as object

    expect(stored).toMatchObject({ '~dropped': { response: 'object', status: 'inherited value' } })
    expect(Object.keys(stored).filter((key) => !key.startsWith('~'))).toEqual(['name', 'message', 'body', 'retryAfter'])
  })

  it('leaves room for the errors of 999 steps', () => {
    const thrown = errorWith({ config: flags, response: { status: 502 } })

    const stored = Array.from({ length: 999 }, (_, earlier) => encodeStepError(thrown, new Serializer(), earlier))

    expect(stored.join('').length).toBeLessThan(300_000)
    expect(stored[127]).toContain('"response.status":502')
    expect(stored[128]).not.toContain('~kept')
  })
})

it.each([
  [5_000, 5_000],
  [20_000, 8_001],
])('every attempt sees the same message, if it has %i characters', async (length, seen) => {
  const use: Use = async (error, job) => [await job.step('first', () => error.message.length), error.message.length]
  const replaying: Use = (error, job) =>
    Promise.resolve(use(error, job)).then((both) => job.sleep('wait', 1_000).then(() => both))

  expect(await runJob(replaying, new Error('x'.repeat(length)))).toMatchObject({ result: [seen, seen] })
})

it('every attempt sees the same text as a cause', async () => {
  const use: Use = async ({ cause }, job) => {
    const first = await job.step('first', () => String(cause).length)
    await job.sleep('wait', 1_000)
    return String(cause).length - first
  }

  expect(await runJob(use, new Error('down', { cause: 'x'.repeat(2_000) }))).toMatchObject({ result: 0 })
})

it('a replay can log a long stack that is an ordinary field', async () => {
  const use = afterSleep((error) => error.stack!.startsWith('at'))

  expect(await runJob(use, { message: 'down', stack: 'at x\n'.repeat(500) })).toMatchObject({ result: true })
})

it('many long messages fit into one job', async () => {
  const fail = () => Promise.reject(new Error('x'.repeat(9_000)))
  const { shop, queue } = await openShop()
  await queue.work(async (job) => {
    for (let item = 0; item < 150; item++) await job.step(`item ${item}`, fail).catch(() => {})
  })

  const { id } = await queue.add('order')
  for (let round = 0; round < 200; round++) await shop.pass(1)

  expect(await queue.get(id)).toMatchObject({ state: 'completed' })
})

it('a replay that looks into a list of errors that was cut fails the job', async () => {
  const thrown = new AggregateError(Array.from({ length: 12 }, (_, index) => new Error(`down ${index}`)))
  const use: Use = (error) => error.errors.length === 12

  expect(await runJob(use, thrown)).toMatchObject({ result: true })
  expect(await runJob(afterSleep(use), thrown)).toMatchObject({ state: 'failed' })
})

it('a field that is NaN stays so in a replay', async () => {
  expect(await runJob(afterSleep((error) => Number.isNaN(error.retryAfter)))).toMatchObject({ result: true })
})

it("a library's marker stays in a replay", async () => {
  const marker = Symbol.for('library.error')
  const use = afterSleep((error) => Reflect.get(error, marker))

  expect(await runJob(use, Object.assign(new Error('down'), { [marker]: true }))).toMatchObject({ result: true })
})

it.each<[string, unknown, (error: Error) => unknown]>([
  ['a list as its message', { message: ['taken'] }, ({ message }) => Array.isArray(message)],
  ['a list as its cause', new Error('down', { cause: ['taken'] }), ({ cause }) => Array.isArray(cause)],
  ['a long chain of causes', chainOf(9), (error) => depthOf(error) === 9],
])('an error has %s in the attempt in which the step failed', async (_, thrown, read) => {
  expect(await runJob(read, thrown)).toMatchObject({ result: true })
})

it('an error with inherited fields can be stored in a resource', async () => {
  const serializer = new Serializer()
  const store: Use = (error) => serializer.readObject<Error>(serializer.encode(error)).message

  expect(await runJob(store, new DOMException('too slow', 'TimeoutError'))).toMatchObject({ result: 'too slow' })
})

function chainOf(length: number): Error {
  return new Error('down', length === 1 ? {} : { cause: chainOf(length - 1) })
}

function depthOf(error: unknown): number {
  return error instanceof Error ? 1 + depthOf(error.cause) : 0
}

describe.each<[string, (use: Use) => Use]>([
  ['its attempt', (use) => use],
  ['a replay', afterSleep],
])('an error that the handler passes on in %s', (_, when) => {
  const secret = { authorization: 'hunter2' }

  it.each([
    ['a list of errors', Object.assign(new Error('down'), { errors: [secret] })],
    [
      'a deep cause',
      [1, 2, 3, 4, 5].reduce<Error>((cause) => new Error('down', { cause }), Object.assign(new Error(), { secret })),
    ],
  ])('is stored without %s', async (_, thrown) => {
    const job = await runJob(
      when((error) => ({ error })),
      thrown,
    )

    expect(job.state).toBe('completed')
    expect(job.stored.includes('hunter2')).toBe(false)
  })

  it('is logged although it has a field named error', async () => {
    const print = vi.fn()
    const log: Use = (error) => loggerOf({ warn: print, error: print }, 'logger').warn('failed', error)

    const job = await runJob(when(log), Object.assign(new Error('down'), { error: secret }))

    expect([job.state, print.mock.calls.length > 0]).toEqual(['completed', true])
  })
})

const failures = (count: number) => Array.from({ length: count }, () => new Error('down'))

it.each([
  ['a long list', new AggregateError(failures(9))],
  ['nested lists', new AggregateError(Array.from({ length: 6 }, () => new AggregateError(failures(4))))],
])('a later step may fail with a replayed error as its cause, which has %s', async (_, thrown) => {
  const fallBack: Use = (cause, job) => job.step('fallback', () => Promise.reject(new Error('down too', { cause })))

  const { state, error } = await runJob(afterSleep(fallBack), thrown)

  expect([state, error?.message]).toEqual(['retrying', 'down too'])
})
