import { describe, expect, it } from 'vitest'
import { countField, decodeField, encodeField, type FieldCodec, listField, textField } from '../src/codecs/field-codecs.ts'

describe('encodeField', () => {
  it('returns bytes that later calls leave alone', () => {
    const texts = [0, 1, 4_093, 4_094, 4_095, 100_000, 2].flatMap((length) => ['a'.repeat(length), 'é'.repeat(length)])
    const encoded = texts.map((text) => encodeField(textField, text))
    expect(encoded.map((bytes) => decodeField(textField, bytes))).toEqual(texts)
  })

  it('may be called by a codec', () => {
    const nested: FieldCodec<number> = {
      write: (out, value) => void out.writeBytes(encodeField(countField, value)),
      read: (input) => input.varint(),
    }
    encodeField(countField, 0)
    expect([...encodeField(listField(nested, 3), [7, 8, 9])]).toEqual([3, 7, 8, 9])
  })

  it('keeps nothing of a value that it could not encode', () => {
    expect(() => encodeField(listField(countField, 2), [1, -1])).toThrow(RangeError)
    expect([...encodeField(countField, 5)]).toEqual([5])
  })
})
