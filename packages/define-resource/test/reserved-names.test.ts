import { Resource } from '@copycat/core'
import { createFixture } from '@copycat/resource-manager/testing'
import { describe, expect, expectTypeOf, it } from 'vitest'
import { defineResource, event } from '../src/index.ts'

// This list must never grow, because an application may use any other name.
const reserved = [
  ...['on', 'path', 'withOptions', 'waitUntilCreated', 'supportsRetention', 'then'],
  ...['subscribe', 'unsubscribe', 'endSubscriptions'],
  ...Object.getOwnPropertyNames(Object.prototype),
]

const fields = Object.keys(new (class extends Resource {})(undefined as never))
const members = [...fields, ...Object.getOwnPropertyNames(Resource.prototype)]
const helpers = members.filter((name) => !reserved.includes(name) && !name.startsWith('~'))

describe('the name of an operation', () => {
  it.each(reserved)('cannot be %s', (name) => {
    const define = (): unknown => defineResource({ name: 'forms', state: {}, commands: { [name]: () => {} } })

    expect(define).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', value: name }))
  })

  it.each(helpers)('can be %s, and calls, events and transactions still work', async (name) => {
    const Forms = defineResource({
      name: 'forms',
      state: { count: 0 },
      events: { counted: event<number>() },
      commands: { [name as 'command']: (c) => c.emit('counted', ++c.state.count) },
      queries: { count: (c) => c.state.count },
    })
    const { parties } = await createFixture(Forms, 1)
    const { copycat, resource: forms } = parties[0]!
    const heard: number[] = []
    await forms.waitUntilCreated()
    await forms.on('counted', (count) => heard.push(count))

    await forms.withOptions({ timeout: 1_000 })[name as 'command']()
    await copycat.transaction((t) => t.on(forms)[name as 'command']())

    expect(await forms.count()).toBe(2)
    expect(heard).toEqual([1, 2])
  })

  it('has the type of its handler, even if it hides a protected member', async () => {
    const Forms = defineResource({
      name: 'forms',
      state: {},
      commands: { submit: (_c, form: object) => Object.keys(form), lease: () => 1, after: (_c, text: string) => text },
      queries: { created: () => true },
    })
    const { parties } = await createFixture(Forms, 1)
    const forms = parties[0]!.resource

    expectTypeOf(await forms.submit({})).toEqualTypeOf<string[]>()
    expectTypeOf(await forms.lease()).toExtend<number>()
    expectTypeOf(await forms.after('noon')).toEqualTypeOf<string>()
    expectTypeOf(await forms.created()).toExtend<boolean>()
  })
})
