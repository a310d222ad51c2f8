import { describe, expect, it } from 'vitest'
import { withoutHeading } from '../src/site/reference.ts'

describe('the API reference', () => {
  it('is reported as incomplete if an export has no section of its own', () => {
    const page = '# @copycat/utils\n\n### `abstract` Lifecycle\n\n### Listeners\\<T\\>\n\n### checkOptions()\n\nsee Missing\n'
    expect(withoutHeading(page, ['Lifecycle', 'Listeners', 'checkOptions', 'Missing'])).toEqual(['Missing'])
  })
})
