/** If a view fills at least this fraction of its underlying buffer, it is kept without a copy. */
const leastPart = 0.75

/**
 * Use this to keep bytes of a received message. Nothing writes to them again, but a small view keeps the whole buffer in memory,
 * which may contain many messages. This function therefore returns a copy, unless the bytes fill most of their buffer.
 */
export function retainBytes(bytes: Uint8Array): Uint8Array {
  return bytes.length >= leastPart * bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
}
