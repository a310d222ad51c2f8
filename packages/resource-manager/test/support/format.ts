import { readFileSync } from 'node:fs'
import { type Formats, type GoldenFormats, testFormats } from '../../src/conformance/index.ts'
import { describe, it } from 'vitest'

/** Compares formats with `golden/formats.json` beside the test. @param test `import.meta.url` of the test. */
export function describeFormats(test: string, formats: Formats): void {
  const golden = JSON.parse(readFileSync(new URL('golden/formats.json', test), 'utf8')) as GoldenFormats
  testFormats({ test: { describe, it }, formats, golden })
}
