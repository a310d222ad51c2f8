import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { describe, expect, it, vi } from 'vitest'
import {
  BuiltinTypeResolver,
  PooledObject,
  PrimitiveTypeResolver,
  ReferencePool,
  RegistrationError,
  SerializationError,
  Serializer,
} from '../src/index.ts'
import type { TypeResolver } from '../src/index.ts'
import type { Type, TypeSerializerFactory } from '../src/type-serializer.ts'

class Money {
  readonly amount: bigint
  constructor(amount: bigint) {
    if (typeof amount !== 'bigint') throw new TypeError('needs an amount')
    this.amount = amount
  }
}

class Frame extends PooledObject {
  static readonly pool: ReferencePool<Frame> = new ReferencePool<Frame>((pool) => new Frame(pool))
  content: unknown

  writeObject(output: BufferOutput, serializer: Serializer): void {
    serializer.writeObject(this.content, output)
  }

  readObject(input: BufferInput, serializer: Serializer): void {
    this.content = serializer.readObject(input)
  }
}

class Row extends PooledObject {
  [field: string]: unknown
  static readonly pool: ReferencePool<Row> = new ReferencePool<Row>((pool) => new Row(pool))
}

describe('a registered class', () => {
  it('is created by its factory', () => {
    const made = new Money(0n)
    const factory = vi.fn(() => made)
    const serializer = new Serializer().register(Money, { id: 1, factory })

    const copy = serializer.copy([new Money(5n)])

    expect(copy).toEqual([new Money(5n)])
    expect(copy[0]).toBe(made)
    expect(factory).toHaveBeenCalledOnce()
  })

  it('can have a serializer that is created for it', () => {
    class Cents extends Money {}
    const serializer = new Serializer()
    for (const type of [Money, Cents]) {
      const factory: TypeSerializerFactory<Money> = (made) => ({
        write: (money, output) => void output.writeInt64(money.amount),
        read: (input) => new (made as typeof Money)(input.readInt64()),
      })
      serializer.register(type, factory)
    }

    expect(serializer.copy([new Money(1n), new Cents(2n)])).toStrictEqual([new Money(1n), new Cents(2n)])
  })

  it('is written with a given name', () => {
    class Renamed {
      declare amount: bigint
    }

    const writer = new Serializer().register(Money, { name: 'shop.Money' })
    const reader = new Serializer().register(Renamed, { name: 'shop.Money' })

    const bytes = writer.encode(new Money(7n))

    expect(Buffer.from(bytes).includes('shop.Money')).toBe(true)
    expect(reader.readObject(bytes)).toEqual(Object.assign(new Renamed(), { amount: 7n }))
  })

  it('keeps the hidden fields of an error, and is a real error', () => {
    class OrderError extends RangeError {
      readonly order: number
      constructor(order: number, cause?: unknown) {
        super(`order ${order}`, { cause })
        this.order = order
      }
    }

    const serializer = new Serializer().register(OrderError, 1)
    const copy = serializer.copy(new OrderError(7, new OrderError(8)))

    expect(copy.message).toBe('order 7')
    expect(copy.order).toBe(7)
    expect((copy.cause as OrderError).order).toBe(8)
    expect(copy).toBeInstanceOf(RangeError)
    expect(Object.keys(copy)).toEqual(['order'])
    expect(Object.prototype.toString.call(copy)).toBe('[object Error]')
  })

  it('is refused if its contents would be lost', () => {
    const serializer = new Serializer()
    const types: Type[] = [
      class A extends Map {},
      class B extends Array {},
      class C extends Date {},
      class D extends Float32Array {},
    ]

    for (const type of types) expect(() => serializer.register(type, 1)).toThrow(/whose contents are not in its fields/)
  })

  it('may extend a built-in collection if it writes its contents itself', () => {
    class Named extends Map {
      writeObject(): void {}
      readObject(): void {}
    }
    const serializer = new Serializer()

    expect(serializer.register(Named, 1)).toBe(serializer)
  })

  it('is refused with both a serializer and a factory', () => {
    const factory = () => new Money(1n)
    const serializer = { write: () => undefined, read: factory }

    expect(() => new Serializer().register(Money, { serializer, factory })).toThrow(RegistrationError)
  })

  it('is refused with a serializer that can only read', () => {
    const serializer = new Serializer()

    expect(() => serializer.register(Money, { read: () => new Money(1n) } as never)).toThrow(/must have write and read/)
  })
})

