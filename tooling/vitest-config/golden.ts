import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect, it } from 'vitest'

/** A value, and the codec of its format. */
export interface Sample {
  readonly value: unknown
  encode(): Uint8Array
  decode(bytes: Uint8Array): unknown
}

/** Whether tests add the golden files and samples that are missing. They never change or remove one. */
export const updatesGolden: boolean = process.env['UPDATE_GOLDEN'] === '1'

/** What a test says when the code does not match a golden file. */
export const goldenAdvice: string =
  'If you have added a sample, record it with `UPDATE_GOLDEN=1 pnpm test` in this package. A released sample never changes, '
  + 'so if one differs, undo the change or introduce it with a new revision: see "Golden files" in CONTRIBUTING.md.'

/** What a test says when the code would apply a log differently than a release did. */
export const replayAdvice: string =
  'Members must apply a log exactly as the release that wrote it did, or they diverge when they restart or are upgraded. Undo '
  + 'the change. A resource can instead put the new behavior behind a revision: see "Changing a command" in CONTRIBUTING.md. '
  + 'Sessions have a revision of their own, but shared code (the kit, the executor, transactions and defined resources) has '
  + 'none, so its effects must stay the same: see "Compatible changes" in tooling/docs/maintaining.md. '
  + 'Never edit, delete or re-record a released golden file.'

/**
 * Reads a golden JSON file. Under `UPDATE_GOLDEN=1`, it first adds the samples of `current()` that the file lacks.
 * @throws if the file is missing.
 */
export function readGolden<T>(file: URL, current: () => T): T {
  if (updatesGolden) addToGolden(file, current())

  if (!existsSync(file)) throw new Error(`${file.pathname} is missing. ${goldenAdvice}`)
  return JSON.parse(readFileSync(file, 'utf8')) as T
}

/** Adds the samples that a golden JSON file lacks. Samples are the properties of objects, or the items of a top-level list. */
export function addToGolden(file: URL, samples: unknown): void {
  const recorded: unknown = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
  const current: unknown = JSON.parse(JSON.stringify(samples))

  const isList = Array.isArray(recorded) && Array.isArray(current)
  const merged = isList ? Object.values(mergeProperties(recorded, current)) : merge(recorded, current)
  if (isDeepStrictEqual(merged, recorded)) return

  mkdirSync(new URL('.', file), { recursive: true })
  writeFileSync(file, `${JSON.stringify(merged, undefined, 2)}\n`)
}

function merge(recorded: unknown, current: unknown): unknown {
  if (recorded === undefined) return current
  return isRecord(recorded) && isRecord(current) ? mergeProperties(recorded, current) : recorded
}

function mergeProperties(recorded: object, current: object): object {
  const merged = new Map<string, unknown>(Object.entries(recorded))
  for (const [name, value] of Object.entries(current)) merged.set(name, merge(merged.get(name), value))
  return Object.fromEntries(merged)
}

function isRecord(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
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
