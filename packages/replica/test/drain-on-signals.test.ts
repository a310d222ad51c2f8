import type { ClientDrainOptions } from '@copycat/client'
import { LockLostError } from '@copycat/core'
import { ClosedError, SystemContext } from '@copycat/utils'
import { VirtualContext } from '@copycat/utils/testing'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { drainOnSignals, type SignalDrainOptions } from '../src/index.ts'

// What happens to the process is tested with the first service of the manual, in tooling/chaos.

it('a signal drains once, after the application has closed what uses the replica', async () => {
  const done: unknown[] = []
  const drain = (options: unknown): Promise<void> => {
    done.push(options)
    return Promise.resolve()
  }

  let closed = (): void => {}
  const before = (): Promise<void> => {
    done.push('closing')
    return new Promise((resolve) => (closed = resolve))
  }

  const listener = drainOnSignals({ drain }, { timeout: 2_000, beforeTimeout: 60_000, before })
  onTestFinished(() => listener.close())

  process.emit('SIGTERM', 'SIGTERM')
  process.emit('SIGINT', 'SIGINT')
  await new Promise(setImmediate)
  expect(done).toEqual(['closing'])

  closed()
  await expect.poll(() => done).toEqual(['closing', { timeout: 2_000 }])
})

describe('the time of a stop', () => {
  const clock = new VirtualContext()
  const never = new Promise(() => undefined)
  const sleep = (millis: number) => new Promise<void>((wake) => clock.timer(clock.monotonic() + millis, wake))

  /** Returns when the drain began, and how much time it got. */
  async function stop(options: SignalDrainOptions, drainTimeout?: number) {
    onTestFinished(() => void vi.restoreAllMocks())
    vi.spyOn(SystemContext.prototype, 'monotonic').mockImplementation(() => clock.monotonic())
    vi.spyOn(SystemContext.prototype, 'timer').mockImplementation((at, callback) => clock.timer(at, callback))
    const start = clock.monotonic()
    const began = Promise.withResolvers<unknown>()
    const target = {
      '~drainTimeout': drainTimeout,
      drain: async ({ timeout }: ClientDrainOptions = {}) => began.resolve({ at: clock.monotonic() - start, timeout }),
    }
    const signals = drainOnSignals(target, { ...options, exit: false, logger: {} })
    onTestFinished(() => signals.close())

    process.emit('SIGTERM', 'SIGTERM')
    for (let step = 0; step < 60; step += 1) {
      await new Promise(setImmediate)
      clock.runFor(100)
    }
    return began.promise
  }

  it.each([
    { options: { before: () => never }, at: 500, timeout: 500 },
    { options: { before: () => sleep(100) }, at: 100, timeout: 900 },
    { options: { before: () => never, timeout: 4_000 }, at: 2_000, timeout: 2_000 },
    { options: { before: () => never, beforeTimeout: 3_000 }, at: 3_000, timeout: 1_000 },
    { options: {}, at: 0, timeout: 1_000 },
  ])('with a drainTimeout of 1000 and $options, leaves $timeout ms for a drain at $at', async ({ options, at, timeout }) => {
    expect(await stop(options, 1_000)).toEqual({ at, timeout })
  })

  it("is left to an application's own object", async () => {
    expect(await stop({ before: () => never })).toEqual({ at: 5_000, timeout: undefined })
  })
})

it('refuses wrong options at once, and leaves no listener behind when it is closed', () => {
  const drain = (): Promise<void> => Promise.resolve()
  const count = process.listenerCount('SIGTERM')

  expect(() => drainOnSignals({ drain }, { timeout: -1 })).toThrow(/timeout must be a positive number/)
  expect(process.listenerCount('SIGTERM')).toBe(count)

  const listener = drainOnSignals({ drain })
  expect(process.listenerCount('SIGTERM')).toBe(count + 1)

  listener.close()
  expect(process.listenerCount('SIGTERM')).toBe(count)
})

it('a holder that a drain has stopped does not crash the process, but a lock that was lost otherwise does', () => {
  const drained = Promise.withResolvers<void>()
  const listener = drainOnSignals({ drain: () => drained.promise })
  onTestFinished(() => drained.resolve())
  onTestFinished(() => listener.close())

  process.emit('SIGTERM', 'SIGTERM')
  const handle = process.listeners('uncaughtException').find((each) => 'copycat' in each)!

  const crashes = (error: Error): boolean => {
    using listenerCount = vi.spyOn(process, 'listenerCount')
    listenerCount.mockReturnValue(1)
    using rethrow = vi.spyOn(process, 'nextTick').mockImplementation(() => undefined)
    handle(error, 'uncaughtException')
    return rethrow.mock.calls.length > 0
  }
  const notice = new LockLostError('stop', { cause: new ClosedError('shutting down', { outcome: 'not-applied' }) })
  const abort = Object.assign(new Error('aborted', { cause: notice }), { name: 'AbortError' })

  expect([notice, abort, new SuppressedError(notice, abort)].map(crashes)).toEqual([false, false, false])
  expect([new LockLostError('lost'), new SuppressedError(notice, new TypeError('a typo'))].map(crashes)).toEqual([true, true])
})
