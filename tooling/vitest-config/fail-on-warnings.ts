import { afterAll, afterEach } from 'vitest'
import { recordWarnings, takeWarnings } from './warnings.ts'

function failOnWarnings(): void {
  const warnings = takeWarnings()
  if (warnings.length > 0)
    throw new Error(`Unexpected warnings. Pass a logger, or expect them with takeWarnings():\n${warnings.join('\n')}`)
}

recordWarnings()

// These hooks are the first ones of each file, so they run after all others, and also see the warnings of closing.
afterEach(failOnWarnings)
afterAll(failOnWarnings)
