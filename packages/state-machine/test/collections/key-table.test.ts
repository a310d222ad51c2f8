import { runCount } from '@copycat-tooling/vitest-config/runs'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { KeyTable } from '../../src/collections/key-table.ts'

describe('KeyTable', () => {
  it('is a map of strings, before it is split and after', () => {
    const key = fc.oneof(
      fc.string({ maxLength: 12 }),
      fc.nat(9_999).map((number) => `key ${number}`),
    )

    const property = fc.property(
      fc.nat(6_000),
      fc.array(fc.tuple(key, fc.option(fc.integer(), { nil: undefined })), { maxLength: 60 }),
      (filled, changes) => {
        const table = new KeyTable<number | undefined>()
        const model = new Map<string, number | undefined>()
        const both = [table, model]

        for (let number = 0; number < filled; number++) for (const map of both) map.set(`key ${number}`, number)
        for (const [at, [changed, value]] of changes.entries()) {
          if (at % 3 === 0) expect(table.delete(changed)).toBe(model.delete(changed))
          else for (const map of both) map.set(changed, value)
          expect(table.size).toEqual(model.size)
          expect(table.has(changed)).toEqual(model.has(changed))
          expect(table.get(changed)).toEqual(model.get(changed))
        }

        for (const [known, value] of model)
          if (table.get(known) !== value) expect.fail(`${known} is ${table.get(known)}, not ${value}`)

        const seen: unknown[] = []
        expect(table.some((value) => seen.push(value) === model.size)).toBe(model.size > 0)
        expect(new Set(seen)).toEqual(new Set(model.values()))
      },
    )

    fc.assert(property, { numRuns: runCount(40) })
  })

  it('has parts of different sizes, so that they do not all grow at the same moment', () => {
    const table = new KeyTable<number>()

    for (let number = 0; number < 200_000; number++) table.set(`key ${number}`, number)
    const sizes = (table as unknown as { readonly parts: readonly ReadonlyMap<string, number>[] }).parts
      .map(({ size }) => size)
      .sort((a, b) => a - b)
    const growths = new Set(sizes.map((size) => Math.floor(8 * Math.log2(size))))

    expect(growths.size).toBeGreaterThanOrEqual(8)
    expect(sizes.at(-1)! / sizes[0]!).toBeLessThan(3)
  })
})
