import { expect, it } from 'vitest'
import { defineResource } from '../src/index.ts'
import { Machine } from './machines.ts'

const Invoices = defineResource({
  name: 'invoices',
  state: {},
  commands: { issue: (c, count: number) => Array.from({ length: count }, () => c.nextId()) },
})

const issue = (machine: Machine, count: number): number[] => machine.command('issue', count) as number[]

it('ids rise within a handler, across snapshots, and when the clock is set back', () => {
  const machine = new Machine(Invoices)
  const ids = issue(machine, 3)

  machine.restart()
  ids.push(...issue(machine, 1))
  machine.cluster.setTimeOfDay(5_000)
  ids.push(...issue(machine, 1))

  expect(ids.map((id) => id - ids[0]!)).toEqual([0, 1, 2, 3, 4])
})

it('a state that has lost its last ids does not make them again', () => {
  const lost = issue(new Machine(Invoices), 5_000)

  const restored = new Machine(Invoices)
  restored.advance(1_000)

  expect(issue(restored, 1)[0]).toBeGreaterThan(lost.at(-1)!)
})

it('no id is made before the switch to revision 3', () => {
  const machine = new Machine(Invoices)
  machine.manager.activate(new Map([['copycat', { revision: 2, operations: new Map() }]]))

  expect(() => issue(machine, 1)).toThrow('switched to revision 3')
})
