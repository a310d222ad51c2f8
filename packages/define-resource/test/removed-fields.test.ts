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

function deploy(machine: Machine, fields: object): void {
  machine.restart(cartWith(fields))
}

function activate(machine: Machine, revision: number): void {
  machine.manager.activate(new Map([['copycat', { revision, operations: new Map() }]]))
}

/** Deploys a definition to a member that starts to lead at this revision. */
function leadAt(revision: number, machine: Machine, fields: object): void {
  deploy(machine, fields)
  activate(machine, revision)
  machine.manager.preparer.forget()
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
  it('opens before the switch to revision 2, and is checked from its first command on', () => {
    const machine = unmarkedCart()

    leadAt(1, machine, { note: 'gift' })
    expect([machine.query('items'), machine.command('add'), machine.problems]).toEqual([0, 1, []])

    leadAt(1, machine, { memo: '' })
    expect(() => machine.query('items')).toThrow('data in the field note')
  })

  it('stays open after the switch without a command, and keeps the old field', () => {
    const machine = unmarkedCart()
    leadAt(1, machine, { note: 'gift' })
    machine.advance(1)

    leadAt(3, machine, { note: 'present' })
    expect([machine.query('field', 'note'), machine.command('add')]).toEqual(['present', 1])

    deploy(machine, { note: '', coupon: '' })
    expect(machine.query('field', 'coupon')).toBe('SPRING')
  })

  it('stays open if the cluster switches before the leader has marked it', () => {
    const machine = unmarkedCart()
    leadAt(1, machine, { note: 'gift' })
    activate(machine, 3)
    expect(machine.query('items')).toBe(0)
    machine.advance(1)

    leadAt(3, machine, { note: 'gift' })

    expect([machine.query('items'), machine.manager.preparer.hasDueTimers]).toEqual([0, false])
  })

  it('leaves the health report of a member that has refused it, once a leader has marked it', () => {
    const machine = unmarkedCart()
    leadAt(3, machine, { note: '' })
    expect(() => machine.query('items')).toThrow(renamed)

    activate(machine, 1)
    machine.manager.preparer.forget()
    machine.advance(1)

    expect(machine.problems).toEqual([])
  })

  it.each([1, 3])('is checked at revision %i once a leader has seen it, although it has run no command', (revision) => {
    const machine = unmarkedCart()
    leadAt(1, machine, { coupon: '' })
    machine.advance(1)

    leadAt(revision, machine, { note: '' })
    machine.advance(1)

    expect(() => machine.query('items')).toThrow(renamed)
    expect(() => machine.command('add')).toThrow(renamed)
  })

  it.each([
    ['if an earlier release has switched the cluster', 2, []],
    ['if it was restored', 3, [unmarkedBackupKey]],
    ['if it was restored before the switch', 1, [unmarkedBackupKey]],
  ])('is refused %s, until the old field is declared again', (_, revision, keys) => {
    const machine = unmarkedCart(keys)

    leadAt(revision, machine, { note: '' })
    machine.advance(1)
    expect(() => machine.command('add')).toThrow(renamed)

    leadAt(revision, machine, { note: '', coupon: '' })
    expect([machine.command('add'), machine.query('field', 'coupon')]).toEqual([1, 'SPRING'])
  })
})
