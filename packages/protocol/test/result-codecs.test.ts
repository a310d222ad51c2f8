import { expect, it } from 'vitest'
import {
  booleanResult,
  countResult,
  opaqueBytes,
  opaqueResult,
  optionalCountResult,
  plainResult,
  type ResultCodec,
  versionedResult,
} from '../src/codecs/index.ts'

function throughWire<T>(codec: ResultCodec<T>, results: T[]): T[] {
  return results
    .map((result) => codec.encodeResult(result))
    .map((encoded) => codec.decodeResult(encoded === undefined ? undefined : opaqueBytes(encoded)))
}

it.each([
  ['booleanResult', booleanResult, [true, false]],
  ['countResult', countResult, [0, 127, 128, Number.MAX_SAFE_INTEGER]],
  ['optionalCountResult', optionalCountResult, [undefined, 0, 300]],
  ['versionedResult', versionedResult, [undefined, { version: 2 ** 40, value: '\0\xff' }]],
  ['opaqueResult', opaqueResult, [undefined, Uint8Array.of(0, 255)]],
  ['plainResult', plainResult(), [undefined, null, { seats: [1, 2] }]],
] as [string, ResultCodec<unknown>, unknown[]][])('%s gives the caller what the handler returned', (_, codec, results) => {
  expect(throughWire(codec, results)).toEqual(results)
})

it('a missing count is an error, and not zero', () => {
  expect(() => countResult.decodeResult(undefined)).toThrow(RangeError)
})

it('an opaque result does not change when the bytes of its message are reused', () => {
  const message = Uint8Array.of(1, 2)
  const result = opaqueResult.decodeResult(message)

  message.fill(0)

  expect(result).toEqual(Uint8Array.of(1, 2))
})
