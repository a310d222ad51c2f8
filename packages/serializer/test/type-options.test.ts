import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { describe, expect, it } from 'vitest'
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
    const made: Money[] = []
    const serializer = new Serializer().register(Money, { id: 1, factory: () => made[made.push(new Money(0n)) - 1]! })

    const copy = serializer.copy([new Money(5n)])

    expect(copy).toEqual([new Money(5n)])
    expect(copy[0]).toBe(made[0])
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
    const serializer = new Serializer().register(Money, { name: 'shop.Money' })
    expect(Buffer.from(serializer.encode(new Money(1n))).includes('shop.Money')).toBe(true)

    class Renamed {
      declare amount: bigint
    }

    expect(new Serializer().register(Renamed, { name: 'shop.Money' }).readObject(serializer.encode(new Money(7n)))).toEqual(
      Object.assign(new Renamed(), { amount: 7n }),
    )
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

  it('is refused if its contents would be lost, or options contradict each other', () => {
    const serializer = new Serializer()
    for (const type of [
      class A extends Map {},
      class B extends Array {},
      class C extends Date {},
      class D extends Float32Array {},
    ] as Type[]) {
      expect(() => serializer.register(type, 1)).toThrow(/whose contents are not in its fields/)
    }

    const typeSerializer = { write: () => undefined, read: () => new Money(1n) }
    expect(() => serializer.register(Money, { serializer: typeSerializer, factory: () => new Money(1n) })).toThrow(
      RegistrationError,
    )
    expect(() => serializer.register(Money, { read: () => new Money(1n) } as never)).toThrow(/must have write and read/)
    expect(
      serializer.register(
        class Named extends Map {
          writeObject(): void {}
          readObject(): void {}
        },
        1,
      ),
    ).toBe(serializer)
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

  it('gets its object back if reading fails, and keeps no more than the limit', () => {
    const serializer = new Serializer().register(Frame, 1)
    const frame = new Frame(Frame.pool)
    const bytes = new Serializer()
      .register(Frame, 1)
      .register(Money, 2)
      .encode([frame, frame, frame, new Money(1n)])
    const idle = Frame.pool.idle

    expect(() => serializer.readObject(bytes)).toThrow(/id 2 is not registered/)
    expect(idle).toBe(1)
    expect(Frame.pool.idle).toBe(3)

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

  it('adds the built-in types, also repeatedly; without it, they are refused', () => {
    const bare = new Serializer({ resolvers: [] })
    const plain = [null, undefined, true, -0, 'ä', '\ud800', 2n ** 64n, Buffer.of(1), new Date(1), { a: [], __proto__: null }]
    expect(bare.copy(plain)).toEqual(plain)

    const primitives = [new Float32Array(1), new ArrayBuffer(1)]
    const classes = [new Map(), new Set(), new Error('e'), /x/, new URL('a:b')]
    const whole = new Serializer().resolve(new PrimitiveTypeResolver(), new BuiltinTypeResolver())
    expect(whole.copy([...primitives, ...classes])).toStrictEqual([...primitives, ...classes])

    for (const [values, own, other] of [
      [primitives, new PrimitiveTypeResolver(), new BuiltinTypeResolver()],
      [classes, new BuiltinTypeResolver(), new PrimitiveTypeResolver()],
    ] as const) {
      for (const value of values) {
        expect(new Serializer({ resolvers: [own] }).copy(value)).toStrictEqual(value)
        expect(() => new Serializer({ resolvers: [other] }).encode(value)).toThrow(SerializationError)
        expect(() => new Serializer({ resolvers: [other] }).readObject(whole.encode(value))).toThrow(/built-in type/)
      }
    }
  })
})
