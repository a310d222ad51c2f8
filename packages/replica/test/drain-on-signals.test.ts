import { LockLostError } from '@copycat/core'
import { ClosedError } from '@copycat/utils'
import { expect, it, onTestFinished, vi } from 'vitest'
import { drainOnSignals } from '../src/index.ts'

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

  const listener = drainOnSignals({ drain }, { timeout: 2_000, before })
  onTestFinished(() => listener.close())

  process.emit('SIGTERM', 'SIGTERM')
  process.emit('SIGINT', 'SIGINT')
  await new Promise(setImmediate)
  expect(done).toEqual(['closing'])

  closed()
  await expect.poll(() => done).toEqual(['closing', { timeout: 2_000 }])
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
