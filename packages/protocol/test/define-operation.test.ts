import { HeapBuffer } from '@copycat/buffer'
import { Command, type Operation, operationTypeOf, Query, ScheduledCommand } from '../src/index.ts'
import { describe, expect, it } from 'vitest'
import {
  booleanResult,
  countField,
  defineCommand,
  defineQuery,
  defineScheduledCommand,
  flagField,
  noField,
  noResult,
  opaqueBytes,
  opaqueField,
  opaqueListField,
  rangeField,
  restField,
  textField,
} from '../src/codecs/index.ts'

const Add = defineCommand('add', { amount: rangeField(1, 300), isTemporary: flagField }, countField, { allowedOverQuota: true })
const Subtract = defineScheduledCommand('subtract', countField)
const Total = defineQuery('total', noField, countField)

function bytesOf(operation: Operation<unknown>): number[] {
  const out = HeapBuffer.allocate()
  operationTypeOf(operation).codec!.write(operation, out)
  return [...out.bytes.subarray(0, out.position)]
}

function read<O>({ codec }: { codec: { read(bytes: Uint8Array, start: number, end: number): O } }, bytes: number[]): O {
  return codec.read(Uint8Array.of(255, ...bytes, 255), 1, 1 + bytes.length)
}

describe('a defined operation', () => {
  it('is of its own class and kind, and has only its own flags', () => {
    const operations = [new Add({ amount: 1, isTemporary: false }), new Subtract(1), new Total()]
    const classes = [Add, Subtract, Total, Command, ScheduledCommand, Query]

    expect(operations.map((operation) => classes.filter((type) => operation instanceof type))).toEqual([
      [Add, Command],
      [Subtract, Command, ScheduledCommand],
      [Total, Query],
    ])
    expect(Add.name).toBe('add')
    expect(Add.allowedOverQuota).toBe(true)
    expect(Subtract.allowedOverQuota).toBeUndefined()
  })

  it('encodes its fields in the order of their declaration', () => {
    expect(bytesOf(new Add({ isTemporary: true, amount: 5 }))).toEqual([5, 1])
    expect(read(Add, [5, 1])).toStrictEqual(new Add({ amount: 5, isTemporary: true }))
  })

  it.each([
    ['a missing field', [5]],
    ['bytes that are left over', [5, 1, 0]],
    ['a number out of range', [0, 1]],
    ['a flag that is neither yes nor no', [5, 2]],
  ])('cannot be decoded from %s', (_, bytes) => {
    expect(() => read(Add, bytes)).toThrow(RangeError)
  })

  it('has no bytes if it has no input', () => {
    expect(bytesOf(new Total())).toEqual([])
    expect(() => read(Total, [0])).toThrow(RangeError)
  })

  it('may have fields that are named like the methods of a codec', () => {
    const Allow = defineCommand('allow', { read: flagField, write: flagField }, booleanResult)
    expect(read(Allow, [1, 0]).input).toEqual({ read: true, write: false })
  })

  it('has short and long results that later results do not overwrite', () => {
    const { codec } = defineQuery('text', noField, textField)
    const texts = ['é', 'long'.repeat(2_000), 'short', '']
    const encoded = texts.map((text) => opaqueBytes(codec.encodeResult(text)!))

    expect(encoded.map((bytes) => codec.decodeResult(bytes))).toEqual(texts)
  })
})

describe('opaque fields', () => {
  const Store = defineCommand('store', { key: opaqueField, value: restField }, noResult)
  const List = defineCommand('list', opaqueListField, noResult)

  it('are written from bytes or strings, and read as strings', () => {
    expect(bytesOf(new Store({ key: Uint8Array.of(255), value: 'ab' }))).toEqual([1, 255, 97, 98])
    expect(read(Store, [1, 255, 97, 98]).input).toEqual({ key: '\xff', value: 'ab' })
    expect(read(List, bytesOf(new List(['a', Uint8Array.of()]))).input).toEqual(['a', ''])
  })

  it('cannot claim more bytes than the operation has', () => {
    expect(() => read(Store, [2, 97])).toThrow(RangeError)
    expect(() => read(List, [3, 0, 0])).toThrow(RangeError)
  })

  it('have at most 20,000 items in a list, on both sides', () => {
    expect(() => bytesOf(new List(Array<string>(20_001).fill('')))).toThrow('split it into several calls')
    expect(() => read(List, [0xa1, 0x9c, 0x01, ...Array<number>(20_001).fill(0)])).toThrow('too long')
  })
})
