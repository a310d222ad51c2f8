import { describe, expect, it } from 'vitest'
import {
  bytesField,
  choiceField,
  countField,
  decodeField,
  encodeField,
  type FieldCodec,
  flagField,
  listField,
  longField,
  optionalField,
  rangeField,
  signedField,
  textField,
} from '../src/codecs/field-codecs.ts'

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

describe('a field', () => {
  it.each<[string, FieldCodec<unknown>, unknown, number[]]>([
    ['the lower bound of a range', rangeField(2, 5), 2, [2]],
    ['the upper bound of a range', rangeField(2, 5), 5, [5]],
    ['a choice', choiceField(['a', 'b']), 'b', [1]],
    ['a missing value', optionalField(countField), undefined, [0]],
    ['an optional zero', optionalField(countField), 0, [1, 0]],
    ['a full list', listField(flagField, 2), [true, false], [2, 1, 0]],
    ['a negative number', signedField, -7, [1, 7]],
    ['the smallest long', longField, -(2n ** 63n), [0, 0, 0, 0, 0, 0, 0, 128]],
    ['bytes', bytesField, Uint8Array.of(255), [1, 255]],
  ])('encodes and decodes %s', (_, field, value, bytes) => {
    expect([...encodeField(field, value)]).toEqual(bytes)
    expect(decodeField(field, Uint8Array.of(9, ...bytes), 1)).toEqual(value)
  })

  it.each<[string, FieldCodec<unknown>, number[]]>([
    ['a number below its range', rangeField(2, 5), [1]],
    ['a number above its range', rangeField(2, 5), [6]],
    ['an unknown choice', choiceField(['a', 'b']), [2]],
    ['a list that is too long', listField(countField, 2), [3, 0, 0, 0]],
    ['a flag other than 0 and 1', flagField, [2]],
    ['missing bytes', bytesField, [2, 0]],
    ['surplus bytes', countField, [1, 1]],
  ])('rejects %s', (_, field, bytes) => {
    expect(() => decodeField(field, Uint8Array.from(bytes))).toThrow(RangeError)
  })

  it('refuses to write a long that does not fit in 64 bits', () => {
    expect(() => encodeField(longField, 2n ** 63n)).toThrow('does not fit in 64 bits')
  })
})
