import { type BufferOutput, HeapBuffer } from '@copycat/buffer'
import { ConfigurationError } from '@copycat/utils'
import { maxListLength, OpaqueReader } from './opaque-reader.ts'
import { type Opaque, writeOpaque, writeSizedOpaque } from './opaque.ts'

/**
 * The codec of each field of a record, in the order in which they are written.
 * @experimental
 */
export type Fields<T> = { readonly [Name in keyof T]-?: FieldCodec<T[Name]> }

/**
 * How a field of an operation or a message is written and read.
 * @experimental
 */
export interface FieldCodec<T> {
  write(out: BufferOutput, value: T): void
  /** @throws {RangeError} if the bytes are not a valid encoding of this field. */
  read(input: OpaqueReader): T
}

/**
 * A codec for a non-negative safe integer, encoded as a varint.
 * @experimental
 */
export const countField: FieldCodec<number> = {
  write: (out, value) => void out.writeVarint(value),
  read: (input) => input.varint(),
}

/**
 * A boolean, in one byte.
 * @experimental
 */
export const flagField: FieldCodec<boolean> = {
  write: (out, value) => void out.writeVarint(value ? 1 : 0),
  read: (input) => {
    const value = input.varint()
    if (value > 1) throw new RangeError(`${value} is not a boolean`)
    return value === 1
  },
}

/**
 * A string, as its length and its UTF-8 bytes.
 * @experimental
 */
export const textField: FieldCodec<string> = {
  write: (out, value) => void out.writeString(value),
  read: (input) => input.text(),
}

/**
 * A codec for an integer from `min` to `max`. Decoding rejects other values, so handlers need no range checks.
 * @experimental
 */
export function rangeField(min: number, max: number): FieldCodec<number> {
  return {
    write: countField.write,
    read: (input) => {
      const value = input.varint()
      if (value < min || value > max) throw new RangeError(`${value} is not between ${min} and ${max}`)
      return value
    },
  }
}

/**
 * A codec for one of a fixed list of values, encoded as its index in `choices`.
 * @experimental
 */
export function choiceField<T>(choices: readonly T[]): FieldCodec<T> {
  const position = rangeField(0, choices.length - 1)
  return { write: (out, value) => position.write(out, choices.indexOf(value)), read: (input) => choices[position.read(input)]! }
}

/**
 * A field that may be `undefined`.
 * @experimental
 */
export function optionalField<T>(field: FieldCodec<T>): FieldCodec<T | undefined> {
  const isPresent = rangeField(0, 1)
  return {
    write: (out, value) => {
      out.writeVarint(value === undefined ? 0 : 1)
      if (value !== undefined) field.write(out, value)
    },
    read: (input) => (isPresent.read(input) === 0 ? undefined : field.read(input)),
  }
}

/**
 * A list of at most `maxLength` items.
 * @experimental
 */
export function listField<T>(item: FieldCodec<T>, maxLength: number): FieldCodec<readonly T[]> {
  const length = rangeField(0, maxLength)
  return {
    write: (out, items) => {
      out.writeVarint(items.length)
      for (const each of items) item.write(out, each)
    },
    read: (input) => {
      // A loop, because `Array.from` takes longer than reading a short list.
      const items: T[] = []
      for (let left = length.read(input); left > 0; left--) items.push(item.read(input))
      return items
    },
  }
}

/**
 * An object whose fields are written in the given order.
 * @experimental
 */
export function recordField<T>(fields: Fields<T>): FieldCodec<T> {
  const named = (Object.keys(fields) as (keyof T)[]).map((name) => ({ name, field: fields[name] }))
  return {
    write: (out, record) => {
      for (const { name, field } of named) field.write(out, record[name])
    },
    read: (input) => {
      const record = {} as T
      for (const { name, field } of named) record[name] = field.read(input)
      return record
    },
  }
}

const scratchBytes = 4_096

/** The buffer that `encodeField` reuses, because allocating one takes longer than encoding a small value. */
let scratch: HeapBuffer | undefined

/**
 * Encodes one value with a field codec. The bytes belong to the caller.
 * @experimental
 */
export function encodeField<T>(field: FieldCodec<T>, value: T): Uint8Array {
  const out = scratch?.clear() ?? HeapBuffer.allocate(scratchBytes)
  // The codec may call this function too.
  scratch = undefined
  field.write(out, value)

  // A buffer that has grown is given away, so that a large value is neither copied nor kept.
  if (out.capacity > scratchBytes) return out.bytes.subarray(0, out.position)

  scratch = out
  return out.bytes.slice(0, out.position)
}

/**
 * Reads a field.
 * @throws {RangeError} unless the bytes are exactly one such field.
 * @experimental
 */
export function decodeField<T>(field: FieldCodec<T>, bytes: Uint8Array, start: number = 0, end: number = bytes.length): T {
  const input = new OpaqueReader(bytes, start, end)
  const value = field.read(input)
  input.finish()
  return value
}

/**
 * No bytes: the input of an operation that has none.
 * @experimental
 */
export const noField: FieldCodec<void> = { write: () => {}, read: () => {} }

/**
 * A safe integer: its sign, then its magnitude as a varint.
 * @experimental
 */
export const signedField: FieldCodec<number> = {
  write: (out, value) => void out.writeVarint(value < 0 ? 1 : 0).writeVarint(Math.abs(value)),
  read: (input) => (flagField.read(input) ? -input.varint() : input.varint()),
}

/**
 * A bigint of 64 bits with a sign.
 * @experimental
 */
export const longField: FieldCodec<bigint> = {
  write: (out, value) => {
    // The message does not contain the number: converting a number of 8 MB to digits takes ten seconds.
    if (BigInt.asIntN(64, value) !== value) throw new RangeError('the number does not fit in 64 bits')
    out.writeInt64(value)
  },
  read: (input) => {
    const { buffer, byteOffset } = input.view(8)
    return new DataView(buffer, byteOffset, 8).getBigInt64(0, true)
  },
}

/**
 * An opaque value with its length. It is written from either form, and read as a string with one character for each byte.
 * @experimental
 */
export const opaqueField: FieldCodec<string> & FieldCodec<Opaque> = { write: writeSizedOpaque, read: (input) => input.sized() }

/**
 * Bytes that servers do not decode.
 * @experimental
 */
export const bytesField: FieldCodec<Uint8Array> = {
  write: (out, value) => void out.writeVarint(value.length).writeBytes(value),
  read: (input) => new Uint8Array(input.sizedView()),
}

/**
 * An opaque value without a length. It takes all remaining bytes, so it must be the last field.
 * @experimental
 */
export const restField: FieldCodec<Opaque> = { write: writeOpaque, read: (input) => input.rest() }

/**
 * At most 20,000 opaque values: a varint of the count, then each value with its length. It must be the last field. Writing a
 * longer list throws a `ConfigurationError`.
 * @experimental
 */
export const opaqueListField: FieldCodec<readonly Opaque[]> = {
  write(out, list) {
    if (list.length > maxListLength)
      throw new ConfigurationError(
        'keys and values',
        list.length,
        `must be at most ${maxListLength} in one call`,
        `this call has ${list.length} keys and values, and the limit is ${maxListLength}: split it into several calls`,
      )

    out.writeVarint(list.length)
    for (const opaque of list) writeSizedOpaque(out, opaque)
  },
  read: (input) => input.list(),
}
