import { expect, it } from 'vitest'
import { checkClearOptions } from '../src/index.ts'

it('a call that clears rejects an undefined option that was meant to narrow it', () => {
  expect(() => checkClearOptions({ prefix: undefined }, { prefix: true })).toThrow('could remove more than intended')
  for (const options of [undefined, { prefix: 'a' }, { timeout: undefined }])
    expect(() => checkClearOptions(options, { prefix: true })).not.toThrow()
})
