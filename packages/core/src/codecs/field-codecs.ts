import { type FieldCodec, flagField, maxListLength } from '@copycat/protocol/internal'
import { ConfigurationError } from '@copycat/utils'
import { type Opaque, writeOpaque, writeSizedOpaque } from './opaque.ts'

/** No bytes: the input of an operation that has none. */
export const noField: FieldCodec<void> = { write: () => {}, read: () => {} }

/** A safe integer: its sign, then its magnitude as a varint. */
export const signedField: FieldCodec<number> = {
  write: (out, value) => void out.writeVarint(value < 0 ? 1 : 0).writeVarint(Math.abs(value)),
  read: (input) => (flagField.read(input) ? -input.varint() : input.varint()),
}

/** A bigint of 64 bits with a sign. */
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

/** An opaque value with its length. It is written from either form, and read as a string with one character for each byte. */
export const opaqueField: FieldCodec<string> & FieldCodec<Opaque> = { write: writeSizedOpaque, read: (input) => input.sized() }

/** Bytes that servers do not decode. */
export const bytesField: FieldCodec<Uint8Array> = {
  write: (out, value) => void out.writeVarint(value.length).writeBytes(value),
  read: (input) => new Uint8Array(input.sizedView()),
}

/** An opaque value without a length. It takes all remaining bytes, so it must be the last field. */
export const restField: FieldCodec<Opaque> = { write: writeOpaque, read: (input) => input.rest() }

/**
 * At most 20,000 opaque values: a varint of the count, then each value with its length. It must be the last field. Writing a
 * longer list throws a `ConfigurationError`.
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
