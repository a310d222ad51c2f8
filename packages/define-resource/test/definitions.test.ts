import { ResourceClient } from '@copycat/core'
import { ResourceManager } from '@copycat/resource-manager'
import { StateMachineClient } from '@copycat/resource-manager/testing'
import { VoidEntryError } from '@copycat/state-machine/runtime'
import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { defineResource, table } from '../src/index.ts'
import { forged, send } from './clusters.ts'
import { Machine } from './machines.ts'

const nothing = (): void => {}
const valid = { name: 'a', state: { rows: table() }, timers: { ring: nothing }, commands: { put: nothing } }
const Valid = defineResource(valid)

describe('defineResource', () => {
  it.each<[object, RegExp]>([
    [{ name: 'a b' }, /option name must be 1 to 64/],
    [{ comands: {} }, /comands/],
    [{ state: { m: new Map() } }, /^state\.m must be plain data.*contains an instance of Map.*table\(\)$/],
    [{ state: { m: { inner: table() } } }, /state\.m\.inner must be plain data/],
    [{ state: { m: { [Symbol('id')]: 1 } } }, /^state\.m\[Symbol\(id\)\] cannot be stored/],
    [{ commands: { withOptions: nothing } }, /a name that the resource already has/],
    [{ commands: { 'defined.timer': nothing } }, /names of up to 48 letters/],
    [{ commands: { put: 1 } }, /commands\.put/],
    [{ commands: { put: async () => {} } }, /^commands\.put must not be async/],
    [{ timers: { ring: async () => {} } }, /^timers\.ring must not be async/],
    [{ onSessionEnd: async () => {} }, /^onSessionEnd must not be async/],
    [{ commands: { put: (_c: unknown, _sku: string, _n: number) => {} } }, /^commands\.put takes one input: pass an object/],
    [{ queries: { put: nothing } }, /a name that the resource already has/],
    [{ input: { putt: z.number() } }, /only the names of commands and queries/],
    [{ input: { put: {} } }, /must be a Standard Schema/],
    [{ errors: ['COPYCAT_NOT_LEADER'] }, /do not start with COPYCAT_/],
    [{ allowedOverQuota: ['putt'] }, /must list command names/],
    [{ version: 0 }, /option version/],
    [{ migrations: { 2: nothing } }, /from 2 up to the version option/],
    [{ version: 2, migrations: { 1: nothing } }, /from 2 up to the version option/],
    [{ version: 2, migrations: { 2: async () => {} } }, /^migrations\.2 must not be async/],
  ])('refuses %o', (change, message) => {
    expect(() => defineResource({ ...valid, ...change })).toThrow(message)
  })

  it('gives methods that refuse a second input', async () => {
    const resource = await new ResourceClient(new StateMachineClient(new ResourceManager([Valid]))).create('/a', Valid)

    await expect(resource.put(undefined, 10 as never)).rejects.toThrow(/^put takes one input: pass an object/)
  })
})

describe.each([
  ['zod', z.object({ id: z.string().default(() => crypto.randomUUID()) }), z.string().transform(Number)],
  ['valibot', v.object({ id: v.optional(v.string(), () => crypto.randomUUID()) }), v.pipe(v.string(), v.transform(Number))],
])('a schema of %s', (_library, withDefault, changing) => {
  const Ids = defineResource({
    name: 'ids',
    state: {},
    input: { make: withDefault, peek: withDefault, parse: changing },
    commands: { make: (_c, { id }) => id, parse: (_c, number) => number },
    queries: { peek: (_c, { id }) => id },
  })
  const open = () => new ResourceClient(new StateMachineClient(new ResourceManager([Ids]))).create('/ids', Ids)

  it('draws a random default at the caller, or on the server if the caller has not', async () => {
    const ids = await open()

    expect(Ids.command('make', {})).toHaveProperty('input.id.length', 36)
    expect(await send(ids, forged('make', { input: {} }))).toHaveLength(36)
    expect(await send(ids, forged('peek', { input: {} }, 'query'))).toHaveLength(36)
  })

  it('names the field that is wrong', async () => {
    const ids = await open()

    await expect(ids.make({ id: 1 as never })).rejects.toThrow(/input of 'make' is invalid: id: /)
  })

  it('may transform the input into another type', async () => {
    const resource = await open()

    expect(await resource.parse('1')).toBe(1)
  })

  it('cannot be bypassed by a client that guesses the id of a resource that the leader has not applied yet', async () => {
    const manager = new ResourceManager([Ids])
    const admitted: Uint8Array[] = []
    const admit = manager.admit.bind(manager)
    manager.admit = (bytes, start, end) => {
      admitted.push(bytes.slice(start, end))
      return admit(bytes, start, end)
    }

    const resource = await new ResourceClient(new StateMachineClient(manager)).create('/ids', Ids)
    await resource.make({})
    const behind = new ResourceManager([Ids])
    const command = admitted.at(-1)!

    // That leader logs the call as it is. By the time it is applied, the resource exists.
    expect(behind.admit(command, 0, command.length)).toBeUndefined()
    expect(() => manager.command(command, 0, command.length, { index: 9, time: 2_000_000 }, 1)).toThrow(VoidEntryError)
  })
})

describe("a handler gets the output of the leader's schema", () => {
  const shop = (order: z.ZodType) =>
    defineResource({ name: 'shop', state: {}, input: { order }, commands: { order: (_c, input) => input } })
  const plain = z.object({ price: z.number() })
  const withCount = plain.extend({ count: z.number().default(1) })
  const inCents = z.object({ price: z.number().transform((euros) => 100 * euros) })

  it.each([
    ['with a default that the caller lacks', withCount, plain, { price: 2, count: 1 }],
    ['transformed only once', inCents, inCents, { price: 200 }],
  ])('%s', (_name, leader, caller, expected) => {
    const machine = new Machine(shop(leader))
    const command = shop(caller).command('order', { price: 2 })

    expect(machine.submit(command)).toEqual(expected)
  })
})
