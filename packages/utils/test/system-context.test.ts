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

describe('SystemContext', () => {
  describe('timer', () => {
    beforeEach(() => {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
    })

    afterEach(() => {
      vi.useRealTimers()
    })

    it('calls back once the clock has reached its time, and not before', () => {
      const context = new SystemContext()
      let calls = 0

      context.timer(context.monotonic() + 100, () => {
        calls += 1
      })
      vi.advanceTimersByTime(99)
      expect(calls).toBe(0)

      vi.advanceTimersByTime(2)
      expect(calls).toBe(1)
    })

    it('waits longer than setTimeout can', () => {
      const context = new SystemContext()
      let calls = 0

      context.timer(context.monotonic() + 2 ** 32, () => {
        calls += 1
      })
      vi.advanceTimersByTime(2 ** 32 - 1)
      expect(calls).toBe(0)

      vi.advanceTimersByTime(2)
      expect(calls).toBe(1)
    })

    it('calls back as soon as possible, but later, when its time has passed', () => {
      const context = new SystemContext()
      let calls = 0

      context.timer(context.monotonic() - 5, () => {
        calls += 1
      })
      expect(calls).toBe(0)

      vi.advanceTimersByTime(1)
      expect(calls).toBe(1)
    })

    it.each([
      ['before it was armed anew', 10],
      ['after it was armed anew', 2 ** 31 + 10],
    ])('does not call back when it is cancelled %s', (_when, elapsed) => {
      const context = new SystemContext()
      let calls = 0
      const timer = context.timer(context.monotonic() + 2 ** 32, () => {
        calls += 1
      })
      vi.advanceTimersByTime(elapsed)

      timer.cancel()
      timer.cancel()
      vi.advanceTimersByTime(2 ** 33)

      expect(calls).toBe(0)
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
        if (++calls === 3) resolve()
        throw error
      }

      context.execute(fail)
      context.timer(0, fail)
      context.nextTurn(fail)
    })

    expect(logger.lines).toEqual(Array.from({ length: 3 }, () => ['error', 'a callback threw an error', error]))
  })

  it('draws numbers within their bounds', () => {
    const random = new SystemContext().random()
    const drawn = Array.from({ length: 200 }, () => random.integer(3))
    expect(new Set(drawn)).toEqual(new Set([0, 1, 2]))

    const float = random.float()
    expect(float >= 0 && float < 1).toBe(true)
  })

  it('draws more random bytes than the system gives at a time', () => {
    const bytes = new SystemContext().random().bytes(200_000)

    expect(bytes).toHaveLength(200_000)
    // The end was filled too: 1000 zeros in a row do not happen.
    expect(bytes.subarray(-1000).some((byte) => byte !== 0)).toBe(true)
    expect(new SystemContext().random().bytes(0)).toHaveLength(0)
  })

  it('computes the checksum of zlib, continued from a seed', () => {
    const context = new SystemContext()
    const bytes = new TextEncoder().encode('123456789')

    expect(context.checksum(bytes)).toBe(0xcbf43926)
    expect(context.checksum(bytes.subarray(4), context.checksum(bytes.subarray(0, 4)))).toBe(0xcbf43926)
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
      expect(withoutNode(() => new SystemContext().checksum(bytes))).toBe(0xcbf43926)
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
