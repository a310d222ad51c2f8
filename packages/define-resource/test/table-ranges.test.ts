// @module-tag lengthy
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { defineResource, table } from '../src/index.ts'
import type { TableRange } from '../src/context-types.ts'
import { Machine } from './machines.ts'

interface Scan {
  readonly added?: string[]
  readonly deleted?: string[]
  readonly range?: TableRange
}

const Lab = defineResource({
  name: 'lab',
  state: { row: table<true>(), rows: table<true>(), rowsToo: table<true>() },
  commands: {
    scan(c, { added = [], deleted = [], range }: Scan) {
      for (const key of added) for (const each of Object.values(c.state)) each.set(key, true)
      for (const key of deleted) c.state.rows.delete(key)
      return Array.from(c.state.rows.entries(range), ([key]) => key)
    },
    fill(c, from: number) {
      for (let n = from; n < from + 4_000; n++) c.state.rows.set(String(n).padStart(5, '0'), true)
    },
  },
})

it('a range has exactly the rows within its bounds, stored or just written', async () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', 'b', '😀', '\uffff'), maxLength: 3 })
  const keys = fc.array(key, { maxLength: 15 })
  const ranges = fc.record(
    { prefix: key, after: key, from: key, to: key, reverse: fc.boolean(), limit: fc.nat(5) },
    { requiredKeys: [] },
  )

  const property = fc.property(keys, keys, keys, ranges, (stored, added, deleted, range) => {
    const machine = new Machine(Lab)
    machine.command('scan', { added: stored })
    const { prefix = '', after, from = '', to, reverse, limit } = range

    const inRange = [...new Set([...stored, ...added])]
      .filter((each) => !deleted.includes(each) && each.startsWith(prefix) && each >= from)
      .filter(
        (each) => (after === undefined || (reverse === true ? each < after : each > after)) && (to === undefined || each < to),
      )
      .sort()
    expect(machine.command('scan', { added, deleted, range })).toEqual(
      (reverse === true ? inRange.reverse() : inRange).slice(0, limit),
    )
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

it('a range costs only the steps of its rows', () => {
  const machine = new Machine(Lab)
  for (const from of [0, 4_000, 8_000]) machine.command('fill', from)

  expect(machine.command('scan', { range: { reverse: true, limit: 2 } })).toEqual(['11999', '11998'])
  expect(machine.command('scan', { range: { from: '11000', to: '11002' } })).toEqual(['11000', '11001'])
})

it.each([{ prefx: 'a' }, { limit: -1 }, { reverse: 'yes' }, { to: 5 }, 'a'])('the range %j is refused', (range) => {
  expect(() => new Machine(Lab).command('scan', { added: ['a'], range })).toThrow()
})
