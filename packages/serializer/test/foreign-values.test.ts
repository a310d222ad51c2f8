import { describe, expect, it } from 'vitest'
import { builtinIds } from '../src/format.ts'
import { Serializer } from '../src/index.ts'
import { markType } from '../src/messagepack.ts'

const serializer = new Serializer()

describe('a value of another program', () => {
  const marked = (parts: unknown[]): Uint8Array => Uint8Array.from([0xd4, markType, 0, ...serializer.encode(parts)])

  it.each([
    /a+/g,
    new RegExp('\\p{L}'.repeat(100), 'iu'),
    new URL('https://ada:p%40ss@bücher.example:8443/a?b=@c#d'),
    new URL('http://[::1]'),
    new URL('file:///etc/hosts'),
    new URL('file://server/share'),
    new URL(`data:text/plain,${'a'.repeat(100_000)}`),
  ])('can be read with the default options if it could be written: %#', (value) => {
    const [copy] = new Serializer().readObject<object[]>(serializer.encode([value]))

    expect(copy).toBeInstanceOf(value.constructor)
    expect(copy).toEqual(value)
  })

  it.each([
    ['the v flag', new RegExp('a', 'v'), [builtinIds.regExp, 'a', 'v']],
    ['8192 characters', new RegExp('a'.repeat(8_193)), [builtinIds.regExp, 'a'.repeat(8_193), '']],
    ['DNS', new URL(`http://${'a'.repeat(300)}/`), [builtinIds.url, `http://${'a'.repeat(300)}/`]],
  ])('is neither written nor read if it could keep the engine busy: %s', (reason, value, parts) => {
    expect(() => serializer.encode(value)).toThrow(reason)
    expect(() => serializer.readObject(marked(parts))).toThrow(reason)
  })

  it.each(['http:', 'http:///', 'HTTP://', ' http://', 'ht\ttp://', 'http://\t/', 'http://a@b@', 'file:\\\\'])(
    'cannot hide a long host behind %j',
    (start) => {
      expect(() => serializer.readObject(marked([builtinIds.url, `${start}${'ü'.repeat(300)}/`]))).toThrow('DNS')
    },
  )

  it('is charged for the Unicode properties in its regular expressions', () => {
    expect(() => serializer.readObject(marked([builtinIds.regExp, '\\p{L}'.repeat(100), 'u']))).toThrow('times its size')
  })

  const huge = 1n << 80_000n

  it.each([
    ['the id of a class', [huge]],
    ['the id of a class, in a list', [[huge]]],
    ['a reference', [builtinIds.reference, huge]],
    ['the name of an error', [builtinIds.error, huge, 'message', 0]],
    ['the field count of an error', [builtinIds.error, 'Error', 'message', [huge]]],
  ])('is not turned into digits if it is a huge number in place of %s', (_, parts) => {
    expect(() => serializer.readObject(marked(parts))).toThrow(/^(a number was|a string was|bytes were) expected$/)
  })
})