describe('a class with a pool', () => {
  it('is read into an object of the pool, which returns there after its release', () => {
    const serializer = new Serializer().register(Frame, 1)
    const bytes = serializer.encode(Object.assign(new Frame(Frame.pool), { content: [1] }))

    const first = serializer.readObject<Frame>(bytes)
    expect(first.content).toEqual([1])
    expect(first.references).toBe(1)
    expect(first.acquire().references).toBe(2)

    expect(first.release()).toBe(false)
    expect(first.release()).toBe(true)
    expect(Frame.pool.idle).toBe(1)
    expect(() => first.release()).toThrow()
    expect(() => first.acquire()).toThrow()

    const second = serializer.readObject<Frame>(bytes)
    expect(second).toBe(first)
    expect(second.references).toBe(1)
    expect(Frame.pool.idle).toBe(0)

    second.close()
    second.close()
    expect(Frame.pool.idle).toBe(1)
  })

  it('gets its objects back if reading fails', () => {
    const serializer = new Serializer().register(Frame, 1)
    const frame = new Frame(Frame.pool)
    const bytes = new Serializer()
      .register(Frame, 1)
      .register(Money, 2)
      .encode([frame, frame, frame, new Money(1n)])
    expect(Frame.pool.idle).toBe(1)

    expect(() => serializer.readObject(bytes)).toThrow(/id 2 is not registered/)
    expect(Frame.pool.idle).toBe(3)
  })

  it('keeps no more than 256 idle objects', () => {
    for (let count = 0; count < 300; count++) new Frame(Frame.pool).release()

    expect(Frame.pool.idle).toBe(256)
  })

  it('keeps no fields of an earlier use', () => {
    const serializer = new Serializer().register(Row, { id: 1, pool: Row.pool })
    const rowOf = (fields: object): Row => Object.assign(new Row(Row.pool), fields)

    serializer.copy(rowOf({ a: 1, b: 2 })).release()
    const second = serializer.copy(rowOf({ a: 3 }))

    expect({ ...second }).toEqual({ a: 3, b: undefined })
  })
})

describe('a resolver', () => {
  const shop: TypeResolver = { resolve: (serializer) => void serializer.register(Money, 1000) }

  it('registers several types', () => {
    expect(new Serializer().resolve(shop).copy(new Money(1n))).toEqual(new Money(1n))
    expect(new Serializer({ resolvers: [shop] }).copy(new Money(1n))).toEqual(new Money(1n))
    expect(() => new Serializer().resolve(shop, shop)).toThrow(RegistrationError)
  })

  it('is not needed for plain values', () => {
    const bare = new Serializer({ resolvers: [] })
    const plain = [null, undefined, true, -0, 'ä', '\ud800', 2n ** 64n, Buffer.of(1), new Date(1), { a: [], __proto__: null }]

    expect(bare.copy(plain)).toEqual(plain)
  })

  const primitives = [new Float32Array(1), new ArrayBuffer(1)]
  const classes = [new Map(), new Set(), new Error('e'), /x/, new URL('a:b')]

  it('may add the built-in types a second time', () => {
    const whole = new Serializer().resolve(new PrimitiveTypeResolver(), new BuiltinTypeResolver())

    expect(whole.copy([...primitives, ...classes])).toStrictEqual([...primitives, ...classes])
  })

  it.each([
    { kind: 'primitives', values: primitives, own: new PrimitiveTypeResolver(), other: new BuiltinTypeResolver() },
    { kind: 'classes', values: classes, own: new BuiltinTypeResolver(), other: new PrimitiveTypeResolver() },
  ])('adds the built-in $kind, which are refused without it', ({ values, own, other }) => {
    const withOwn = new Serializer({ resolvers: [own] })
    const withOther = new Serializer({ resolvers: [other] })

    for (const value of values) {
      expect(withOwn.copy(value)).toStrictEqual(value)
      expect(() => withOther.encode(value)).toThrow(SerializationError)
      expect(() => withOther.readObject(withOwn.encode(value))).toThrow(/built-in type/)
    }
  })
})
