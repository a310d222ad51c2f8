import { unreadableResult } from '@copycat/protocol/internal'
import type { Serializer } from '@copycat/serializer'

/** Encodes events. A failure has the outcome `applied`, because the handler may have changed the state before. */
export function eventEncoder(
  serializer: Serializer,
  wrap: ((event: string) => Uint8Array) | undefined,
): (event: unknown) => Uint8Array {
  return (event) => {
    try {
      // `wrap` only copies its input, and a string is much cheaper garbage than a buffer.
      return wrap === undefined ? serializer.encode(event) : wrap(serializer.encodeAsText(event))
    } catch (error) {
      throw unreadableResult(error)
    }
  }
}
