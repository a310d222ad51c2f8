import { expect, it } from 'vitest'
import { CloseTimeout } from '../src/client/close-timeout.ts'

/** `pass` lets virtual time pass. */
function start(): { timeout: CloseTimeout; timers: Map<() => void, number>; pass: (milliseconds: number) => void } {
  const timers = new Map<() => void, number>()
  let now = 0
  const timeout = new CloseTimeout({
    monotonic: () => now,
    timer(at, callback) {
      timers.set(callback, at)
      return { cancel: () => void timers.delete(callback) }
    },
  })

  const pass = (milliseconds: number): void => {
    const end = now + milliseconds
    for (const [callback, at] of timers) {
      if (at > end) break

      now = at
      timers.delete(callback)
      callback()
    }

    now = end
  }

  return { timeout, timers, pass }
}

const never = new Promise<void>(() => undefined)

it('waits without limit until the worker closes, and then for 5 seconds', async () => {
  const { timeout, timers, pass } = start()
  const call = timeout.limit(never)
  pass(60_000)

  timeout.start()
  pass(4_999)
  expect(timeout.hasExpired).toBe(false)

  pass(1)
  await expect(call).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'unknown' })
  expect(timers.size).toBe(0)
})

it('does not count the time in which a job still runs, and leaves no timer after an answer', async () => {
  const { timeout, timers, pass } = start()

  timeout.start()
  pass(60_000)
  const call = timeout.limit(Promise.resolve('recorded'))
  pass(4_999)

  expect(await call).toBe('recorded')
  expect(timers.size).toBe(0)
})

it('waits without limit again after a pause', () => {
  const { timeout, pass } = start()

  void timeout.limit(never)
  timeout.start()
  timeout.cancel()
  pass(60_000)

  expect(timeout.hasExpired).toBe(false)
})
