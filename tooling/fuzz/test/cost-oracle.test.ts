import { describe, expect, it } from 'vitest'
import { CostOracle } from '../src/cost-oracle.ts'

const never = (): number => {
  throw new Error('was repeated')
}

/** An oracle that has seen inputs of 1000 bytes, which took 1 ms each. */
function trainedOracle(): CostOracle {
  const oracle = new CostOracle()

  for (let i = 0; i < 62; i++) expect(oracle.judge('a', 1000, 1, never)).toBeUndefined()
  return oracle
}

describe('CostOracle', () => {
  it('finds an input that always takes more than 50 times the median of its size', () => {
    const times = [90, 51, 60, 70, 80]

    expect(trainedOracle().judge('a', 900, 100, () => times.pop() ?? 90)).toBe(
      'an input of 900 bytes took 51.00 ms, others of its size 1.0000 ms',
    )
    expect(times).toEqual([])
  })

  it('accepts an input whose fastest repetition is not too slow', () => {
    const times = [90, 50, 60, 70, 80]
    expect(trainedOracle().judge('a', 900, 100, () => times.pop()!)).toBeUndefined()
  })

  it('accepts an input that is slow for a while, and stops repeating it once it is quick', () => {
    const times = [...Array<number>(50).fill(70), 1, 2]

    expect(trainedOracle().judge('a', 900, 100, () => times.shift()!)).toBeUndefined()
    expect(times).toEqual([2])
  })

  it('does not repeat ordinary inputs, or compare inputs of other sizes or targets', () => {
    const oracle = trainedOracle()

    expect(oracle.judge('a', 1000, 50, never)).toBeUndefined()
    expect(oracle.judge('a', 10_000, 1000, never)).toBeUndefined()
    expect(oracle.judge('b', 1000, 1000, never)).toBeUndefined()
  })
})
