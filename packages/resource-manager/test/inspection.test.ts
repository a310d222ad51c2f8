import { afterCommands, migrateOperation, Restore } from '@copycat/defined-state'
import { describe, expect, it } from 'vitest'
import { CommandNames } from '../src/index.ts'
import { command, creation, deletion, openBank, query, transaction } from './accounts.ts'

const { leader, a, b, vault } = openBank()
const { manager } = leader

describe('without running an operation, the resource manager', () => {
  it.each([
    ['a query', query(a), { access: 'read', path: '/a' }],
    ['a command', command(a, 'add'), { access: 'write', path: '/a' }],
    ['a migration', command(a, migrateOperation), { access: 'read' }],
    ['a query that runs commands on trial', query(a, `balance${afterCommands}`), { access: 'write' }],
    ['a restore', command(a, Restore.operation), { needsAdmin: true }],
    ['a creation', creation('/new'), { access: 'create', path: '/new', exists: false }],
    ['a creation for a restore', Uint8Array.of(...creation('/new'), 1), { needsAdmin: true }],
    ['a deletion', deletion('/a'), { access: 'delete', path: '/a' }],
    [
      'a transaction',
      transaction({ [vault]: 0 }, command(b, 'add')),
      [
        { access: 'read', path: '/vault' },
        { access: 'write', path: '/b' },
      ],
    ],
  ])('knows the permissions that %s needs', (_, bytes, needed) => {
    expect(manager.accessOf(bytes, 0, bytes.length)).toMatchObject(needed)
  })

  it.each([
    ['a command', command(a, 'bonus'), [{ resource: a, mayUseReserve: false }]],
    ['a command that is allowed over quota', command(a, 'add'), []],
    ['a transaction', transaction({}, command(b, 'bonus')), [{ resource: b, mayUseReserve: false }]],
    [
      'a transaction with an allowed command',
      transaction({}, command(a, 'add'), command(b, 'bonus')),
      [{ resource: b, mayUseReserve: true }],
    ],
    ['a new path', creation('/new'), [{ mayUseReserve: false }]],
    ['the creation of an existing path', creation('/a'), []],
    ['a deletion', deletion('/a'), []],
  ])('knows which quotas apply to %s', (_, bytes, targets) => {
    expect(manager.growthOf(bytes, 0, bytes.length)).toMatchObject(targets)
  })

  it.each([
    ["of '/vault' (vault)", query(vault)],
    ['a transaction', transaction({}, command(a, 'add'))],
    ['a resource that was deleted', command(99, 'add')],
    ['an operation of the resource manager', new Uint8Array(0)],
  ])('describes it with the words "%s"', (words, bytes) => {
    expect(manager.describe(bytes, 0, bytes.length)).toContain(words)
  })
})

describe('CommandNames', () => {
  it('learns paths from the creations in a log', () => {
    const bank = openBank()

    bank.leader.run(command(bank.b, 'add'), deletion('/a'))
    const names = new CommandNames()

    expect(bank.leader.log.map((entry, at) => names.describe(entry, bank.a + at))).toEqual([
      'create /a as account',
      'create /b as account',
      'create /vault as vault',
      'outcome /b',
      'delete /a',
    ])
  })

  it('learns paths from a snapshot, and lists five commands of a transaction', () => {
    const names = new CommandNames()

    names.addSnapshot(manager.snapshot())
    const entry = transaction({}, ...[a, b, 99, a, b, a, b].map((id) => command(id, 'add')))

    expect(names.describe(entry, 10)).toBe('transaction: add /a, add /b, add (deleted resource 99), add /a, add /b, and 2 more')
  })

  it('has no name for a command that it cannot read', () => {
    expect(new CommandNames().describe(Uint8Array.of(200, 1), 1)).toBe('')
  })
})
