import { channel } from 'node:diagnostics_channel'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { SystemContext } from '../src/system-context.ts'
import { recordingLogger } from './recording-logger.ts'

// The globals of the moment, so that these tests can control the time.
vi.mock('../src/real-timers.ts', () => ({
  realTimers: () => ({ monotonic: () => performance.now(), wall: Date.now, setTimeout, clearTimeout, setImmediate }),
}))

/** The longest delay that `setTimeout` accepts is just below this. */
const timeoutLimit = 2 ** 31

/** The standard CRC-32 of the digits 1 to 9. */
const checkValue = 0xcbf43926

function startTimer(delay: number) {
  const context = new SystemContext()
  const callback = vi.fn()
  return { callback, timer: context.timer(context.monotonic() + delay, callback) }
}

describe('SystemContext', () => {
  describe('timer', () => {
    beforeEach(() => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    })

    afterEach(() => {
      vi.useRealTimers()
    })

    it('calls back once the clock has reached its time, and not before', () => {
      const { callback } = startTimer(100)

      vi.advanceTimersByTime(99)
      expect(callback).not.toHaveBeenCalled()

      vi.advanceTimersByTime(2)
      expect(callback).toHaveBeenCalledOnce()
    })

    it('waits longer than setTimeout can', () => {
      const { callback } = startTimer(2 * timeoutLimit)

      vi.advanceTimersByTime(2 * timeoutLimit - 1)
      expect(callback).not.toHaveBeenCalled()

      vi.advanceTimersByTime(2)
      expect(callback).toHaveBeenCalledOnce()
    })

    it('calls back as soon as possible, but later, when its time has passed', () => {
      const { callback } = startTimer(-5)
      expect(callback).not.toHaveBeenCalled()

      vi.advanceTimersByTime(1)
      expect(callback).toHaveBeenCalledOnce()
    })

    it.each([
      ['before it was armed anew', 10],
      ['after it was armed anew', timeoutLimit + 10],
    ])('does not call back when it is cancelled %s', (_when, elapsed) => {
      const { callback, timer } = startTimer(2 * timeoutLimit)
      vi.advanceTimersByTime(elapsed)

      timer.cancel()
      timer.cancel()
      vi.advanceTimersByTime(4 * timeoutLimit)

      expect(callback).not.toHaveBeenCalled()
      expect(vi.getTimerCount()).toBe(0)
    })
  })

  it('has a monotonic clock and a wall clock', () => {
    const context = new SystemContext()
    const first = context.monotonic()

    expect(context.monotonic()).toBeGreaterThanOrEqual(first)
    expect(Math.abs(context.wall() - Date.now())).toBeLessThan(10_000)
  })

  it('runs execute callbacks in order after the current code, and nextTurn callbacks after those', async () => {
    const context = new SystemContext()
    const order: string[] = []

    await new Promise<void>((resolve) => {
      context.nextTurn(() => {
        order.push('turn')
        resolve()
      })
      context.execute(() => order.push('first'))
      context.execute(() => order.push('second'))
      order.push('now')
    })

    expect(order).toEqual(['now', 'first', 'second', 'turn'])
  })

  it('logs what a callback throws and goes on', async () => {
    const logger = recordingLogger()
    const context = new SystemContext({ logger })
    const error = new Error('mine')

    await new Promise<void>((resolve) => {
      let calls = 0
      const fail = (): void => {
        calls += 1
        if (calls === 3) resolve()
        throw error
      }

      context.execute(fail)
      context.timer(0, fail)
      context.nextTurn(fail)
    })

    expect(logger.lines).toEqual(Array.from({ length: 3 }, () => ['error', 'a callback threw an error', error]))
  })

  it('draws numbers within their bounds', () => {
    const random = new SystemContext().random('dice')
    const drawn = Array.from({ length: 200 }, () => random.integer(3))
    expect(new Set(drawn)).toEqual(new Set([0, 1, 2]))

    const float = random.float()
    expect(float).toBeGreaterThanOrEqual(0)
    expect(float).toBeLessThan(1)
  })

  it('draws more random bytes than the system gives at a time', () => {
    const bytes = new SystemContext().random().bytes(200_000)

    expect(bytes).toHaveLength(200_000)
    // The end was filled too: 1000 zeros in a row do not happen.
    expect(bytes.subarray(-1000).some((byte) => byte !== 0)).toBe(true)
  })

  it('draws zero random bytes', () => {
    expect(new SystemContext().random().bytes(0)).toHaveLength(0)
  })

  it('computes the checksum of zlib, continued from a seed', () => {
    const context = new SystemContext()
    const bytes = new TextEncoder().encode('123456789')

    expect(context.checksum(bytes)).toBe(checkValue)

    const seed = context.checksum(bytes.subarray(0, 4))
    expect(context.checksum(bytes.subarray(4), seed)).toBe(checkValue)
  })

  it('publishes on the diagnostics channels of Node.js', () => {
    const received: unknown[] = []
    const subscriber = (message: unknown): void => {
      received.push(message)
    }

    channel('copycat:test').subscribe(subscriber)
    const ours = new SystemContext().channel('copycat:test')
    expect(ours.hasSubscribers).toBe(true)

    ours.publish({ a: 1 })
    channel('copycat:test').unsubscribe(subscriber)
    expect(received).toEqual([{ a: 1 }])
    expect(ours.hasSubscribers).toBe(false)
  })

  it('publishes where later subscribers hear it, also after a time in which nobody used the channel', async () => {
    setFlagsFromString('--expose-gc')
    const collectGarbage = runInNewContext('gc') as () => void
    const name = 'copycat:collected'
    const publish = (): void => new SystemContext().channel(name).publish({})
    publish()

    await new Promise((resolve) => setTimeout(resolve, 1))
    collectGarbage()
    const ours = new SystemContext().channel(name)

    // Node.js now cleans up after what was collected.
    await new Promise((resolve) => setTimeout(resolve, 50))

    expect(channel(name)).toBe(ours)
  })

  describe('in a browser', () => {
    /** Runs `act` without the globals of Node.js. The test runner needs them again before the next turn. */
    function withoutNode<T>(act: () => T): T {
      vi.stubGlobal('process', undefined)
      vi.stubGlobal('setImmediate', undefined)

      try {
        return act()
      } finally {
        vi.unstubAllGlobals()
      }
    }

    it('computes the same checksum', () => {
      const bytes = new TextEncoder().encode('123456789')

      expect(withoutNode(() => new SystemContext().checksum(bytes))).toBe(checkValue)
    })

    it('has channels without subscribers', () => {
      const hasSubscribers = withoutNode(() => {
        const ours = new SystemContext().channel('copycat:test')
        ours.publish({})
        return ours.hasSubscribers
      })

      expect(hasSubscribers).toBe(false)
    })

    it('has a next turn', async () => {
      const turn = withoutNode(() => new Promise<void>((resolve) => new SystemContext().nextTurn(resolve)))

      await expect(turn).resolves.toBeUndefined()
    })
  })
})
