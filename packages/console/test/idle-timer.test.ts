import { VirtualContext } from '@copycat/utils/testing'
import { expect, it, vi } from 'vitest'
import { IdleTimer, idleTimeout } from '../src/idle-timer.ts'

function open() {
  const context = new VirtualContext()
  const onIdle = vi.fn()
  return { context, onIdle, timer: new IdleTimer(context, onIdle) }
}

it('counts from the end of the last request, however long that took', async () => {
  const { context, onIdle, timer } = open()
  let finish = (): void => undefined
  await timer.during(Promise.resolve())
  const slow = timer.during(new Promise<void>((resolve) => (finish = resolve)))
  await timer.during(Promise.resolve())

  context.runFor(2 * idleTimeout)
  finish()
  await slow
  context.runFor(idleTimeout - 1)
  expect(onIdle).not.toHaveBeenCalled()

  context.runFor(1)
  expect(onIdle).toHaveBeenCalledOnce()
})

it('leaves no timer behind if a request ends after it was closed', async () => {
  const { context, onIdle, timer } = open()
  const request = timer.during(Promise.resolve())

  timer.close()
  await request

  expect(onIdle).toHaveBeenCalled()
  expect(context.timerCount).toBe(0)
})
