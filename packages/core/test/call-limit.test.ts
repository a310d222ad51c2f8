import { AbortedError, silentLogger, TimeoutError } from '@copycat/utils'
import { AbortListeners } from '@copycat/utils/internal'
import { describe, expect, it } from 'vitest'
import { withinLimit } from '../src/waiting/call-limit.ts'

/** A clock whose only timer fires when the test says so, and a run that waits for ever. */
function bench(): { limiter: Parameters<typeof withinLimit>[0]; fire: () => void; run: Parameters<typeof withinLimit>[2] } {
  const aborts = new AbortListeners(silentLogger)
  let fire = (): void => undefined
  return {
    limiter: {
      unavailableReason: 'no leader is known',
      after: (_, callback) => {
        fire = callback
        return { cancel: () => undefined }
      },
      onAbort: (signal, callback) => aborts.add(signal, callback),
    },
    fire: () => fire(),
    run: (_, meanwhile) => meanwhile(new Promise(() => undefined)),
  }
}

describe('withinLimit', () => {
  it('rejects with TimeoutError when the time of all steps together is over', async () => {
    const { limiter, fire, run } = bench()
    const call = withinLimit(limiter, { timeout: 50 }, run)

    fire()

    await expect(call).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT', outcome: 'not-applied' })
  })

  it.each([
    ['a TimeoutError', new TimeoutError('the time of the caller')],
    ['a text', 'enough'],
    ['nothing', undefined],
  ])('rejects with AbortedError when the signal fires, also if its reason is %s', async (_, reason) => {
    const { limiter, run } = bench()
    const controller = new AbortController()
    const call = withinLimit(limiter, { timeout: 50, signal: controller.signal }, run)

    controller.abort(reason)
    const error: unknown = await call.catch((failure: unknown) => failure)

    expect(error).toBeInstanceOf(AbortedError)
    expect((error as AbortedError).cause).toBe(controller.signal.reason)
  })
})
