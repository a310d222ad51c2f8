/**
 * Checks that a resource still writes and reads the bytes of its earlier releases, for any test runner.
 *
 * @example
 * import { describe, it } from 'vitest'
 * testFormats({ test: { describe, it }, formats, golden: JSON.parse(readFileSync('golden.json', 'utf8')) })
 *
 * @packageDocumentation
 */
export { encodeFormats, testFormats } from './formats.ts'
export type { FilledMachine, Formats } from './formats.ts'
