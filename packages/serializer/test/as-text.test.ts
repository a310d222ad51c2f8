import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { Serializer } from '../src/index.ts'

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')

it('encodeAsText has the bytes of encode, and leaves earlier results alone', async () => {
  const serializer = new Serializer()
  const large = fc.nat(40_000).map((length) => 'é'.repeat(length))

  await fc.assert(
    fc.property(fc.oneof(fc.jsonValue(), large), fc.oneof(fc.jsonValue(), large), (first, second) => {
      const earlier = serializer.encode(first)
      const before = textOf(earlier)

      expect(serializer.encodeAsText(second)).toBe(textOf(serializer.encode(second)))
      expect(textOf(earlier)).toBe(before)
    }),
  )
})

it('encodeAsText copies no array for a large value', () => {
  const serializer = new Serializer()
  using slice = vi.spyOn(Uint8Array.prototype, 'slice')

  for (let count = 0; count < 10; count++) serializer.encodeAsText('x'.repeat(50_000))

  expect(slice).not.toHaveBeenCalled()
})

it('encodeAsText follows the revision, the leniency and the encode of a subclass', () => {
  class Reversing extends Serializer {
    override encode(value: unknown): Uint8Array {
      return Uint8Array.from(super.encode(value)).reverse()
    }
  }
  const old = new Serializer().atRevision(() => 1)
  const date = Temporal.PlainDate.from('2027-01-05')

  expect(() => old.encodeAsText(date)).toThrow(expect.objectContaining({ code: 'COPYCAT_SERIALIZATION' }))
  expect(old.encodeAsText(date, true)).toBe(old.encodeAsText('2027-01-05'))
  expect(new Reversing().atRevision(() => 2).encodeAsText('ab')).toBe('ba\xa2')
})

it('large and small values in turn share one buffer', () => {
  const serializer = new Serializer()
  const page = { html: 'x'.repeat(100_000) }
  serializer.encodeAsText(page)
  using allocate = vi.spyOn(Buffer, 'allocUnsafeSlow')

  for (const value of [{ small: 1 }, page, { small: 2 }, page]) serializer.encodeAsText(value)

  expect(allocate).not.toHaveBeenCalled()
})

it('a value that outgrows the shared buffer leaves earlier and later results whole', () => {
  const serializer = new Serializer()
  const values = [{ before: 1 }, { html: 'x'.repeat(1_000_000) }, { after: 2 }]

  const encoded = values.map((value) => serializer.encode(value))

  expect(encoded.map((bytes) => serializer.readObject(bytes))).toEqual(values)
})
