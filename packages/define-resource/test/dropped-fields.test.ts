import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import type { InputSchema } from '../src/definition.ts'
import { defineResource } from '../src/index.ts'
import { receivedInput } from '../src/input.ts'
import { forged } from './clusters.ts'
import { Machine, thrownBy } from './machines.ts'

function shopWith(schema: InputSchema) {
  return defineResource({
    name: 'shop',
    state: { orders: 0 },
    input: { place: schema, quote: schema },
    commands: { place: (c, _order) => ++c.state.orders },
    queries: { quote: (_c, _order) => 10 },
  })
}

interface Calls {
  readonly member: InputSchema
  /** @default the member's schema */
  readonly caller?: InputSchema
  readonly input: unknown
}

/** The results or errors of a command and a query. */
function outcomesOf({ member, caller = member, input }: Calls): unknown[] {
  const machine = new Machine(shopWith(member))
  const Caller = shopWith(caller)

  return [Caller.command('place', input), Caller.query('quote', input)].map((call) => thrownBy(() => machine.submit(call)))
}

const id = z.string()
const address = z.string().optional()
const before = z.object({ id })
const after = z.object({ id, address })
const order = { id: '1', address: 'Elm Street' }

const numbered = z.object({ id: id.transform(Number) })
const renaming = before.transform((given) => ({ key: given.id }))
const other = z.object({ n: z.int(), address })

describe("a field that the member's schema would drop", () => {
  it.each<[string, Calls]>([
    ['at the top', { member: before, caller: after, input: order }],
    ['in an array', { member: z.array(before), caller: z.array(after), input: [{ id: '0' }, order] }],
    ['in a strict object', { member: z.strictObject({ order: before }), caller: z.object({ order: after }), input: { order } }],
    ['in a record', { member: z.record(id, before), caller: z.record(id, after), input: { 'Elm Street': order } }],
    ['whose value is null', { member: before, caller: z.any(), input: { id: '1', address: null } }],
    ['with valibot', { member: v.object({ id: v.string() }), caller: after, input: order }],
    ['beside a default', { member: before.extend({ note: id.default('') }), caller: after, input: order }],
    ['beside a transformed field', { member: numbered, caller: numbered.extend({ address }), input: order }],
    ['under a transform that only the member has', { member: renaming, caller: after, input: order }],
    [
      'under a transform to text',
      { member: before.transform(({ id }) => id), caller: after.transform((given) => JSON.stringify(given)), input: order },
    ],
    ['in a union', { member: z.union([other, numbered]), caller: z.union([other, numbered.extend({ address })]), input: order }],
  ])('is refused by name, without any data: %s', (_, calls) => {
    const message = expect.stringMatching(/^(?!.*Elm).* would drop its field "address"/)
    const refusal = { code: 'COPYCAT_INVALID_INPUT', outcome: 'not-applied', message }

    expect(outcomesOf(calls)).toMatchObject([refusal, refusal])
  })

  it('is refused even if every object inherits its name', () => {
    const [error] = outcomesOf({ member: before, caller: z.any(), input: { id: '1', valueOf: 7 } })

    expect(String(error)).toContain('"valueOf"')
  })

  it('has its name escaped and shortened', () => {
    const name = `\n\u001b\u009b\u202e${'x'.repeat(10_000)}`

    const [error] = outcomesOf({ member: before, caller: z.any(), input: { id: '1', [name]: 1 } })

    expect(String(error)).toContain(String.raw`"\n\u001b\u009b\u202exxx`)
    expect(String(error).length).toBeLessThan(500)
  })

  it("is refused from a caller that doesn't say what it drops, unless the same schema would have sent it", () => {
    const placeWith = (schema: InputSchema): unknown => new Machine(shopWith(schema)).submit(forged('place', { input: order }))

    expect(() => placeWith(before)).toThrow('"address"')
    expect(placeWith(renaming)).toBe(1)
    expect(placeWith(z.object({ id: z.any().transform(() => new Temporal.Instant(0n)) }))).toBe(1)
  })
})

const withFaultyGetter = {
  get id(): never {
    throw new TypeError('not loaded')
  },
}

let ticks = 0
const trimming = (given: typeof order): object => Object.assign(given, { id: given.id.trim() })

