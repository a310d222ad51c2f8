import type { EarlierCommand } from '@copycat/defined-state'
import { expect, it } from 'vitest'
import { CarriedCommands } from '../src/carried-commands.ts'

const put = (input: string): EarlierCommand => ['put', input]
const query = (run: number, skipped: number, ...inputs: string[]) => ({
  name: 'get',
  input: 0,
  run,
  skipped,
  after: inputs.map(put),
})

it('adds the commands that a query has left out, but only those of its own session and run', () => {
  const carried = new CarriedCommands()
  carried.complete(query(1, 0, 'a'), 7, 0)
  carried.complete(query(1, 0, 'a', 'b'), 7, 0)

  expect(carried.complete(query(1, 2, 'c'), 7, 0)?.after).toEqual(['a', 'b', 'c'].map(put))
  expect(carried.complete(query(1, 1), 7, 0)?.after).toEqual([put('a')])
  expect(carried.complete(query(1, 4), 7, 0)).toBeUndefined()
  expect(carried.complete(query(2, 1), 7, 0)).toBeUndefined()
  expect(carried.complete(query(1, 1), 8, 0)).toBeUndefined()
})

it('forgets the oldest runs beyond its memory, and idle ones', () => {
  const carried = new CarriedCommands()
  const runs = [1, 2, 3]
  const known = (): number[] => runs.filter((run) => carried.complete(query(run, 1), 7, 0) !== undefined)

  for (const run of runs) carried.complete(query(run, 0, 'x'.repeat(3_000_000)), 7, 0)
  expect(known()).toEqual([2, 3])

  carried.trim(10_000)
  expect(known()).toEqual([])
})
