import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { describe, expect, it } from 'vitest'

describe('the shared settings of vitest', () => {
  it('let a test take the warnings that it expects', () => {
    process.emitWarning('one')
    console.warn('two', 2)
    console.error('three')

    expect(takeWarnings()).toEqual(['one', 'two 2', 'three'])
  })

  it.fails('fail a test that leaves a warning', () => process.emitWarning('unexpected'))
})
