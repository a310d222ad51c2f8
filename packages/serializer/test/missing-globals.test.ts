import { afterEach, describe, expect, it, vi } from 'vitest'
import { Serializer } from '../src/index.ts'

afterEach(() => {
  vi.unstubAllGlobals()
  vi.resetModules()
})

describe('without Temporal, a serializer', () => {
  const serializer = new Serializer()
  const values = [Temporal.PlainDate.from('2027-01-01'), Temporal.Duration.from('PT1S'), new Temporal.Instant(0n)]
  const refusal = { code: 'COPYCAT_SERIALIZATION', message: expect.stringContaining('this runtime has no Temporal') }

  it.each(values)("refuses a polyfill's %s, which it could not read back", (value) => {
    vi.stubGlobal('Temporal', undefined)

    expect(() => serializer.encode(value)).toThrow(expect.objectContaining(refusal))
    expect(() => serializer.encodeLenient({ value })).toThrow(expect.objectContaining(refusal))
  })

  it.each(values)('says why it cannot read %s', (value) => {
    const bytes = serializer.encode(value)
    vi.stubGlobal('Temporal', undefined)

    expect(() => serializer.readObject(bytes)).toThrow(expect.objectContaining(refusal))
  })
})

it('reads a SuppressedError on a runtime without that class, and writes it back in the same bytes', async () => {
  const bytes = new Serializer().encode(new SuppressedError(new TypeError('second'), new Error('first'), 'both'))

  vi.stubGlobal('SuppressedError', undefined)
  vi.resetModules()
  const reloaded = await import('../src/index.ts')
  const serializer = new reloaded.Serializer()
  const error = serializer.readObject<SuppressedError>(bytes)

  expect([error.name, error.message, error.error, error.suppressed]).toEqual([
    'SuppressedError',
    'both',
    new TypeError('second'),
    new Error('first'),
  ])
  expect(serializer.encode(error)).toEqual(bytes)
})
