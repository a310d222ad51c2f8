import { describe, expect, it } from 'vitest'
import { TimeSlice } from '../../src/flow/index.ts'

function open(): { clock: { now: number }; slice: TimeSlice } {
  const clock = { now: 100 }
  const slice = new TimeSlice({ monotonic: () => clock.now }, 10)
  slice.begin()
  return { clock, slice }
}

describe('TimeSlice', () => {
  it('is over when the work has taken its length, until the next slice begins', () => {
    const { clock, slice } = open()
    clock.now += 9
    expect(slice.measure()).toBe(9)
    expect(slice.isOver).toBe(false)

    slice.charge(1)
    expect(slice.isOver).toBe(true)

    slice.begin()
    expect(slice).toMatchObject({ isOver: false, startedAt: 109, totalMillis: 10 })
  })

  it('does not count the time between two pieces of work', () => {
    const { clock, slice } = open()

    clock.now += 3
    slice.measure()
    clock.now += 50
    slice.resume()
    clock.now += 4
    slice.measure()

    expect(slice.usedMillis).toBe(7)
  })

  it('looks at the clock more and more rarely while operations are quick, and each time after a slow one', () => {
    const { clock, slice } = open()
    const looks = Array.from({ length: 95 }, () => slice.count()?.operations).filter((operations) => operations !== undefined)
    expect(looks).toEqual([1, 2, 4, 8, 16, 32, 32])

    clock.now += 2
    expect(slice.count(true)).toEqual({ operations: 1, millis: 2 })
    expect(slice.count()).toEqual({ operations: 1, millis: 0 })
  })
})
