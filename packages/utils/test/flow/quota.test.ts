import { describe, expect, it } from 'vitest'
import { Quota } from '../../src/flow/index.ts'

/** Adds requests of so many bytes while they fit. @returns how many. */
function fill(quota: Quota, client: string, bytes: number = 0): number {
  let taken = 0
  for (; quota.fitsShare(1, bytes, client); taken++) quota.add(1, bytes, client)
  return taken
}

describe('Quota', () => {
  it.each([
    [{ count: 3_200 }, 0],
    [{ bytes: 3_200 }, 1],
  ])('leaves each further client a share of %j, however greedy the earlier ones are', (limit, bytes) => {
    const quota = new Quota(limit)
    expect(['a', 'b', 'c', 'd', 'e'].map((client) => fill(quota, client, bytes))).toEqual([1_600, 534, 178, 100, 100])

    quota.release(1_600, 1_600 * bytes, 'a')
    expect(fill(quota, 'f', bytes)).toBe(992)
  })

  it('takes an amount above the limit only while nothing is used', () => {
    const quota = new Quota({ bytes: 10 })
    expect(quota.fitsShare(1, 11, 'a')).toBe(true)

    quota.add(1, 1, 'b')
    expect(quota.fitsShare(1, 11, 'a')).toBe(false)
  })

  it('limits both the count and the bytes, and multiplies both by a factor', () => {
    const quota = new Quota({ count: 2, bytes: 10 })

    quota.add(1, 4)

    expect(quota.fits(1, 6)).toBe(true)
    expect(quota.fits(1, 7)).toBe(false)
    expect(quota.fits(2, 0)).toBe(false)
    expect(quota.fits(3, 16, 2)).toBe(true)
    expect(quota.fits(3, 17, 2)).toBe(false)
    expect(quota.fits(4, 16, 2)).toBe(false)
  })

  it('forgets clients that use nothing, so that they do not make the guaranteed shares smaller', () => {
    const quota = new Quota<number>({ count: 3_200 })
    quota.add(3_000, 0, -1)
    for (let client = 0; client < 19; client++) quota.add(1, 5, client)
    expect(quota.fairShare(0, 'count')).toBe(40)

    for (let client = 0; client < 19; client++) quota.release(1, 5, client)
    expect(quota.fairShare(0, 'count')).toBe(100)
    expect(quota.total).toEqual({ count: 3_000, bytes: 0 })

    quota.clear()
    expect(quota.total.count).toBe(0)
    expect(quota.usageOf(-1).count).toBe(0)
  })
})
