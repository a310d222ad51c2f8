import { runCount } from '@copycat-tooling/vitest-config/runs'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { KeySequence } from '../src/key-sequence.ts'

describe('KeySequence', () => {
  it('lists the keys that were not removed, in order and between any two places', () => {
    const ordinal = fc.nat(2_100)
    fc.assert(
      fc.property(
        fc.nat(2_000),
        fc.integer({ min: 1, max: 3 }),
        fc.array(ordinal),
        fc.tuple(ordinal, ordinal),
        ordinal,
        (count, step, removed, gone, after) => {
          const sequence = new KeySequence()
          const model = new Map<number, string>()
          const remove = (at: number): void => {
            sequence.remove(at)
            model.delete(at)
          }

          for (let at = 1; at <= count; at += step) {
            sequence.append(at, `key ${at}`)
            model.set(at, `key ${at}`)
          }
          for (const at of removed) remove(at)

          // Enough to remove whole chunks.
          for (let at = Math.min(...gone); at < Math.max(...gone); at++) remove(at)
          sequence.append(2_200, 'last')
          model.set(2_200, 'last')

          expect(sequence.get(after)).toEqual(model.get(after))
          expect(sequence.get(2_200)).toBe('last')
          for (const through of [after + 300, 2_200]) {
            expect([...sequence.between(after, through)]).toEqual(
              [...model].filter(([at]) => at > after && at <= through).map(([, key]) => key),
            )
          }

          sequence.clear()
          expect([...sequence.between(0, 2_200)]).toEqual([])
        },
      ),
      { numRuns: runCount(60) },
    )
  })
})
