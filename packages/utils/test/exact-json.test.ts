import { expect, it } from 'vitest'
import { parseExactJson } from '../src/internal.ts'

it.each(['9007199254740991', '[0.1, -0, 1e21, 2.50]', '{"id":"1234567890123456789"}', 'null'])(
  '%s is parsed as usual',
  (text) => {
    expect(parseExactJson(text)).toEqual(JSON.parse(text))
  },
)

it.each(['9007199254740993', '{"ids":[-1234567890123456789]}', '1e400', '1234567890123456789.0'])('%s is refused', (text) => {
  expect(() => parseExactJson(text)).toThrow(RangeError)
})
