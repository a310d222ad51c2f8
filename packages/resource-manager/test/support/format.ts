import { readFileSync } from 'node:fs'
import { type Formats, testFormats } from '../../src/conformance/index.ts'
import type { GoldenFormats } from '../../src/conformance/formats.ts'
import { describe, it } from 'vitest'
import { replayCheckedInLog } from './checked-in-log.ts'

/**
 * Compares formats with `golden/formats.json` beside the test, and state hashes with the logs in `golden/logs`.
 * @param test `import.meta.url` of the test.
 */
export function describeFormats(test: string, formats: Formats): void {
  const golden = JSON.parse(readFileSync(new URL('golden/formats.json', test), 'utf8')) as GoldenFormats
  testFormats({ test: { describe, it }, formats, golden })
  describe.each(Object.entries(formats.machines))('the checked-in log of %s', (_, { create }) => {
    it('leads to the hashes that it holds', () => replayCheckedInLog(create))
    it('leads to them also on a member that keeps restarting from snapshots', () => replayCheckedInLog(create, 5))
  })
}
