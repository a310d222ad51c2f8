import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import type { InputSchema } from '../src/definition.ts'
import { type DefinedResourceType, defineResource } from '../src/index.ts'
import { Machine } from './machines.ts'

function shopWith(schema: InputSchema) {
  return defineResource({
    name: 'shop',
    state: { orders: 0 },
    input: { place: schema, quote: schema },
    commands: { place: (c, _order) => ++c.state.orders },
    queries: { quote: (_c, _order) => 10 },
  })
}

/** A member with this definition, and the warnings that it logs. */
function openMember(type: DefinedResourceType) {
  const machine = new Machine(type)
  const warnings: string[] = []
  machine.manager.attach({ publish: () => {}, warn: (message) => void warnings.push(message) })

  return { machine, warnings }
}

interface Calls {
  readonly member: InputSchema
  /** @default the member's schema */
  readonly caller?: InputSchema
  readonly input: unknown
}

/** What a member logs for three equal commands, all of which must succeed. */
function warningsFor({ member, caller = member, input }: Calls): string[] {
  const { machine, warnings } = openMember(shopWith(member))
  const Caller = shopWith(caller)

  const results = [1, 2, 3].map(() => machine.submit(Caller.command('place', input)))

  expect(results).toEqual([1, 2, 3])
  return warnings
}

const id = z.string()
const before = z.object({ id })
const after = z.object({ id, address: z.string().optional() })
const order = { id: '1', address: 'Elm Street' }

describe("a field that the member's schema drops", () => {
  it.each<[string, Calls]>([
    ['at the top', { member: before, caller: after, input: order }],
    ['in an array', { member: z.array(before), caller: z.array(after), input: [{ id: '0' }, order] }],
    ['in a strict object', { member: z.strictObject({ order: before }), caller: z.object({ order: after }), input: { order } }],
    ['in a record', { member: z.record(id, before), caller: z.record(id, after), input: { 'Elm Street': order } }],
    ['whose value is null', { member: before, caller: z.any(), input: { id: '1', address: null } }],
    ['with valibot', { member: v.object({ id: v.string() }), caller: after, input: order }],
  ])('is reported once, without any data: %s', (_, calls) => {
    const warnings = warningsFor(calls)

    expect(warnings).toEqual([expect.stringMatching(/^the input of 'place' of shop had the field "address", /)])
    expect(warnings[0]).not.toContain('Elm Street')
  })

  it('is reported even if every object inherits its name', () => {
    const warnings = warningsFor({ member: before, caller: z.any(), input: { id: '1', valueOf: 7 } })

    expect(warnings).toEqual([expect.stringContaining('"valueOf"')])
  })

  it('has its name escaped and shortened', () => {
    const name = `\n\u001b\u009b\u202e${'x'.repeat(10_000)}`

    const [warning] = warningsFor({ member: before, caller: z.any(), input: { id: '1', [name]: 1 } })

    expect(warning).toContain(String.raw`"\n\u001b\u009b\u202exxx`)
    expect(warning!.length).toBeLessThan(500)
  })

  it('is reported for each operation and by each member, although they share the definition', () => {
    const Member = shopWith(before)
    const Caller = shopWith(after)

    for (const { machine, warnings } of [openMember(Member), openMember(Member)]) {
      machine.submit(Caller.command('place', { id: '1' }))
      machine.submit(Caller.command('place', order))
      machine.submit(Caller.query('quote', order))

      expect(warnings).toEqual([expect.stringContaining("'place'"), expect.stringContaining("'quote'")])
    }
  })
})

const withFaultyGetter = {
  get id(): never {
    throw new TypeError('not loaded')
  },
}

it.each<[string, Calls]>([
  ['a new field that is not sent', { member: before, caller: after, input: { id: '1', address: undefined } }],
  ['an older caller', { member: z.object({ id, note: z.string().default('') }), caller: before, input: { id: '1' } }],
  ['a schema that keeps unknown fields', { member: z.looseObject({ id }), caller: after, input: order }],
  ['a field that both schemas drop', { member: before, input: order }],
  ['a transform that renames', { member: after.transform((given) => ({ key: given.id })), input: order }],
  ['a transform that picks', { member: after.transform((given) => ({ id: given.id })), input: order }],
  ['a transform that removes items', { member: z.array(after).transform((all) => all.slice(1)), input: [order, { id: '2' }] }],
  ['a transform to an object that throws', { member: after.transform(() => withFaultyGetter), input: order }],
  ['dates and bytes', { member: z.tuple([z.date(), z.instanceof(Uint8Array)]), input: [new Date(0), new Uint8Array(3)] }],
])('nothing is reported for %s', (_, calls) => {
  expect(warningsFor(calls)).toEqual([])
})

it('a transform that drops fields runs one extra time in all, not for each call', () => {
  let runs = 0
  const countingSchema = z.any().transform((given: unknown) => ({ given, runs: ++runs }))

  warningsFor({ member: countingSchema, caller: z.any(), input: order })

  expect(runs).toBe(4)
})
