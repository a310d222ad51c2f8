import { describe, expect, it } from 'vitest'
import { SendWindow } from '../src/operations/send-window.ts'

function createWindow() {
  let now = 0
  const window = new SendWindow({
    context: { monotonic: () => now },
    maxInFlight: 1_024,
    maxInFlightBytes: 1_024 * 100,
    requestTimeout: 5_000,
  })

  /** How many commands of one byte the window admits. */
  const capacity = (): number => {
    let count = 0
    while (window.admits(1, 1)) {
      window.occupy(1, 1)
      count += 1
    }

    window.release(count, count)
    return count
  }

  return { window, capacity, setTime: (time: number) => void (now = time) }
}

describe('SendWindow', () => {
  it('opens in steps up to the limits while it is full and answers are fast', () => {
    const { window, capacity } = createWindow()
    const sizes = Array.from({ length: 60 }, () => {
      const size = capacity()
      window.recordAnswer(0)
      return size
    })

    expect(sizes.slice(0, 3)).toEqual([256, 272, 288])
    expect(sizes.at(-1)).toBe(1_024)
  })

  it('does not change while it is not full', () => {
    const { window, capacity } = createWindow()
    for (let answer = 0; answer < 100; answer++) window.recordAnswer(0)

    expect(capacity()).toBe(256)
  })

  it('halves when an answer is late, once for all frames that were sent before', () => {
    const { window, setTime, capacity } = createWindow()
    setTime(2_501)
    for (let answer = 0; answer < 100; answer++) window.recordAnswer(0)
    expect(capacity()).toBe(128)

    setTime(5_100)
    window.recordAnswer(2_502)
    expect(capacity()).toBe(64)
  })

  it.each(['larger', 'smaller'])('returns to its initial size from a %s one while answers are merely slow', (from) => {
    const { window, setTime, capacity } = createWindow()
    for (let step = 0; step < 60; step++) {
      capacity()
      if (from === 'larger') window.recordAnswer(0)
      else window.close()
    }

    for (let sentAt = 0; sentAt < 900_000; sentAt += 3_000) {
      capacity()
      setTime(sentAt + 2_000)
      window.recordAnswer(sentAt)
    }

    expect(capacity()).toBe(256)
  })

  it('grows by only one step per round trip while answers are slow', () => {
    const { window, setTime, capacity } = createWindow()
    window.close()

    setTime(2_000)
    for (let sentAt = 1; sentAt < 100; sentAt++) {
      capacity()
      window.recordAnswer(sentAt)
    }

    expect(capacity()).toBe(128 + 16)
  })

  it('always admits one frame, whatever its size', () => {
    const { window } = createWindow()
    for (let time = 0; time < 100; time++) window.close()
    expect(window.admits(10_000, 1e9)).toBe(true)

    window.occupy(1, 1)
    expect(window.admits(3, 3)).toBe(true)
    expect(window.admits(4, 4)).toBe(false)
  })

  it('counts bytes too', () => {
    const { window } = createWindow()

    window.occupy(1, 25_000)

    expect(window.admits(1, 600)).toBe(true)
    expect(window.admits(1, 601)).toBe(false)
  })
})
