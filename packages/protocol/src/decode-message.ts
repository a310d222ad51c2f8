import { ProtocolError } from './errors.ts'
import { decodeField, type FieldCodec } from './codecs/field-codecs.ts'

/**
 * Decodes a message with a declarative field codec. Frequent messages have faster handwritten codecs instead.
 * @param what names the message in errors, such as `an ack report`.
 * @throws {ProtocolError} unless the bytes are exactly one such message.
 */
export function decodeMessage<T>(field: FieldCodec<T>, bytes: Uint8Array, what: string): T {
  try {
    return decodeField(field, bytes)
  } catch (error) {
    throw new ProtocolError(`${what} is malformed`, { cause: error })
  }
}
