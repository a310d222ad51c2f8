import { describe, expect, it } from 'vitest'
import { TokenBucket } from '../../src/flow/index.ts'

const open = (): TokenBucket => new TokenBucket({ capacity: 10, perSecond: 2 }, 5_000)

describe('TokenBucket', () => {
  it('begins full, and gives all tokens that are asked for or none', () => {
    const bucket = open()

    expect(bucket.tryTake(11)).toBe(false)
    expect(bucket.tryTake(10)).toBe(true)
    expect(bucket.tryTake(1)).toBe(false)
  })

  it('pays off a debt at its rate, and fills no further than its capacity', () => {
    const bucket = open()
    bucket.tokens = -4

    const tokensAt = (now: number): number => {
      bucket.refill(now)
      return bucket.tokens
    }

    expect([6_000, 7_500, 60_000].map(tokensAt)).toEqual([-2, 1, 10])
  })

  it('keeps tokens above its capacity that the caller has added, and earns nothing meanwhile', () => {
    const bucket = open()
    bucket.tokens = 15

    bucket.refill(60_000)
    expect(bucket.tryTake(15)).toBe(true)

    bucket.refill(60_000)
    expect(bucket.tokens).toBe(0)
  })
})
