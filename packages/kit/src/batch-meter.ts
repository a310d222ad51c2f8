import type { Resource } from '@copycat/core'

/**
 * Returns a function to pass each encoded item of one call through. It throws as soon as they are too large together, so that a
 * batch which would be refused anyway isn't encoded whole.
 * @experimental
 */
export function batchMeter(resource: Resource): <Encoded extends string | Uint8Array>(encoded: Encoded) => Encoded {
  const { client } = resource['~context']
  let bytes = 0

  return (encoded) => {
    bytes += encoded.length
    client.checkSize?.(bytes)
    return encoded
  }
}
