import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { describe, expect, it } from 'vitest'
import { RegistrationError, SerializationError, Serializer } from '../src/index.ts'
import type { TypeSerializer } from '../src/index.ts'

class Point {
  readonly x: number
  readonly y: unknown
  constructor(x: number, y: unknown) {
    this.x = x
    this.y = y
  }

  get sum(): number {
    return this.x + Number(this.y)
  }
}

class Secret {
  #text = ''
  static of(text: string): Secret {
    const secret = new Secret()
    secret.#text = text
    return secret
  }

  get text(): string {
    return this.#text
  }

  writeObject(output: BufferOutput, serializer: Serializer): void {
    serializer.writeObject({ inner: new Point(1, 2) }, output)
    output.writeString(this.#text)
  }

  readObject(input: BufferInput, serializer: Serializer): void {
    expect(serializer.readObject(input)).toEqual({ inner: new Point(1, 2) })
    this.#text = input.readString()
  }
}

class Temperature {
  readonly degrees: number
  constructor(degrees: number) {
    this.degrees = degrees
  }
}

const temperature: TypeSerializer<Temperature> = {
  write: (value, output) => void output.writeDouble(value.degrees),
  read: (input) => new Temperature(input.readDouble()),
}

class Box<T> {
  readonly content: T
  constructor(content: T) {
    this.content = content
  }
}

const box: TypeSerializer<Box<unknown>> = {
  write: (value, output, serializer) => void serializer.writeObject(value.content, output),
  read: (input, serializer) => new Box(serializer.readObject(input)),
}

/** The bytes of a `Box` with the id 1 around an encoded value, made by hand because no serializer nests too deeply. */
function inBox(content: readonly number[]): number[] {
  const boxHeader = [0xd4, 0x43, 0, 0x93, 1, 0]
  const contentHeader = [0xc8, content.length >> 8, content.length & 0xff, 0x52]
  return [...boxHeader, ...contentHeader, ...content]
}

function throwError(): never {
  throw new Error('boom')
}

describe('a registered class', () => {
  it.each([undefined, 0, 127, 256, 65_535])('is read as an instance with its own fields if its id is %s', (id) => {
    const serializer = new Serializer().register(Point, id)

    const copy = serializer.copy({ at: [new Point(1, new Point(2, 3))] })

    expect(copy).toStrictEqual({ at: [new Point(1, new Point(2, 3))] })
    expect(copy.at[0]!.y).toBeInstanceOf(Point)
  })

  it('can have a serializer or its own two methods, and contain others', () => {
    const serializer = new Serializer()
      .register(Temperature, temperature, 300)
      .register(Box, box)
      .register(Secret, 301)
      .register(Point, 302)
    const value = new Map([['k', new Box([new Temperature(36.6), new Box(Secret.of('x'))])]])

    const copy = serializer.copy(value)

    expect(copy).toStrictEqual(value)
    expect((copy.get('k')!.content[1] as Box<Secret>).content.text).toBe('x')
  })

  it('counts levels of nesting also within serializers', () => {
    const serializer = new Serializer({ maxDepth: 20 }).register(Box, box, 1)
    const endless = { content: undefined as unknown }

    Object.setPrototypeOf(endless, Box.prototype)
    endless.content = endless
    expect(() => serializer.encode(endless)).toThrow(SerializationError)

    let bytes: number[] = [1]
    for (let level = 0; level < 30; level++) bytes = inBox(bytes)
    expect(() => serializer.readObject(Uint8Array.from(bytes))).toThrow(/deeper than 20/)
  })

  it('is never written as another type if it is not registered', () => {
    const serializer = new Serializer().register(Point)

    class Point3 extends Point {}
    class Registry extends Map {}

    const unregistered = [
      new Temperature(1),
      new Point3(1, 2),
      new Registry(),
      new (class extends Array {})(),
      new (class extends Error {})(),
    ]

    for (const value of unregistered) {
      for (const whole of [value, [value], { a: new Map([['b', value]]) }, new Point(1, value)]) {
        expect(() => serializer.encode(whole)).toThrow(/is not registered: call serializer\.register\(/)
      }
    }
    expect(() => serializer.encode([new Temperature(1)])).toThrow(/class Temperature .*register\(Temperature/)
  })

  it('causes an error with its id or name if the reader does not know it', () => {
    const point = new Point(1, 2)
    const byId = new Serializer().register(Point, 4711).encode(point)
    const byName = new Serializer().register(Point).encode([point])

    expect(() => new Serializer().readObject(byId)).toThrow(/id 4711/)
    expect(() => new Serializer().readObject(byName)).toThrow(/"Point"/)
  })

  it('has setters that bytes can never call', () => {
    const serializer = new Serializer().register(Point, 1)
    const bytes = new Serializer().register(Temperature, 1).encode(Object.assign(new Temperature(1), { sum: 5 }))

    expect(Object.keys(serializer.readObject<Point>(bytes))).toEqual(['degrees', 'sum'])
  })

  it.each<[string, TypeSerializer<Temperature>]>([
    ['throws while it writes', { ...temperature, write: throwError }],
    ['throws while it reads', { ...temperature, read: throwError }],
    ['reads beyond its bytes', { ...temperature, read: (input) => new Temperature(input.skip(8).readDouble()) }],
  ])('causes a SerializationError if its own code %s', (_, fault) => {
    const serializer = new Serializer().register(Temperature, fault, 1)

    expect(() => serializer.copy([new Temperature(1)])).toThrow(SerializationError)
    expect(serializer.copy([1])).toEqual([1])
  })
})

describe('register', () => {
  it('refuses a class, an id or a name that is already registered', () => {
    const serializer = new Serializer().register(Point, 1).register(Temperature)
    const other = { Temperature: class Temperature {} }.Temperature

    expect(() => serializer.register(Point, 2)).toThrow(RegistrationError)
    expect(() => serializer.register(Secret, 1)).toThrow(/id 1 of Secret already belongs to Point/)
    expect(() => serializer.register(other)).toThrow(/already has the name Temperature/)
    expect(serializer.register(other, 5)).toBe(serializer)
  })

  it.each([128, 200, 255, -1, 65_536, 1.5, NaN])('refuses the id %s', (id) => {
    expect(() => new Serializer().register(Point, id)).toThrow(RegistrationError)
  })

  it.each([Map, Date, Object, Array, Uint8Array, Buffer, TypeError, URL])('refuses the built-in class %o', (type) => {
    expect(() => new Serializer().register(type, 1)).toThrow(RegistrationError)
  })

  it('refuses a class without name and id', () => {
    const anonymousClass = () => class {}

    expect(() => new Serializer().register(anonymousClass())).toThrow(/without a name/)
  })

  it('refuses values that are no classes', () => {
    const serializer = new Serializer()

    expect(() => serializer.register((() => 1) as never)).toThrow(RegistrationError)
    expect(() => serializer.register({} as never)).toThrow(RegistrationError)
  })

  it.each(['name', null, true])('refuses %j in place of an id', (id) => {
    expect(() => new Serializer().register(Point, id as never)).toThrow(/with an id, a TypeSerializer or options/)
  })

  it('refuses a class that has writeObject but no readObject', () => {
    class Half {
      writeObject(): void {}
    }

    expect(() => new Serializer().register(Half)).toThrow(/only one of/)
  })

  it('affects only one serializer', () => {
    new Serializer().register(Point, 1)

    expect(() => new Serializer().encode(new Point(1, 2))).toThrow(SerializationError)
    expect(new Serializer().register(Temperature, 1).copy(new Temperature(1))).toEqual(new Temperature(1))
  })
})