it.each<[string, Calls]>([
  ['a new field that is not sent', { member: before, caller: after, input: { id: '1', address: undefined } }],
  ['an older caller', { member: z.object({ id, note: z.string().default('') }), caller: before, input: { id: '1' } }],
  ['a schema that keeps unknown fields', { member: z.looseObject({ id }), caller: after, input: order }],
  ['a field that both schemas drop', { member: before, input: order }],
  ['a transform that renames', { member: renaming, input: order }],
  ['a new transform that renames', { member: renaming, caller: before, input: order }],
  ['a new transform that wraps', { member: z.any().transform((given: unknown) => [given]), caller: after, input: order }],
  ['a transform that picks', { member: after.transform((given) => ({ id: given.id })), input: order }],
  ['a transform that stamps the time', { member: before.transform((given) => ({ ...given, at: ++ticks >> 1 })), input: order }],
  ['a transform that changes its input', { member: z.preprocess(trimming, numbered), input: { ...order } }],
  ['a transform that removes items', { member: z.array(after).transform((all) => all.slice(1)), input: [order, { id: '2' }] }],
  ['a transform to an object that throws', { member: after.transform(() => withFaultyGetter), input: order }],
  ['dates and bytes', { member: z.tuple([z.date(), z.instanceof(Uint8Array)]), input: [new Date(0), new Uint8Array(3)] }],
])('nothing is refused for %s', (_, calls) => {
  expect(outcomesOf(calls)).toEqual([{ returned: 1 }, { returned: 10 }])
})

describe('a schema whose output contains a promise', () => {
  const validate = (given: unknown) => ({ value: { ...(given as object), id: Promise.reject(new Error('no such id')) } })
  const morphing: InputSchema = { '~standard': { validate } }

  it('is refused by the caller', () => {
    expect(() => shopWith(morphing).command('place', order)).toThrow('its schema is asynchronous')
  })

  it('is refused by the member', () => {
    const [error] = outcomesOf({ member: morphing, caller: after, input: order })

    expect(error).toMatchObject({ code: 'COPYCAT_INVALID_INPUT', message: expect.stringContaining('asynchronous') })
  })

  it.each([
    ['in a field that it adds', order, (given: unknown) => ({ ...(given as object), user: Promise.resolve('Ada') })],
    ['in an object that it makes of a string', 'Ada', (given: unknown) => ({ user: Promise.resolve(given) })],
  ])('is refused by the member %s', (_, input, morph) => {
    const member: InputSchema = { '~standard': { validate: (given) => ({ value: morph(given) }) } }

    const [error] = outcomesOf({ member, caller: z.any(), input })

    expect(error).toMatchObject({ code: 'COPYCAT_INVALID_INPUT', message: expect.stringContaining('asynchronous') })
  })
})

it('an input of more than 100,000 parts is too large, and not worth a retry', () => {
  const [error] = outcomesOf({ member: z.any(), input: Array(100_001).fill(0) })

  expect(error).toMatchObject({ code: 'COPYCAT_TOO_LARGE', retryable: false, message: expect.stringContaining('100000 parts') })
})

describe('an item of a list', () => {
  it("is refused if the member's tuple would drop it", () => {
    const calls = { member: v.tuple([v.string()]), caller: v.tuple([v.string(), v.number()]), input: ['seat', 2] }

    expect(outcomesOf(calls)).toMatchObject([{ code: 'COPYCAT_INVALID_INPUT' }, { code: 'COPYCAT_INVALID_INPUT' }])
  })

  const text = v.string()
  const number = v.number()
  const named = (tuple: v.GenericSchema<unknown, unknown[]>): InputSchema =>
    v.pipe(
      tuple,
      v.transform(([name]) => ({ name })),
    )

  it.each<[string, InputSchema, InputSchema]>([
    ['before an absent one', v.tuple([text]), v.tuple([text, number, v.optional(number)])],
    ['before a transform', named(v.tuple([text])), named(v.tuple([text, number]))],
    ['before a transform that only the member has', named(v.tuple([text])), v.tuple([text, number])],
  ])('is refused if the member would drop it %s', (_, member, caller) => {
    const refusal = { code: 'COPYCAT_INVALID_INPUT', message: expect.stringMatching(/would drop its field .1./) as string }

    expect(outcomesOf({ member, caller, input: ['seat', 2] })).toMatchObject([refusal, refusal])
  })

  it('may be unread before an absent one if the caller watches only the very last item', () => {
    const sent = { input: ['seat', 2, undefined], dropped: [] }

    expect(receivedInput('place', named(v.tuple([text])), sent)).toEqual({ name: 'seat' })
  })

  it('may be unread if a caller that reports no items can have the same transform', () => {
    const member = z.object({ euros: z.number() }).transform(({ euros }) => ({ cents: euros * 100 }))
    const sent = { input: { euros: 2, tags: ['a', 'b'] }, dropped: ['?tags'] }

    expect(receivedInput('place', member, sent)).toEqual({ cents: 200 })
  })

  it.each<[string, InputSchema]>([
    ['a tuple that the caller has too', v.tuple([v.string()])],
    ['a tuple and a transform that the caller has too', named(v.tuple([text]))],
    ['a filter', z.array(z.string()).transform((items) => items.filter((item) => item !== 'b').map((item) => `${item}!`))],
    ['a count', z.any().transform((items: string[]) => ({ count: items.length }))],
  ])('may be dropped by %s', (_, member) => {
    expect(outcomesOf({ member, input: ['a', 'b'] }).filter(Error.isError)).toEqual([])
  })
})
