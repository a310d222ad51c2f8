import { expect, it } from 'vitest'
import { freeBytes, isDisposable, markDisposable } from '../src/index.ts'

it('freeBytes leaves every view of a large buffer empty', () => {
  const bytes = new Uint8Array(10_000).fill(7)
  const other = bytes.subarray(5_000)

  freeBytes(bytes.subarray(0, 1))

  expect({ whole: bytes.length, part: other.length }).toEqual({ whole: 0, part: 0 })
})

it('freeBytes leaves a small buffer to the garbage collector, and may be repeated', () => {
  const small = new Uint8Array(100)
  const large = new Uint8Array(10_000)

  for (const bytes of [small, large, large]) freeBytes(bytes)

  expect(small).toHaveLength(100)
})

it('only the view that was given up is disposable', () => {
  const bytes = markDisposable(new Uint8Array(10_000))

  expect([bytes, bytes.subarray(1), new Uint8Array(10_000)].map(isDisposable)).toEqual([true, false, false])
})
