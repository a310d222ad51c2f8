import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { MalformedBytesError } from '../src/errors.ts'
import { putSafeInteger, takeSafeInteger } from '../src/little-endian.ts'

it('writes and reads the same bytes as a 64-bit integer of a DataView', async () => {
  const values = fc.oneof(fc.maxSafeNat(), fc.constantFrom(2 ** 31, 2 ** 32 - 1, 2 ** 32))

  await fc.assert(
    fc.property(values, fc.nat(8), (value, at) => {
      const bytes = new Uint8Array(16).fill(0xff).fill(0, at, at + 8)
      const expected = bytes.slice()
      new DataView(expected.buffer).setBigUint64(at, BigInt(value), true)

      putSafeInteger(bytes, at, value)
      expect({ bytes, read: takeSafeInteger(bytes, at) }).toEqual({ bytes: expected, read: value })
    }),
  )
})

it.each([-1, 0.5, 2 ** 53, Number.NaN])('refuses to write %s', (value) => {
  expect(() => putSafeInteger(new Uint8Array(8), 0, value)).toThrow(RangeError)
})

it('refuses to read 2^53', () => {
  expect(() => takeSafeInteger(Uint8Array.of(0, 0, 0, 0, 0, 0, 0x20, 0), 0)).toThrow(MalformedBytesError)
})
