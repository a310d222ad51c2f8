import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { RankedList } from '../src/ranked-list.ts'

describe('RankedList', () => {
  it('shows each iterator the items that it had when the iterator was created', () => {
    const run = fc.record({
      isDelete: fc.boolean(),
      first: fc.nat(1_500),
      length: fc.nat(900),
      stride: fc.constantFrom(-1, 1, 3),
    })

    const property = fc.property(fc.array(run, { maxLength: 8 }), (runs) => {
      const list = new RankedList<{ rank: number; version: number }>()
      const model = new Map<number, { rank: number; version: number }>()

      const views = runs.map(({ isDelete, first, length, stride }, version) => {
        for (let rank = first; rank !== first + length * stride; rank += stride) {
          if (!isDelete) list.set(model.set(rank, { rank, version }).get(rank)!)
          else if (model.has(rank)) list.delete(model.get(rank)!)
          if (isDelete) model.delete(rank)
        }
        return { iterator: list.values(), expected: [...model.values()].sort((a, b) => a.rank - b.rank) }
      })

      for (const { iterator, expected } of views) expect(JSON.stringify([...iterator])).toBe(JSON.stringify(expected))
    })

    return fc.assert(property)
  })
})
