import { hashBytes, hashNumber, hashText, mixHash } from '@copycat/state-machine'
import { temporalTypeOf } from '@copycat/utils'

/** Only this many leading bytes of a typed array are hashed. */
// Decides the state hash.
const maxBytes = 256

/**
 * Hashes a sample of about `maxValues` values of plain data, breadth first, and the sizes of the collections among them.
 * Equal for a value and its copy from a snapshot. The time does not depend on the rest, unless an object has very many
 * properties.
 */
export function sampleHash(root: unknown, maxValues: number): number {
  const queue = [root]
  let hash = 0

  const enter = (size: number, values: Iterable<unknown>): number => {
    for (const value of values) {
      queue.push(value)
      if (queue.length > maxValues) break
    }
    return size
  }

  const visit = (value: unknown): number => {
    if (typeof value === 'number') return hashNumber(value)
    if (typeof value === 'string') return hashText(value)
    if (typeof value === 'bigint') return hashNumber(Number(BigInt.asIntN(48, value)))
    if (typeof value !== 'object' || value === null) return value === true ? 1 : hashText(typeof value)

    if (ArrayBuffer.isView(value))
      return value.byteLength + hashBytes(new Uint8Array(value.buffer, value.byteOffset, Math.min(value.byteLength, maxBytes)))
    if (Array.isArray(value)) return enter(value.length, value)
    if (Symbol.iterator in value && 'size' in value) return enter(Number(value.size), value as Iterable<unknown>)

    const tag = Object.prototype.toString.call(value)
    if (tag === '[object Date]') return hashNumber((value as Date).getTime())
    // The text of a zoned time depends on the engine's time zone rules.
    if (temporalTypeOf(value) !== undefined) return hashText(String((value as Temporal.Instant).epochNanoseconds ?? value))
    // An error's fields depend on the version of Node.js, and a snapshot does not keep which of them are enumerable.
    if (tag === '[object Error]') return hashText(tag)

    const entries = Object.entries(value)
    return enter(entries.length, entries.slice(0, maxValues).flat())
  }

  for (let index = 0; index < queue.length && index < maxValues; index++) hash = mixHash(hash, visit(queue[index]))
  return hash
}
