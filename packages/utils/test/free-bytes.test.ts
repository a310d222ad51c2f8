import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type * as FreeBytes from '../src/free-bytes.ts'

const mebibyte = 1024 * 1024

let now: number
let { freeBytes, isDisposable, markDisposable } = {} as typeof FreeBytes

// Freeing never stops once it has begun, so each test loads the module anew.
beforeEach(async () => {
  now = 0
  vi.resetModules()
  vi.doMock('../src/real-timers.ts', () => ({ realClocks: () => ({ monotonic: () => now }) }))
  ;({ freeBytes, isDisposable, markDisposable } = await import('../src/free-bytes.ts'))
})

afterEach(() => vi.doUnmock('../src/real-timers.ts'))

/** Passes buffers of 1 MiB to `freeBytes`, and returns how many it has freed. */
function offer({ count, interval }: { count: number; interval: number }): number {
  let bytes = new Uint8Array(mebibyte)
  let freed = 0
  for (let offered = 0; offered < count; offered++) {
    now += interval
    freeBytes(bytes)
    if (bytes.length > 0) continue

    freed += 1
    bytes = new Uint8Array(mebibyte)
  }
  return freed
}

const flood = { count: 100, interval: 0 }

it.each([
  ['one buffer', { count: 1, interval: 0 }],
  ['a burst of 60 MiB', { count: 60, interval: 0 }],
  ['an hour of 2 MiB a second', { count: 7_200, interval: 500 }],
])('freeBytes detaches nothing for %s', (_, load) => {
  expect(offer(load)).toBe(0)
})

it('freeBytes begins at 20 MiB a second, however long it was idle before, and then frees at any rate', () => {
  now += 86_400_000

  expect(offer({ count: 100, interval: 50 })).toBeGreaterThan(10)
  expect(offer({ count: 3, interval: 86_400_000 })).toBe(3)
})

it('freeBytes leaves every view of a large buffer empty', () => {
  offer(flood)
  const bytes = new Uint8Array(10_000).fill(7)
  const other = bytes.subarray(5_000)

  freeBytes(bytes.subarray(0, 1))

  expect({ whole: bytes.length, part: other.length }).toEqual({ whole: 0, part: 0 })
})

it('freeBytes leaves a small buffer to the garbage collector, and may be repeated', () => {
  offer(flood)
  const small = new Uint8Array(100)
  const large = new Uint8Array(10_000)

  for (const bytes of [small, large, large]) freeBytes(bytes)

  expect(small).toHaveLength(100)
})

it('only the view that was given up is disposable', () => {
  const bytes = markDisposable(new Uint8Array(10_000))

  expect([bytes, bytes.subarray(1), new Uint8Array(10_000)].map(isDisposable)).toEqual([true, false, false])
})
