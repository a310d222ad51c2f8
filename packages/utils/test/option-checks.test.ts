import { describe, expect, it } from 'vitest'
import { ConfigurationError } from '../src/errors.ts'
import {
  checkBoolean,
  checkCallback,
  checkDuration,
  checkInteger,
  checkOptions,
  checkSignal,
  definedOptions,
  type OptionRules,
} from '../src/option-checks.ts'

describe('definedOptions', () => {
  it('leaves out what is undefined and keeps everything else', () => {
    const given = { a: undefined, b: 0, c: null, d: '', e: false }

    expect(Object.entries(definedOptions(given))).toEqual([
      ['b', 0],
      ['c', null],
      ['d', ''],
      ['e', false],
    ])
    expect('a' in given).toBe(true)
  })
})

describe('checkInteger', () => {
  it.each([[1], [10], [5]])('accepts %s from 1 to 10', (value) => {
    expect(() => checkInteger('size', value, 1, 10)).not.toThrow()
  })

  it.each([[0], [11], [1.5], [NaN], [Infinity], ['5'], [5n], [undefined], [null]])('refuses %s', (value) => {
    expect(() => checkInteger('size', value, 1, 10)).toThrow(
      new ConfigurationError('size', value, 'must be an integer from 1 to 10'),
    )
  })

  it('goes to the largest safe integer where no maximum is given', () => {
    expect(() => checkInteger('size', Number.MAX_SAFE_INTEGER, 0)).not.toThrow()
    expect(() => checkInteger('size', 2 ** 53, 0)).toThrow('must be an integer at least 0')
  })
})

describe('checkDuration', () => {
  it.each([[0.5], [1], [1e9]])('accepts %s', (value) => {
    expect(() => checkDuration('timeout', value)).not.toThrow()
  })

  it.each([[0], [-1], [NaN], [Infinity], ['5'], [undefined]])('refuses %s', (value) => {
    expect(() => checkDuration('timeout', value)).toThrow('option timeout must be a positive number of milliseconds')
  })

  it('accepts 0 where it is allowed, and then says so', () => {
    expect(() => checkDuration('timeout', 0, { allowZero: true })).not.toThrow()
    expect(() => checkDuration('timeout', -1, { allowZero: true })).toThrow('a positive number of milliseconds, or 0')
  })

  it('accepts Infinity only where it is allowed', () => {
    expect(() => checkDuration('timeout', Infinity, { allowInfinity: true })).not.toThrow()
    expect(() => checkDuration('timeout', NaN, { allowInfinity: true })).toThrow(ConfigurationError)
  })
})

describe('checkOptions', () => {
  interface Options {
    readonly ttl?: number
    readonly force?: boolean
    readonly signal?: AbortSignal
    readonly onGap?: () => void
  }

  const rules: OptionRules<Options> = { ttl: checkDuration, force: checkBoolean, signal: checkSignal, onGap: checkCallback }

  it.each([
    [undefined],
    [{}],
    [Object.create(null)],
    [{ ttl: 300, force: false, signal: new AbortController().signal, onGap: () => undefined }],
    [{ ttl: undefined, other: undefined }],
  ])('accepts %o', (options) => {
    expect(() => checkOptions(options, rules)).not.toThrow()
  })

  it.each([[300], ['ttl'], [null], [false], [[]], [new Map()], [new Date()], [new AbortController().signal], [() => undefined]])(
    'refuses %o in the place of the options',
    (value) => {
      const rule = 'must be an object with any of: ttl, force, signal, onGap'
      expect(() => checkOptions(value, rules)).toThrow(new ConfigurationError('options', value, rule))
    },
  )

  it.each(['TTL', 'timeToLive', 'toString', '__proto__'])('refuses the unknown option %s', (option) => {
    const rule = 'must not be set (known options: ttl, force, signal, onGap)'
    const message = `unknown option ${option}; the valid options for this call are: ttl, force, signal, onGap`
    const error = new ConfigurationError(option, 300, rule, message)

    expect(() => checkOptions(Object.fromEntries([[option, 300]]), rules)).toThrow(error)
  })

  it.each([
    ['ttl', '300', 'must be a positive number of milliseconds'],
    ['force', 1, 'must be true or false'],
    ['signal', new AbortController(), 'must be an AbortSignal'],
    ['onGap', {}, 'must be a function'],
  ])('refuses a wrong %s', (option, value, rule) => {
    expect(() => checkOptions({ [option]: value }, rules)).toThrow(new ConfigurationError(option, value, rule))
  })
})
