import { isDeepStrictEqual } from 'node:util'
import { runCount } from '@copycat-tooling/vitest-config/runs'
import type { BufferInput, BufferOutput } from '@copycat/buffer'
import { HeapBuffer } from '@copycat/buffer'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { SerializationError, Serializer } from '../src/index.ts'
import type { TypeSerializer } from '../src/index.ts'
import { anyValue } from './arbitrary-values.ts'

class Node {
  readonly name: string
  next: unknown
  constructor(name: string) {
    this.name = name
  }
}

/** A class that writes itself. A reader creates the instance before it reads the contents. */
class Link {
  to: unknown
  note: unknown
  writeObject(output: BufferOutput, serializer: Serializer): void {
    output.writeUint8(7)
    serializer.writeObject(this.to, output)
    serializer.writeObject(this.note, output)
  }

  readObject(input: BufferInput, serializer: Serializer): void {
    input.readUint8()
    this.to = serializer.readObject(input)
    this.note = serializer.readObject(input)
  }
}

class Box {
  readonly content: unknown
  constructor(content: unknown) {
    this.content = content
  }
}

const box: TypeSerializer<Box> = {
  write: (value, output, serializer) => void serializer.writeObject(value.content, output),
  read: (input, serializer) => new Box(serializer.readObject(input)),
}

const create = (): Serializer =>
  new Serializer({ keepReferences: true }).register(Node, 1).register(Link, 2).register(Box, box, 3)

