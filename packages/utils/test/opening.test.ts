import { describe, expect, it } from 'vitest'
import { SystemContext } from '../src/index.ts'
import { Opening } from '../src/opening.ts'

const messages = { timedOut: () => 'too late', aborted: () => 'given up' }
const never = new Promise<never>(() => undefined)

function opening(limits: { readonly openTimeout?: number; readonly signal?: AbortSignal } = {}): Opening {
  return new Opening(new SystemContext(), { openTimeout: Infinity, ...limits }, messages)
}

describe('Opening', () => {
  it('returns the results of its steps, and ends when it is told of success', async () => {
    const one = opening()

    expect(await one.step(async () => 5)).toBe(5)
    await expect(one.step(() => Promise.reject(new Error('no disk')))).rejects.toThrow('no disk')

    one.succeed()
    one.fail(new Error('too late to fail'))
    await one.succeeded
  })

  it('abandons the current step once it has failed, and starts no other', async () => {
    const one = opening()
    const under = one.step(() => never)

    one.fail(new Error('damaged'))
    await expect(under).rejects.toThrow('damaged')

    let isBegun = false
    await expect(one.step(async () => (isBegun = true))).rejects.toThrow('damaged')
    expect(isBegun).toBe(false)
  })

  it('fails when its time is over', async () => {
    await expect(opening({ openTimeout: 1 }).succeeded).rejects.toMatchObject({
      code: 'COPYCAT_TIMEOUT',
      outcome: 'not-applied',
      message: 'too late',
    })
  })

  it('restarts its timeout whenever there is progress', async () => {
    const one = opening({ openTimeout: 40 })
    const start = performance.now()

    for (let step = 0; step < 5; step++) {
      await new Promise((resolve) => setTimeout(resolve, 20))
      one.progressed()
    }

    await expect(one.succeeded).rejects.toMatchObject({ code: 'COPYCAT_TIMEOUT' })
    expect(performance.now() - start).toBeGreaterThan(130)
  })

  it('fails by its signal, also by one that has fired before', async () => {
    const controller = new AbortController()
    const waiting = opening({ signal: controller.signal })
    const ended = opening({ signal: controller.signal })

    ended.end()
    controller.abort('enough')
    const aborted = { code: 'COPYCAT_ABORTED', outcome: 'not-applied', message: 'given up', cause: 'enough' }

    await expect(waiting.succeeded).rejects.toMatchObject(aborted)
    await expect(opening({ signal: controller.signal }).succeeded).rejects.toMatchObject(aborted)
    expect(await Promise.race([ended.succeeded, Promise.resolve('nothing heard')])).toBe('nothing heard')
  })
})
