import { describe, expect, it } from 'vitest'
import { checkErrorCodes } from '../src/error-codes.ts'
import { plantedPackage, plantedWorkspace } from './planted.ts'

function messages(upper: Record<string, string>, lower: Record<string, string> = {}): string[] {
  return checkErrorCodes(plantedWorkspace([plantedPackage('lower', lower), plantedPackage('upper', upper)]))
    .filter((finding) => finding.place.startsWith('packages/upper/'))
    .map((finding) => finding.message)
}

describe('checkErrorCodes', () => {
  it('accepts a code that any docstring of its package names', () => {
    expect(messages({ 'errors.ts': `super('COPYCAT_A', '')`, 'server.ts': '/** Fails with `COPYCAT_A`. */' })).toEqual([])
  })

  it('finds a code that only a comment or another package names', () => {
    const errors = "// See `COPYCAT_A`.\ntype Code = 'COPYCAT_A'"

    expect(messages({ 'errors.ts': errors }, { 'one.ts': '/** `COPYCAT_A` */' })).toEqual([
      'no docstring of this package names COPYCAT_A',
    ])
  })

  it('finds a documented code that is gone', () => {
    expect(messages({ 'one.ts': '/** `COPYCAT_A` */' })).toEqual(["a docstring names COPYCAT_A, which doesn't exist"])
  })

  it('accepts a docstring that names the code of another package', () => {
    expect(messages({ 'one.ts': '/** `COPYCAT_A` */' }, { 'errors.ts': `'COPYCAT_A'` })).toEqual([])
  })
})
