import { describe, expect, it } from 'vitest'
import { silentLogger } from '../src/index.ts'
import { AbortListeners } from '../src/abort-listeners.ts'

/** Counts the listeners that a signal has. */
function countingSignal(): { readonly controller: AbortController; listeners: number } {
  const counting = { controller: new AbortController(), listeners: 0 }
  const { signal } = counting.controller
  const add = signal.addEventListener.bind(signal)
  const remove = signal.removeEventListener.bind(signal)

  signal.addEventListener = (...given: Parameters<typeof add>) => {
    counting.listeners += 1
    add(...given)
  }
  signal.removeEventListener = (...given: Parameters<typeof remove>) => {
    counting.listeners -= 1
    remove(...given)
  }

  return counting
}

describe('AbortListeners', () => {
  it('calls each callback once and in order, with a single listener on the signal', () => {
    const aborts = new AbortListeners(silentLogger)
    const counting = countingSignal()
    const called: number[] = []

    const listeners = Array.from({ length: 100 }, (_, at) => aborts.add(counting.controller.signal, () => called.push(at)))
    expect(counting.listeners).toBe(1)

    for (const listener of listeners.slice(3)) listener.close()
    counting.controller.abort()
    listeners[0]!.close()
    expect(called).toEqual([0, 1, 2])
  })

  it('removes its listener when no callback is left, and adds it again for the next', () => {
    const aborts = new AbortListeners(silentLogger)
    const counting = countingSignal()
    const first = aborts.add(counting.controller.signal, () => {})

    first.close()
    expect(counting.listeners).toBe(0)

    let isCalled = false
    aborts.add(counting.controller.signal, () => {
      isCalled = true
    })
    first.close()
    counting.controller.abort()
    expect(isCalled).toBe(true)
  })

  it('distinguishes signals', () => {
    const aborts = new AbortListeners(silentLogger)
    const one = new AbortController()
    const two = new AbortController()
    const called: string[] = []

    aborts.add(one.signal, () => called.push('one'))
    aborts.add(two.signal, () => called.push('two'))
    two.abort()

    expect(called).toEqual(['two'])
  })
})
