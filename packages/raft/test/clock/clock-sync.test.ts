import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { medianClock } from '../../src/clock/clock-sync.ts'

describe('medianClock', () => {
  it.each([
    [[7], 0, 7],
    [[900, 5, 7], 900, 7],
    [[5, 900], 0, 5],
    [[5, 900], 800, 900],
    [[1, 5, 900, 1_000], 0, 5],
    [[1, 5, 900, 1_000], 1_000, 900],
    [[900, 5, undefined], 0, 5],
    [[900, 901, 5, undefined, undefined], 0, 5],
    [[900, undefined, undefined], 3, 3],
  ])('of %j at %i is %i', (clocks, present, median) => {
    expect(medianClock(clocks, present)).toBe(median)
  })

  it('stays where a majority of the clocks is, whichever clocks are known', () => {
    const wrongClocks = fc.array(fc.integer(), { maxLength: 4 })
    fc.assert(
      fc.property(wrongClocks, fc.array(fc.nat(8)), (wrong, unknown) => {
        const clocks = [42, ...wrong.flatMap((clock) => [clock, 42])]
        const known = clocks.map((clock, at) => (unknown.includes(at) ? undefined : clock))

        expect(medianClock(known, 42)).toBe(42)
      }),
    )
  })
})
