import { compileFunction } from 'node:vm'
import { deprecate } from 'node:util'
import { takeWarnings } from '@copycat-tooling/vitest-config/warnings'
import { describe, expect, it } from 'vitest'

/** Runs `code` as if it were in a dependency, where it can call `ours`. */
function runAsDependency(code: string, ours?: () => void): void {
  const run = compileFunction(code, ['ours'], { filename: '/shop/node_modules/old/index.js' }) as (ours: unknown) => void
  run(ours)
}

describe('the shared settings of vitest', () => {
  it('let a test take the warnings that it expects', () => {
    process.emitWarning('one')
    console.warn('two', 2)
    console.error('three')

    expect(takeWarnings()).toEqual(['one', 'two 2', 'three'])
  })

  it.each([
    `process.emitWarning('old', 'DeprecationWarning', 'DEP0040')`,
    `process.emitWarning('old', { type: 'DeprecationWarning' })`,
    `process.emitWarning(Object.assign(new Error('old'), { name: 'DeprecationWarning' }))`,
    `process.getBuiltinModule('node:util').deprecate(() => {}, 'old')()`,
  ])('drop the deprecation warning of a dependency: %s', (code) => {
    runAsDependency(code)

    expect(takeWarnings()).toEqual([])
  })

  it('keep the other warnings of a dependency', () => {
    runAsDependency(`process.emitWarning('leak', 'MaxListenersExceededWarning')`)

    expect(takeWarnings()).toEqual(['leak'])
  })

  it('keep a deprecation warning that our code causes, even if a dependency has called that code', () => {
    const oldFunction = deprecate(() => {}, 'old')

    runAsDependency('ours()', () => oldFunction())

    expect(takeWarnings()).toEqual(['old'])
  })

  it.fails('fail a test that leaves a warning', () => process.emitWarning('unexpected'))
})
