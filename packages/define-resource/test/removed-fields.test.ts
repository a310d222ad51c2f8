import { afterMarksKey, declaredPrefix, type DefinitionCode, markValue, unmarkedBackupKey } from '@copycat/defined-state'
import { describe, expect, it } from 'vitest'
import { type DefinedResourceType, defineResource, table } from '../src/index.ts'
import { Machine } from './machines.ts'

const cartWith = (fields: object): DefinedResourceType =>
  defineResource({
    name: 'cart',
    state: { items: 0, ...fields },
    commands: { add: (c) => (c.state.items += 1) },
    queries: { items: (c) => c.state.items, field: (c, name: string) => (c.state as Record<string, unknown>)[name] },
  })

const renamed = /data in the field coupon, .* new field note.* declare coupon again/

/** A cart with a coupon, as a release without marks stored it. */
function unmarkedCart(more: readonly string[] = []): Machine {
  const type = cartWith({ coupon: 'SPRING' })
  const writes = (type as unknown as { '~definition': DefinitionCode })['~definition'].initial.writes as Map<string, string>
  for (const key of writes.keys()) if (key >= declaredPrefix && key < afterMarksKey) writes.delete(key)
  for (const key of more) writes.set(key, markValue)

  return new Machine(type)
}

function deploy(machine: Machine, fields: object, switchedAt: number = 0): void {
  machine.restart(cartWith(fields))
  machine.manager.attach({ publish() {}, switchedAtIndex: () => switchedAt })
}

describe('removing a field, and adding another one later', () => {
  it.each([
    ['a value', ''],
    ['a table', table()],
  ])('is accepted for %s after a command has run in between', (_, note) => {
    const machine = new Machine(cartWith({ coupon: 'SPRING' }))
    deploy(machine, {})
    machine.command('add')

    deploy(machine, { note })
    expect([machine.query('items'), machine.command('add')]).toEqual([1, 2])

    deploy(machine, { note, gift: false })
    expect(machine.command('add')).toBe(3)
  })

  it('counts as a rename again once the field has come back', () => {
    const machine = new Machine(cartWith({ coupon: 'SPRING' }))
    for (const fields of [{}, { coupon: '' }]) {
      deploy(machine, fields)
      machine.command('add')
    }

    deploy(machine, { note: '' })

    expect(() => machine.command('add')).toThrow(renamed)
  })

  it('is refused for an idle resource until the field is declared again, which can be rolled back', () => {
    const machine = new Machine(cartWith({ coupon: 'SPRING' }))
    deploy(machine, { note: '' })
    expect(() => machine.command('add')).toThrow(renamed)

    deploy(machine, { note: '', coupon: '' })
    expect(machine.command('add')).toBe(1)

    deploy(machine, { note: '' })
    expect(machine.command('add')).toBe(2)

    deploy(machine, { coupon: '' })
    expect(machine.query('field', 'coupon')).toBe('SPRING')
  })

  it.each(['command', 'query'] as const)('names the resource in the health report after a refused %s', (kind) => {
    const machine = new Machine(cartWith({ coupon: 'SPRING' }))
    deploy(machine, { note: '' })

    expect(() => (kind === 'command' ? machine.command('add') : machine.query('items'))).toThrow(renamed)

    expect(machine.manager.problems(machine.cluster.timeOfDay)).toMatchObject([
      { code: 'COPYCAT_MIGRATION_FAILED', message: expect.stringMatching(/^'\/a': .*coupon/) },
    ])
  })
})

describe('a resource without marks', () => {
  it.each([
    ['before the switch to revision 2', Infinity, []],
    ['after a later switch', 1_000, []],
    ['after it was restored', 0, [unmarkedBackupKey]],
  ])('opens %s, and is checked from its first command on', (_, switchedAt, keys) => {
    const machine = unmarkedCart(keys)

    deploy(machine, { note: 'gift' }, switchedAt)
    expect([machine.query('items'), machine.command('add'), machine.problems]).toEqual([0, 1, []])

    deploy(machine, { memo: '' }, switchedAt)
    expect(() => machine.query('items')).toThrow('data in the field note')
  })

  it('is checked if it was created after the switch', () => {
    const machine = unmarkedCart()

    deploy(machine, { note: '' }, 1)

    expect(() => machine.command('add')).toThrow(renamed)
  })
})
