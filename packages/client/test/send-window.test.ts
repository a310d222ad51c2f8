import { describe, expect, it } from 'vitest'
import { SendWindow } from '../src/operations/send-window.ts'

const open = (): { window: SendWindow; at: (time: number) => void; places: () => number } => {
  let now = 0
  const window = new SendWindow({
    context: { monotonic: () => now },
    maxInFlight: 1_024,
    maxInFlightBytes: 1_024 * 100,
    requestTimeout: 5_000,
  })

  /** How many commands of one byte the window admits. */
  const places = (): number => {
    let count = 0
    while (window.admits(1, 1)) {
      window.occupy(1, 1)
      count += 1
    }

    window.release(count, count)
    return count
  }

  return { window, places, at: (time) => void (now = time) }
}

describe('SendWindow', () => {
  it('opens in steps up to the limits while it is full and answers are fast', () => {
    const { window, places } = open()
    const sizes = Array.from({ length: 60 }, () => {
      const size = places()
      window.recordAnswer(0)
      return size
    })

    expect(sizes.slice(0, 3)).toEqual([256, 272, 288])
    expect(sizes.at(-1)).toBe(1_024)
  })

  it('does not change while it is not full', () => {
    const { window, places } = open()
    for (let answer = 0; answer < 100; answer++) window.recordAnswer(0)

    expect(places()).toBe(256)
  })

  it('halves when an answer is late, once for all frames that were sent before', () => {
    const { window, at, places } = open()
    at(2_501)
    for (let answer = 0; answer < 100; answer++) window.recordAnswer(0)
    expect(places()).toBe(128)

    at(5_100)
    window.recordAnswer(2_502)
    expect(places()).toBe(64)
  })

  it.each(['larger', 'smaller'])('returns to its initial size from a %s one while answers are merely slow', (from) => {
    const { window, at, places } = open()
    for (let step = 0; step < 60; step++) {
      places()
      if (from === 'larger') window.recordAnswer(0)
      else window.close()
    }

    for (let sentAt = 0; sentAt < 900_000; sentAt += 3_000) {
      places()
      at(sentAt + 2_000)
      window.recordAnswer(sentAt)
    }
    expect(places()).toBe(256)
  })

  it('grows by only one step per round trip while answers are slow', () => {
    const { window, at, places } = open()
    window.close()

    at(2_000)
    for (let sentAt = 1; sentAt < 100; sentAt++) {
      places()
      window.recordAnswer(sentAt)
    }
    expect(places()).toBe(128 + 16)
  })

  it('always admits one frame, whatever its size', () => {
    const { window } = open()
    for (let time = 0; time < 100; time++) window.close()
    expect(window.admits(10_000, 1e9)).toBe(true)

    window.occupy(1, 1)
    expect(window.admits(3, 3)).toBe(true)
    expect(window.admits(4, 4)).toBe(false)
  })

  it('counts bytes too', () => {
    const { window } = open()

    window.occupy(1, 25_000)

    expect(window.admits(1, 600)).toBe(true)
    expect(window.admits(1, 601)).toBe(false)
  })
})
