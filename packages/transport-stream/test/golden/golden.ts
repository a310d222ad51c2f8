import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { goldenAdvice, updatesGolden } from '@copycat-tooling/vitest-config/golden'
import { expect } from 'vitest'

const fileOf = (name: string): URL => new URL(`./${name}.hex`, import.meta.url)

/** The bytes of a golden file: hexadecimal, with comments from `#` to the end of a line. */
export function golden(name: string): Uint8Array {
  const text = readFileSync(fileOf(name), 'utf8')
  return new Uint8Array(Buffer.from(text.replaceAll(/#.*$/gm, '').replaceAll(/\s/g, ''), 'hex'))
}

/** Compares bytes with a golden file. `UPDATE_GOLDEN=1` writes the file if it is missing. */
export function expectGoldenBytes(name: string, bytes: Uint8Array): void {
  const actual = Buffer.from(bytes).toString('hex')
  if (updatesGolden && !existsSync(fileOf(name))) writeFileSync(fileOf(name), `${actual}\n`)

  expect(actual, goldenAdvice).toBe(Buffer.from(golden(name)).toString('hex'))
}
