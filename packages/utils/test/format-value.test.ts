// @module-tag lengthy
import { inspect } from 'node:util'
import { describe, expect, it } from 'vitest'
import { ConfigurationError, displayValue, formatValue } from '../src/index.ts'
import { truncateValue } from '../src/format-value.ts'

const keys = Array.from({ length: 400 }, (_, at) => `k${at}`)

/** Each wraps 400 references to a value, so five layers print as 10^13 values. */
const layers: Readonly<Record<string, (inner: unknown) => unknown>> = {
  objects: (inner) => Object.fromEntries(keys.map((key) => [key, inner])),
  arrays: (inner) => keys.map(() => inner),
  maps: (inner) => new Map(keys.map((key) => [key, inner])),
  sets: (inner) => new Set(keys.map(() => [inner])),
  errors: (inner) => new Error('', { cause: keys.map(() => inner) }),
}

const printed = (value: unknown): string =>
  inspect(truncateValue(value), { depth: Infinity, maxArrayLength: Infinity, maxStringLength: Infinity })

describe('truncateValue', () => {
  it('keeps a large value whole, and one with a few repeated parts', () => {
    const shared = { at: new Date(0), bytes: Uint8Array.of(1), big: 1n << 100n }
    const value = { text: 'x'.repeat(1_000_000), parts: [shared, shared], map: new Map([[1, new Set([null])]]) }

    expect(truncateValue(value)).toEqual(value)
  })

  it.each(Object.keys(layers))('limits the repetitions in %s', (kind) => {
    const value = [1, 2, 3, 4, 5].reduce<unknown>(layers[kind]!, 1)

    expect(printed(value).length).toBeLessThan(10_000_000)
    expect(formatValue(value, 100)).toHaveLength(101)
    expect(new ConfigurationError('key', value, 'is wrong').message.length).toBeLessThan(300)
  })

  it('limits the repetitions of long texts, bytes and patterns', () => {
    const text = 'x'.repeat(10_000)
    for (const part of [[text], new Uint8Array(10_000), new RegExp(text), new URL(`http://localhost/${text}`)])
      expect(printed(Array.from({ length: 10_000 }, () => part)).length).toBeLessThan(3_000_000)
  })

  it('cuts cycles, and chains that are too deep for a printer', () => {
    const cycle: unknown[] = [1]
    cycle.push(cycle)
    expect(truncateValue(cycle)).toEqual([1, '…'])

    const chain = Array.from({ length: 100_000 }).reduce<unknown>((inner) => [inner], 1)
    expect(JSON.stringify(truncateValue(chain))).toBe(`${'['.repeat(200)}"…"${']'.repeat(200)}`)
  })

  it('limits the indentation of many parts at a great depth', () => {
    const deep = Array.from({ length: 150 }).reduce<unknown>((inner) => [inner], new Array<number>(100_000).fill(1))
    expect(JSON.stringify(truncateValue(deep), undefined, 2).length).toBeLessThan(1_000_000)
  })

  it('gives only the length of a huge integer', () => {
    expect(truncateValue([-(1n << 56_000_000n), 1n << 65_535n])).toEqual(['an integer of 56000001 bits', 1n << 65_535n])
  })
})

describe('formatValue', () => {
  it('shows what JSON cannot', () => {
    const value = [1n, new Map([[1, 2]]), new Set([/a/]), new Uint8Array(3), new RangeError('no')]

    expect(formatValue(value, 100)).toBe('["1",[[1,2]],["/a/"],"3 bytes",{"name":"RangeError","message":"no"}]')
    expect(formatValue(undefined, 100)).toBe('undefined')
  })

  it('stops reading when it has enough, and never throws', () => {
    const unreadable = {
      get field(): never {
        throw new Error('was read')
      },
    }

    expect(formatValue(['abcdefghijk', unreadable], 8)).toBe('["abcdef…')
    expect(formatValue([unreadable], 8)).toBe('a value that cannot be shown')
  })
})

describe('a Temporal value', () => {
  it('is printed as its text, also by util.inspect', () => {
    const copy = truncateValue({ day: Temporal.PlainDate.from('2027-02-03') })

    expect(inspect(copy)).toBe('{ day: 2027-02-03 }')
    expect(JSON.stringify(copy)).toBe('{"day":"2027-02-03"}')
  })
})

describe('displayValue', () => {
  it('writes what JSON has no word for as JavaScript does', () => {
    const value = { numbers: [Number.NaN, -Infinity, -0, 7n], missing: undefined, date: new Date(Number.NaN) }

    expect(displayValue(value, 200)).toBe('{"numbers":[NaN,-Infinity,-0,7n],"missing":undefined,"date":Invalid Date}')
  })

  it.each([0, 2])('writes everything else as formatValue does, with an indentation of %d', (indentation) => {
    const value = { 'a"b': ['\n', null, true, [], {}], date: new Date(0), map: new Map([[1, /x/]]), bytes: new Uint8Array(3) }

    expect(displayValue(value, 500, indentation)).toBe(formatValue(value, 500, indentation))
    expect(displayValue(value, 20, indentation)).toBe(formatValue(value, 20, indentation))
  })
})
