import { describe, expect, it } from 'vitest'
import { load } from '../src/thread/module-reference.ts'

const reference = { module: 'data:text/javascript,export const make = (options) => options', export: 'make' }

describe('load', () => {
  it.each([
    [undefined, { logger: 1 }],
    [{ level: 'MEMORY' }, { logger: 1, level: 'MEMORY' }],
    [Object.create(null), { logger: 1 }],
  ])('adds the shared defaults to the options %j', async (options, made) => {
    expect(await load({ ...reference, options }, 'storage', { logger: 1 })).toEqual(made)
  })

  it.each([[['a', 'b']], [new Map([['a', 1]])], [new Date(0)], [new Uint8Array(2)], ['text'], [null]])(
    'does not change options that are no plain object: %s',
    async (options) => {
      expect(await load({ ...reference, options }, 'storage', { logger: 1 })).toBe(options)
    },
  )
})
