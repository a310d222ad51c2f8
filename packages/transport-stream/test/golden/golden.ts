import { readFileSync, writeFileSync } from 'node:fs'
import { goldenAdvice, updatesGolden } from '@copycat-tooling/vitest-config/golden'
import { expect } from 'vitest'

const fileOf = (name: string): URL => new URL(`./${name}.hex`, import.meta.url)

/** The bytes of a golden file: hexadecimal, with comments from `#` to the end of a line. */
export function golden(name: string): Uint8Array {
  const text = readFileSync(fileOf(name), 'utf8')
  return new Uint8Array(Buffer.from(text.replaceAll(/#.*$/gm, '').replaceAll(/\s/g, ''), 'hex'))
}

/** Compares bytes with a golden file. `UPDATE_GOLDEN=1` puts them in place of the old digits, and keeps the comments. */
export function expectGoldenBytes(name: string, bytes: Uint8Array): void {
  const actual = Buffer.from(bytes).toString('hex')

  if (updatesGolden) {
    let at = 0
    const next = (found: string): string => (found.startsWith('#') ? found : actual.charAt(at++))
    const text = readFileSync(fileOf(name), 'utf8').replaceAll(/#.*|[\da-f]/g, next)
    writeFileSync(fileOf(name), at < actual.length ? `${text}${actual.slice(at)}\n` : text)
  }

  expect(actual, `${goldenAdvice} Then correct the comments in ${name}.hex.`).toBe(Buffer.from(golden(name)).toString('hex'))
}
