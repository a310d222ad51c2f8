import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'

/** A value, and the codec of its format. */
export interface Sample {
  readonly value: unknown
  encode(): Uint8Array
  decode(bytes: Uint8Array): unknown
}

/** Whether tests rewrite the golden files that the code no longer matches. They leave all others alone. */
export const updatesGolden: boolean = process.env['UPDATE_GOLDEN'] === '1'

/** What a test says when the code does not match a golden file. */
export const goldenAdvice: string =
  'To update the golden files, run `UPDATE_GOLDEN=1 pnpm test` in this package, and read the diff. New entries are fine. A '
  + 'changed entry may break the files and messages of earlier releases: see "Golden files" in CONTRIBUTING.md.'

/**
 * Reads a golden JSON file. Under `UPDATE_GOLDEN=1`, it first writes `current()` to the file, if that is different.
 * @throws if the file is missing.
 */
export function readGolden<T>(file: URL, current: () => T): T {
  const read = (): T | undefined => (existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as T) : undefined)
  if (updatesGolden) {
    const text = JSON.stringify(current(), undefined, 2)
    mkdirSync(new URL('.', file), { recursive: true })
    if (!isDeepStrictEqual(JSON.parse(text), read())) writeFileSync(file, `${text}\n`)
  }

  const golden = read()
  if (golden === undefined) throw new Error(`${file.pathname} is missing. ${goldenAdvice}`)

  return golden
}

/** Compares plain data with a golden JSON file. */
export function expectGolden(file: URL, actual: unknown): void {
  expect(actual, goldenAdvice).toEqual(readGolden(file, () => actual))
}

export function sample<T>(value: T, encode: (value: T) => Uint8Array, decode: (bytes: Uint8Array) => unknown): Sample {
  return { value, encode: () => encode(value), decode }
}

/** Compares samples with their bytes in a golden file, in both directions. The file has hexadecimal digits by name. */
export function describeGolden(file: URL, samples: Readonly<Record<string, Sample>>): void {
  const hexOf = (one: Sample): string => Buffer.from(one.encode()).toString('hex')
  const golden = readGolden(file, () => Object.fromEntries(Object.entries(samples).map(([name, one]) => [name, hexOf(one)])))

  describe('the format', () => {
    it('has golden bytes for each sample, and a sample for all golden bytes', () => {
      expect(Object.keys(samples).sort(), goldenAdvice).toEqual(Object.keys(golden).sort())
    })

    it.each(Object.entries(samples))('of %s is what earlier versions wrote, and can be read again', (name, one) => {
      expect(hexOf(one), goldenAdvice).toBe(golden[name])
      expect(one.decode(new Uint8Array(Buffer.from(golden[name]!, 'hex')))).toEqual(one.value)
    })
  })
}
