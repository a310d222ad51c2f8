import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { canonicalForm, isSameValue } from '../src/canonical-form.ts'
import { Serializer } from '../src/index.ts'

const opaqueText = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')
const opaqueBytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'latin1'))

class Point {
  constructor(fields: object) {
    Object.assign(this, fields)
  }
}

const serializer = new Serializer().register(Point)
const textOf = (value: unknown): string => opaqueText(serializer.encode(value))
const values = fc.anything({ withBigInt: true, withDate: true, withMap: true, withSet: true, withTypedArray: true, maxKeys: 20 })

/** An equal value with everything that has no order in reverse, and with zeros of this sign. */
function respell(value: unknown, zero: number): unknown {
  const again = (part: unknown): unknown => respell(part, zero)
  if (value === 0) return zero
  if (Array.isArray(value)) return value.map(again)
  if (value instanceof Float32Array || value instanceof Float64Array) return value.map((item) => (item === 0 ? zero : item))
  if (value instanceof Set) return new Set([...value].reverse().map(again))
  if (value instanceof Map) return new Map([...value].reverse().map(([key, item]) => [again(key), again(item)]))
  if (typeof value !== 'object' || value === null || value instanceof Date || ArrayBuffer.isView(value)) return value
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([key, item]) => [key, again(item)]),
  )
}

describe('canonicalForm', () => {
  it('is the same for all spellings of a value, and is one of them', async () => {
    await fc.assert(
      fc.property(values, (value) => {
        const canonical = canonicalForm(textOf(value))

        expect(canonicalForm(textOf(respell(value, -0)))).toBe(canonical)
        expect(serializer.readObject(opaqueBytes(canonical))).toEqual(serializer.copy(respell(value, 0)))
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  it('never throws on malformed bytes', async () => {
    const tokens = fc.constantFrom(0, 1, 0x43, 0x82, 0x92, 0x93, 0xa1, 0xc1, 0xc6, 0xcc, 0xd4, 0xdd, 0xdf, 0x90, 0x91, 0xff)
    await fc.assert(
      fc.property(fc.array(tokens, { maxLength: 30 }), (bytes) => {
        expect(canonicalForm(String.fromCharCode(...bytes)).length).toBeLessThanOrEqual(bytes.length)
      }),
      { seed: 1, numRuns: 2_000 },
    )

    const deep = '\x91'.repeat(100_000)
    expect(canonicalForm(deep)).toBe(deep)
  })

  it.each([
    [new Point({ x: 1, y: 0 }), new Point({ y: -0, x: 1 }), true],
    [JSON.parse('{"__proto__":1,"a":2}') as unknown, JSON.parse('{"a":2,"__proto__":1}') as unknown, true],
    [new Point({ x: 1 }), { x: 1 }, false],
    [{ a: 1, b: 2 }, { a: 2, b: 1 }, false],
    [[1, 2], [2, 1], false],
    [1, 1n, false],
    [Float16Array.of(-0, 1), Float16Array.of(0, 1), true],
    [{ at: new Temporal.Instant(1n), n: 1 }, { n: 1, at: new Temporal.Instant(1n) }, true],
    [Int16Array.of(-0x8000), Int16Array.of(0), false],
  ])('of %o and %o: %s', (a, b, isSame) => {
    expect(isSameValue(textOf(a), textOf(b))).toBe(isSame)
  })

  it('does not confuse values whose back-references have the same numbers', () => {
    const one = [1]
    const two = [2]
    const encode = (value: unknown): string => opaqueText(new Serializer({ keepReferences: true }).encode(value))

    expect(isSameValue(encode({ a: one, b: two, c: one }), encode({ b: two, a: one, c: two }))).toBe(false)
  })
})