describe('a serializer that keeps references', () => {
  it('returns one object for every shared object, of every kind', () => {
    const kinds: object[] = [
      {},
      [1],
      new Map(),
      new Set([1]),
      new Date(5),
      Buffer.alloc(2),
      new Float64Array(2),
      new ArrayBuffer(1),
      new Error('e'),
      /x/,
      new URL('a:b'),
      new Node('n'),
      new Link(),
      new Box(1),
    ]
    for (const kind of kinds) {
      const copy = create().copy({ first: kind, inner: [new Map([['k', kind]])], other: structuredClone({}) })
      expect(copy.inner[0]!.get('k')).toBe(copy.first)
      expect(isDeepStrictEqual(copy.first, kind)).toBe(true)
    }
  })

  it('returns a value that contains itself', () => {
    const serializer = create()
    const node = new Node('a')
    node.next = new Map([['back', node]])
    const array: unknown[] = [node]

    array.push(array, { array })
    const set = new Set<unknown>([array])
    set.add(set)
    const error = new Error('e', { cause: set })
    set.add(error)

    const copy = serializer.copy(error)
    const [first, second, third] = copy.cause as Set<unknown>
    expect(second).toEqual(copy.cause)
    expect(third).toEqual(copy)

    const copied = first as [Node, unknown, { array: unknown }]
    expect(copied[1]).toEqual(first)
    expect(copied[2].array).toEqual(first)
    expect((copied[0].next as Map<string, unknown>).get('back')).toEqual(copied[0])
  })

  it('keeps them within classes that write themselves, in both directions', () => {
    const shared = { s: 1 }
    const link = new Link()
    link.to = [shared, link, new Box(shared)]
    link.note = { again: new Box([link, new Box(shared)]) }

    const copy = create().copy({ before: shared, link, after: shared })
    expect(copy.after).toBe(copy.before)

    const [inner, self, boxed] = copy.link.to as [object, Link, Box]
    expect([inner, self, boxed.content].map((one, i) => one === [copy.before, copy.link, copy.before][i])).toEqual([
      true,
      true,
      true,
    ])

    const [back, last] = (copy.link.note as { again: Box }).again.content as [Link, Box]
    expect(back).toBe(copy.link)
    expect(last.content).toBe(copy.before)
  })

  it('refuses an instance within itself if a TypeSerializer creates it', () => {
    const content: unknown[] = []
    content.push(new Box(content))
    expect(create().copy(content)).toHaveLength(1)

    const inner: { me?: Box } = {}
    inner.me = new Box(inner)
    expect(() => create().copy(inner.me)).toThrow(/Box contains itself: add writeObject/)
  })

  it('writes the usual bytes for a value without shared objects, and any serializer can read all its bytes', () => {
    const property = fc.property(anyValue, (value) => {
      const plain = new Serializer()
      expect(isDeepStrictEqual(plain.readObject(create().encode(value)), value)).toBe(true)

      // A copy without references has no shared objects.
      const copy = plain.copy(value)
      expect(create().encode(copy)).toEqual(plain.encode(copy))
    })

    fc.assert(property, { numRuns: runCount(500) })
  })

  it('writes an independent value if a class does not write it to its output', () => {
    class Envelope {
      content: unknown
    }

    const serializer = create().register(
      Envelope,
      {
        write: (value, output, inner) => {
          const bytes = inner.encode([value.content, value.content])
          inner.writeObject(value.content, HeapBuffer.allocate())
          inner.writeObject(bytes, output)
        },
        read: (input, inner) =>
          Object.assign(new Envelope(), { content: inner.readObject<unknown[]>(inner.readObject<Uint8Array>(input)) }),
      },
      9,
    )

    const shared = { s: 1 }
    const copy = serializer.copy([shared, Object.assign(new Envelope(), { content: shared }), shared]) as [
      object,
      { content: [object, object] },
      object,
    ]

    expect(copy[2]).toBe(copy[0])
    expect(copy[1].content[0]).toBe(copy[1].content[1])
    expect(copy[1].content[0]).not.toBe(copy[0])
  })

  it('writes independent values that can be read separately, also with many small parts', () => {
    class Stored {
      bytes: unknown
    }

    const serializer = create().register(
      Stored,
      {
        write: (_value, output, inner) =>
          void inner.writeObject(inner.encode(Array.from({ length: 20_000 }, () => ({}))), output),
        read: (input, inner) => Object.assign(new Stored(), { bytes: inner.readObject<Uint8Array>(input) }),
      },
      9,
    )
    const { bytes } = serializer.copy(new Stored())

    expect(serializer.readObject<unknown[]>(bytes as Uint8Array)).toHaveLength(20_000)
  })

  it('refuses references to no object, to a later one, or to an unfinished one', () => {
    const serializer = new Serializer()
    const reference = (number: number): number[] => [0xd4, 0x43, 0, 0x92, 0xcc, 128, number]

    expect(serializer.readObject(Uint8Array.of(0x92, 0x90, ...reference(1)))).toEqual([[], []])
    for (const bytes of [
      reference(0),
      [0x91, ...reference(1)],
      [0x92, ...reference(1), 0x90],
      [0x92, 1, ...reference(0xff)],
      [0xd4, 0x43, 0, 0x91, 0xcc, 128],
      // A RegExp as its own source.
      [0xd4, 0x43, 0, 0x93, 0xcc, 134, ...reference(0), 0xa0],
    ]) {
      expect(() => serializer.readObject(Uint8Array.from(bytes))).toThrow(SerializationError)
    }
  })

  it('remembers nothing of earlier values, also after a failure', () => {
    const serializer = create()
    const object = { a: 1 }

    serializer.encode([object, object])

    expect(() => serializer.encode([object, () => 1])).toThrow(SerializationError)
    expect(serializer.copy([object])).toEqual([object])
    expect(serializer.encode(object)[0]).toBe(0x81)
  })

  it('writes readable bytes if a class continues after a value that cannot be written', () => {
    class Careful {
      content: unknown
    }

    const serializer = create().register(
      Careful,
      {
        write: (value, output, inner) => {
          expect(() => inner.writeObject([value.content, value.content, () => 1], output)).toThrow(SerializationError)
          inner.writeObject(value.content, output)
        },
        read: (input, inner) => Object.assign(new Careful(), { content: inner.readObject(input) }),
      },
      9,
    )

    const shared = { s: 1 }
    const careful = Object.assign(new Careful(), { content: shared })
    for (const value of [careful, [shared, careful], [shared, shared, careful], [shared, shared, careful, careful, shared]]) {
      expect(serializer.copy<unknown>(value)).toStrictEqual(value)
    }

    const tiny = Array.from({ length: 20_000 }, () => ({}))
    expect(serializer.copy([shared, shared, tiny, careful])[2]).toHaveLength(20_000)
  })

  it('reads values with very many small shared parts', () => {
    const value: object[] = Array.from({ length: 20_000 }, (_, i) => (i % 2 === 0 ? {} : []))

    const copy = create().copy([value, value, ...value])

    expect(copy[0]).toBe(copy[1])
    expect((copy[1] as object[])[7]).toBe(copy[9])
  })
})

describe('a serializer that does not keep references', () => {
  it('writes a shared object twice, and fails if this never ends or needs too much memory', () => {
    const object = { a: 1 }
    const copy = new Serializer().copy([object, object])
    expect(copy[0]).not.toBe(copy[1])

    let doubled: unknown = 'some text that is a little long'
    for (let i = 0; i < 60; i++) doubled = [doubled, doubled]
    expect(() => new Serializer({ maxSize: 1 << 20 }).encode(doubled)).toThrow(/larger than the maxSize of 1048576 bytes/)
    expect(() => new Serializer({ maxSize: 1 << 20 }).encode(new Array(1e9))).toThrow(/maxSize/)
  })
})
