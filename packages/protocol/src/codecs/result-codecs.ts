import { HeapBuffer, varintLength, writeVarint } from '@copycat/buffer'
import { latin1FromBytes, writeLatin1 } from '@copycat/buffer/internal'
import type { EncodedResult, OperationCodec } from '../operation.ts'
import { Serializer } from '@copycat/serializer'
import type { LogIndex } from '@copycat/utils'
import { decodeField, type FieldCodec } from './field-codecs.ts'
import { OpaqueReader } from './opaque-reader.ts'
import { type Opaque, opaqueText } from './opaque.ts'

/**
 * Encodes and decodes the results of an operation.
 * @experimental
 */
export type ResultCodec<Result> = Pick<OperationCodec<unknown, Result>, 'encodeResult' | 'decodeResult'>

const yes = '\x01'
const no = '\x00'

/**
 * Encodes a boolean result as one byte.
 * @experimental
 */
export const booleanResult: ResultCodec<boolean> = Object.freeze({
  encodeResult: (result: boolean): EncodedResult => (result ? yes : no),
  decodeResult: (bytes: Uint8Array | undefined): boolean => bytes?.[0] === 1,
})

/**
 * Encodes a non-negative integer result as a varint.
 * @experimental
 */
export const countResult: ResultCodec<number> = Object.freeze({
  encodeResult: (result: number): EncodedResult => {
    const bytes = new Uint8Array(varintLength(result))
    writeVarint(bytes, 0, result)
    return bytes
  },
  decodeResult: (bytes: Uint8Array | undefined): number =>
    new OpaqueReader(bytes ?? new Uint8Array(0), 0, bytes?.length ?? 0).varint(),
})

/**
 * A varint, or no bytes for `undefined`.
 * @experimental
 */
export const optionalCountResult: ResultCodec<number | undefined> = Object.freeze({
  encodeResult: (result: number | undefined): EncodedResult =>
    result === undefined ? undefined : countResult.encodeResult(result),
  decodeResult: (bytes: Uint8Array | undefined): number | undefined =>
    bytes === undefined ? undefined : countResult.decodeResult(bytes),
})

/**
 * A value with the index of the log entry that wrote it.
 * @experimental
 */
export interface Versioned {
  readonly version: LogIndex
  readonly value: Opaque
}

/**
 * A varint of the version, then the bytes of the value; no bytes when there is no value.
 * @experimental
 */
export const versionedResult: ResultCodec<Versioned | undefined> = Object.freeze({
  encodeResult: (result: Versioned | undefined): EncodedResult => {
    if (result === undefined) return undefined

    const text = opaqueText(result.value)
    return new OpaqueWriter(varintLength(result.version) + text.length).varint(result.version).raw(text).bytes
  },
  decodeResult: (bytes: Uint8Array | undefined): Versioned | undefined => {
    if (bytes === undefined) return undefined

    const input = new OpaqueReader(bytes, 0, bytes.length)
    return { version: input.varint(), value: input.rest() }
  },
})

/** Shared by all {@link plainResult} codecs, because each serializer takes some kilobytes of memory. */
const plainSerializer = /* @__PURE__ */ new Serializer()

/**
 * Any plain value, as the serializer writes it. Only clients decode results.
 * @experimental
 */
export function plainResult<Result>(): ResultCodec<Result> {
  return {
    encodeResult: (result) => plainSerializer.encode(result),
    decodeResult: (bytes) => (bytes === undefined ? undefined : plainSerializer.readObject(bytes)) as Result,
  }
}

/**
 * No result.
 * @experimental
 */
export const noResult: ResultCodec<void> = Object.freeze({
  encodeResult: (): EncodedResult => undefined,
  decodeResult: (): void => undefined,
})

/**
 * The bytes of a stored value, not copied; no bytes when there is no value. A stored `undefined` has bytes.
 * @experimental
 */
export const opaqueResult: ResultCodec<Opaque | undefined> = Object.freeze({
  encodeResult: (result: Opaque | undefined): EncodedResult => result,
  decodeResult: (bytes: Uint8Array | undefined): Opaque | undefined => bytes && new Uint8Array(bytes),
})

const scratchBytes = 4_096

/** A buffer that has grown beyond this is not kept for the next result. */
const maxScratchBytes = 1024 * 1024

/** The buffer that {@link fieldResult} reuses, because allocating one takes longer than encoding a short result. */
let scratch: HeapBuffer | undefined

/** A result that a field encodes. Unless it is huge, it becomes a string, which is much cheaper than an `ArrayBuffer`. */
export function fieldResult<Result>(field: FieldCodec<Result>): ResultCodec<Result> {
  return {
    encodeResult(result) {
      const out = scratch?.clear() ?? HeapBuffer.allocate(scratchBytes)
      scratch = undefined
      field.write(out, result)

      const { bytes, position } = out
      if (bytes.length > maxScratchBytes) return bytes.subarray(0, position)

      const encoded = latin1FromBytes(bytes, 0, position)

      // Bytes that the next field skips must be zeros. For a few of them, a loop is cheaper than a call of native code.
      if (position > 32) bytes.fill(0, 0, position)
      else for (let index = 0; index < position; index++) bytes[index] = 0
      scratch = out
      return encoded
    },
    decodeResult: (bytes) => decodeField(field, bytes ?? new Uint8Array(0)),
  }
}

/**
 * Writes strings of one character per byte into an array of known size.
 * @experimental
 */
export class OpaqueWriter {
  readonly bytes: Uint8Array
  private offset = 0

  constructor(length: number) {
    this.bytes = new Uint8Array(length)
  }

  varint(value: number): this {
    this.offset += writeVarint(this.bytes, this.offset, value)
    return this
  }

  sized(opaque: string): this {
    return this.varint(opaque.length).raw(opaque)
  }

  raw(opaque: string): this {
    this.offset += writeLatin1(this.bytes, this.offset, opaque)
    return this
  }
}

/**
 * Size of what {@link OpaqueWriter.sized} writes.
 * @experimental
 */
export function sizedLength(opaque: string): number {
  return varintLength(opaque.length) + opaque.length
}
