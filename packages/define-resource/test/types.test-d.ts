// Compiled and never run. The compiler fails if an expected error does not occur.
import type { Copycat } from '@copycat/core'
import * as v from 'valibot'
import { expectTypeOf } from 'vitest'
import { z } from 'zod'
import { defineResource, event, table } from '../src/index.ts'
import { Outbox } from './outbox.ts'
import { Seats } from './seats.ts'

declare const copycat: Copycat

const seats = await copycat.create('/seats', Seats)
expectTypeOf(await seats.hold({ seats: ['7B'], ms: 5 }, { timeout: 100 })).toEqualTypeOf<number>()
expectTypeOf(await seats.owner('7B', { consistency: 'SERIALIZABLE' })).toEqualTypeOf<string | undefined>()

await seats.on('freed', (value) => expectTypeOf(value).toEqualTypeOf<{ seat: string }>())
// @ts-expect-error a field is missing
await seats.hold({ seats: ['7B'] })
// @ts-expect-error a command has no consistency
await seats.hold({ seats: ['7B'], ms: 5 }, { consistency: 'SERIALIZABLE' })
// @ts-expect-error a timer is no command
expectTypeOf(seats.expire)

// @ts-expect-error there is no such event
await seats.on('sold', () => {})
// @ts-expect-error there is no such code
Seats.failed(undefined, 'TAKNE')
await copycat.transaction(async (t) => {
  expectTypeOf(t.on(seats).book({ seat: '1', name: (await t.on(seats).owner('2')) ?? '' })).toBeVoid()
  // @ts-expect-error the input is an object
  t.on(seats).book('1')
})

defineResource({
  name: 'uses',
  state: {},
  uses: { outbox: { path: '/outbox', type: Outbox } },
  commands: {
    write(c) {
      expectTypeOf(c.uses.outbox.post('a')).toBeVoid()
      // @ts-expect-error the text is a string
      c.uses.outbox.post(1)
      // @ts-expect-error a handler cannot read
      expectTypeOf(c.uses.outbox.list)
      // @ts-expect-error there is no such resource
      expectTypeOf(c.uses.inbox)
    },
  },
  // @ts-expect-error a query cannot write
  queries: { read: (c) => expectTypeOf(c.uses) },
})

const WithValibot = defineResource({
  name: 'valibot',
  state: { n: 0, rows: table<{ tags: string[] }>() },
  events: { emptied: event(), added: event<number>() },
  errors: ['FULL'],
  input: { add: v.object({ by: v.optional(v.number(), 1) }) },
  timers: { tick: (c, key) => c.timers.tick.set(key, { after: 1 }) },
  allowedOverQuota: ['reset'],
  commands: {
    add(c, { by }) {
      expectTypeOf(by).toEqualTypeOf<number>()

      c.state.rows.get('a')!.tags[0] = 'x'
      // @ts-expect-error there is no such timer
      expectTypeOf(c.timers.tock)

      // @ts-expect-error a timer has one time
      c.timers.tick.set('a', { after: 1, at: 1 })
      // @ts-expect-error the event has a value
      c.emit('added')
      // @ts-expect-error there is no such code
      if (by > 9) c.fail('FUL')

      return (c.state.n += by)
    },
    reset: (c) => c.emit('emptied'),
  },
  queries: {
    // @ts-expect-error a query cannot write a field
    field: (c) => (c.state.n = 1),
    // @ts-expect-error a query cannot write a row
    row: (c) => expectTypeOf(c.state.rows.delete),
  },
})
const withValibot = await copycat.create('/valibot', WithValibot)
expectTypeOf(await withValibot.add({})).toEqualTypeOf<number>()

await withValibot.reset()
// @ts-expect-error the field is a number
await withValibot.add({ by: '1' })

defineResource({
  name: 'zod',
  state: {},
  input: { add: z.number() },
  // @ts-expect-error the handler takes another input than its schema gives
  commands: { add: (_c, text: string) => text },
})

const WithoutSchemas = defineResource({
  name: 'plain',
  state: { last: 0 },
  commands: { next: (c) => ++c.state.last, skip: (c, count: number) => (c.state.last += count) },
})
// @ts-expect-error there is no such command
defineResource({ name: 'typo', state: {}, commands: { next: () => 1 }, allowedOverQuota: ['nest'] })
const plain = await copycat.create('/plain', WithoutSchemas)
expectTypeOf(await plain.next()).toEqualTypeOf<number>()

// @ts-expect-error the input is missing
await plain.skip()
// @ts-expect-error there are no queries
expectTypeOf(plain.anything)

const Untyped = defineResource({ name: 'untyped', state: {}, commands: { take: (_c, _input) => 1 } })
const untyped = await copycat.create('/untyped', Untyped)
// @ts-expect-error the input has no type
await untyped.take({ seat: 'A1' })
expectTypeOf<keyof Parameters<typeof untyped.take>[0]>().toEqualTypeOf<'give the input of the handler a type or a schema'>()

defineResource({
  name: 'mistakes',
  state: { n: 0 },
  errors: ['NO'],
  commands: {
    // @ts-expect-error a handler is synchronous
    later: async (c) => {
      await Promise.resolve()
      return ++c.state.n
    },
    // @ts-expect-error a handler has one input
    restock: (c, _sku: string, n: number) => (c.state.n += n),
    refuse: (c) => c.fail('NO'),
    parse: (_c, text: string): ReturnType<typeof JSON.parse> => JSON.parse(text) as unknown,
  },
  // @ts-expect-error a handler is synchronous
  queries: { read: (c) => Promise.resolve(c.state.n) },
})
