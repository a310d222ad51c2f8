import { Serializer } from '@copycat/all'
import { messageOf } from '@copycat/utils'

/** What the commands print in place of a value that they cannot decode. The bytes are in Base64. */
function placeholder(error: unknown, bytes: Uint8Array): object {
  const message = messageOf(error)
  return { decodeFailure: { error: message, bytes: Buffer.from(bytes).toString('base64') } }
}

/**
 * A serializer that returns a placeholder for values of unknown classes. The CLI lacks the application's classes, but operators
 * must still be able to list, replace and remove such values.
 */
export class TolerantSerializer extends Serializer {
  override readObject<T = unknown>(input: Uint8Array | Parameters<Serializer['readObject']>[0], start?: number, end?: number): T {
    if (!(input instanceof Uint8Array)) return super.readObject(input)

    try {
      return super.readObject(input, start, end)
    } catch (error) {
      return placeholder(error, input.subarray(start, end)) as T
    }
  }
}
