import { describe, expect, it } from 'vitest'
import { decodeExactly, encodeExactly } from '../src/internal.ts'

const restored = <T>(value: T): T => decodeExactly(encodeExactly(value, 'state'))

describe('the exact encoding', () => {
  it.each<[string, object]>([
    ['a frozen object', Object.freeze({ a: 1 })],
    ['a sealed object', Object.seal({ a: 1 })],
    ['an object without a prototype', { __proto__: null, a: 1 }],
    ['an array with a named property', Object.assign([1], { total: 2 })],
    ['a Uint8Array', Uint8Array.of(1)],
    ['a Buffer', Buffer.of(1)],
  ])('keeps all that a handler can observe of %s', (_, value) => {
    const copy = restored(value)

    expect(Object.getPrototypeOf(copy)).toBe(Object.getPrototypeOf(value))
    expect(Object.getOwnPropertyDescriptors(copy)).toEqual(Object.getOwnPropertyDescriptors(value))
    expect(Object.isExtensible(copy)).toBe(Object.isExtensible(value))
  })

  it('restores an object that is held twice as one object', () => {
    const order = {}
    const { first, byId } = restored({ first: order, byId: new Map([[1, order]]) })

    expect(byId.get(1)).toBe(first)
  })

  const bytes = new Uint8Array(4)

  it.each([
    ['state.orders[0].total', 'it is a function', { orders: [{ total: () => 1 }] }],
    ["state.get('a')", 'it is a symbol', new Map([['a', Symbol('a')]])],
    ['state.size', 'it is a getter or a setter', Object.defineProperty({}, 'size', { get: () => 1 })],
    ['state.cache', 'this WeakMap is not plain data', { cache: new WeakMap() }],
    ['state.tail', 'it shares its memory with state.bytes', { bytes, tail: bytes.subarray(3) }],
  ])('rejects %s because %s', (path, reason, value) => {
    expect(() => encodeExactly(value, 'state')).toThrow(expect.objectContaining({ path, reason }))
  })
})
