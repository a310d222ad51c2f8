import { HeapBuffer } from '@copycat/buffer'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it } from 'vitest'
import { Command, writeOperation } from '../src/index.ts'
import { readOperation } from '../src/operation.ts'

class Note extends Command {
  static readonly operation = 'note'
  readonly text: string = ''

  isEmpty(): boolean {
    return this.text === ''
  }
}

function read(fields: unknown): Note {
  const serializer = new Serializer()
  const bytes = serializer.encode(fields)
  return readOperation(Note, bytes, 0, bytes.length, serializer)
}

describe('an operation without a codec', () => {
  it('is decoded from a plain object', () => {
    expect(read({ text: 'a' }).isEmpty()).toBe(false)
  })

  it.for(['text', new Uint8Array(3), new Int16Array(3), [1], new Map(), null, 5])('cannot be decoded from %o', (fields) => {
    expect(() => read(fields)).toThrow(/plain object/)
  })

  it.each(['__proto__', 'constructor', 'isEmpty'])('has no field %s', (name) => {
    expect(() => read({ [name]: { text: 'a' } })).toThrow(/name of a method/)
  })

  describe('with parts that are shared', () => {
    const serializer = new Serializer({ keepReferences: true })
    const shared = { list: [1] }

    it.for([[[shared, shared]], [new Map([[shared, shared]])]])('is rejected if they are sent as references: %o', ([text]) => {
      const bytes = serializer.encode({ text })
      expect(() => readOperation(Note, bytes, 0, bytes.length, serializer)).toThrow(/must not contain references/)
    })

    it('is sent with copies, even by a serializer that keeps references', () => {
      const out = HeapBuffer.allocate()
      writeOperation(Object.assign(new Note(), { pair: [shared, shared] }), out, serializer)
      const bytes = out.flip().readBytes(out.remaining)
      expect(readOperation(Note, bytes, 1 + Note.operation.length, bytes.length, serializer)).toMatchObject({
        pair: [shared, shared],
      })

      const [first, second] = serializer.copy([shared, shared])
      expect(first).toBe(second)
    })
  })
})
