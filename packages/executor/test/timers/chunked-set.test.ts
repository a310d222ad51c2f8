import { SeededRandom } from '@copycat/utils/testing'
import { expect, it } from 'vitest'
import { ChunkedSet } from '../../src/timers/chunked-set.ts'

it('has the items of a Set, in its order, while it grows over several chunks and shrinks again', () => {
  const random = SeededRandom.of(1)
  const set = new ChunkedSet<number>()
  const model = new Map<number, number>()
  let next = 0

  for (const [added, deletedPart] of [
    [50_000, 0.1],
    [20_000, 0.9],
    [100, 1],
    [40_000, 0.5],
  ] as const) {
    for (const end = next + added; next < end; next++) model.set(next, set.add(next))
    for (const [item, chunk] of model) {
      if (!random.chance(deletedPart)) continue
      model.delete(item)
      if (!set.delete(item, chunk) || set.delete(item, chunk)) expect.fail(`${item} is not deleted exactly once`)
    }

    const items = [...model.keys()].join()
    expect(set.size).toEqual(model.size)
    expect([...set].join()).toBe(items)
    expect(set.toArray().join()).toBe(items)
  }

  expect(new Set(model.values()).size).toBe(3)
})

it('does not find an item from before it was cleared', () => {
  const set = new ChunkedSet<string>()
  const chunk = set.add('old')

  set.clear()
  set.add('new')

  expect(set.delete('old', chunk)).toBe(false)
  expect(set.size).toBe(1)
  expect([...set]).toEqual(['new'])
})
