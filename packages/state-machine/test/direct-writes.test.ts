import { expect, it } from 'vitest'
import { borrowNextChunk, createNext, forwardNext } from '../src/internal.ts'

function forwardedCounter() {
  let count = 0
  const chunks = { next: createNext((out) => out.writeUint8(++count).position > 0) }
  return { next: forwardNext((take) => take(chunks)) }
}

it("forwarded chunks that are taken are the caller's to keep", () => {
  const chunks = forwardedCounter()

  expect([chunks.next().value, chunks.next().value]).toEqual([Uint8Array.of(1), Uint8Array.of(2)])
})

it('forwarded chunks that are borrowed share one buffer', () => {
  const chunks = forwardedCounter()

  const [first, second] = [borrowNextChunk(chunks), borrowNextChunk(chunks)].map(({ value }) => value as Uint8Array)

  expect(first!.buffer).toBe(second!.buffer)
  expect(second).toEqual(Uint8Array.of(2))
})

it('any iterator can be borrowed from', () => {
  expect(borrowNextChunk([Uint8Array.of(9)].values())).toEqual({ done: false, value: Uint8Array.of(9) })
})
