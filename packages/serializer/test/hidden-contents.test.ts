import { createSecretKey } from 'node:crypto'
import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { Serializer } from '../src/index.ts'

const slots = new WeakMap<object, string>()

class Day {
  constructor(text: string) {
    slots.set(this, text)
  }

  toJSON(): string | undefined {
    return slots.get(this)
  }
}

class PolyfilledDay extends Day {}
Object.defineProperty(PolyfilledDay.prototype, Symbol.toStringTag, { value: 'Day', configurable: true })

class Money {
  cents = 250

  get euros(): number {
    return this.cents / 100
  }
}

const classOf = (value: object): new () => object => value.constructor as new () => object

describe('register', () => {
  it.each([
    ['a polyfill', new PolyfilledDay('2027-01-01')],
    ['Blob', new Blob(['hello'])],
    ['KeyObject', createSecretKey(Buffer.from('secret'))],
    ['Intl.Locale', new Intl.Locale('pt-BR')],
    ['DOMException', new DOMException('too late')],
  ])('rejects %s, whose instances would come back empty', (_, value) => {
    expect(() => new Serializer().register(classOf(value))).toThrow(/would be lost: .*TypeSerializer/)
  })

  it.each([
    ['assigned', { value: 'Tagged', writable: true }],
    ['a getter', { get: () => 'Tagged' }],
    ['read-only', { value: 'Tagged' }],
  ])('accepts a class with fields whose tag is %s', (_, tag) => {
    class Tagged extends Money {}
    Object.defineProperty(Tagged.prototype, Symbol.toStringTag, tag)

    const copy = new Serializer().register(Tagged).copy(new Tagged())

    expect(copy.euros).toBe(2.5)
  })

  it.each([Money, class Price extends Money {}])('rejects a getter among the fields of %o', (type) => {
    expect(() => new Serializer().register(type, { fields: ['euros'] })).toThrow('is a getter and not a field')
  })

  it('accepts a subclass of EventTarget that only declares its fields', () => {
    class Cart extends EventTarget {
      items = ['tea']
    }

    expect(new Serializer().register(Cart).copy(new Cart()).items).toEqual(['tea'])
  })

  it('accepts a tagged class that prints itself as JSON, even if the application has made it global', () => {
    class Basket extends EventTarget {
      override toString(): string {
        return JSON.stringify(this)
      }
    }
    vi.stubGlobal('Basket', Basket)
    onTestFinished(() => void vi.unstubAllGlobals())

    expect(() => new Serializer().register(Basket)).not.toThrow()
  })

  it('accepts a field that hides an inherited getter', () => {
    class FixedPrice extends Money {
      constructor() {
        super()
        Object.defineProperty(this, 'euros', { value: 7 })
      }
    }

    const copy = new Serializer().register(FixedPrice, { fields: ['euros'] }).copy(new FixedPrice())

    expect(copy.euros).toBe(7)
  })
})

describe('the error for an unregistered value', () => {
  const bare = Object.create(null) as object
  const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } }) as object

  it.each<[string, unknown, string]>([
    ['contents in a WeakMap', new Day('2027-01-01'), 'TypeSerializer'],
    ['contents under a symbol', Object.assign(new Money(), { [Symbol('currency')]: 'EUR' }), 'TypeSerializer'],
    ['an object without a class', Object.create(bare), 'pass a plain copy'],
    ['an object that inherits from a module', Object.create(namespace), 'TypeSerializer'],
  ])('keeps its released text, and gives advice in its stack: %s', async (_, value, hint) => {
    const encoding = Promise.resolve().then(() => new Serializer().encode(value))

    await expect(encoding).rejects.toThrow(/^class \S+ is not registered: .* on every client and server before it is used$/)
    await expect(encoding).rejects.toSatisfy((error: Error) => error.cause === undefined)
    await expect(encoding).rejects.toHaveProperty('stack', expect.stringContaining(hint))
  })

  it("doesn't run the application's stack formatter, which may not be deterministic", () => {
    const formatStack = vi.spyOn(Error, 'prepareStackTrace')
    onTestFinished(() => formatStack.mockRestore())

    expect(() => new Serializer().encode(new Day('2027-01-01'))).toThrow('is not registered')

    expect(formatStack).not.toHaveBeenCalled()
  })
})

it('writes zeros where a class skips bytes, whatever was written before', () => {
  class Slot {
    content: number | undefined

    writeObject(output: BufferOutput): void {
      if (this.content === undefined) output.skip(4)
      else output.writeInt32(this.content)
    }

    readObject(input: BufferInput): void {
      this.content = input.readInt32()
    }
  }

  const serializer = new Serializer().register(Slot)
  serializer.encode(Object.assign(new Slot(), { content: 1234 }))

  expect(serializer.copy(new Slot()).content).toBe(0)
})
