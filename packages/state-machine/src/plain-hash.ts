import { containerKind } from './containers.ts'
import { plainSerializer } from './plain-serializer.ts'
import { hashBytes, hashNumber, hashText, mixHash } from './state-hash.ts'

/** Values nested deeper than this are hashed by their encoded bytes. That also ends cycles, which the serializer refuses. */
// Decides the state hash.
const maxDepth = 10

/**
 * Hashes a value that {@link plainSerializer} takes. Equal for a value and its copy from a snapshot.
 * @throws {SerializationError} when it does not take the value.
 */
export function hashPlain(value: unknown, depth: number = 0): number {
  switch (typeof value) {
    case 'string':
      return hashText(value)
    case 'number':
      return hashNumber(value)
    case 'boolean':
      return value ? 1 : 2
    case 'undefined':
      return 3
    case 'object':
      return value === null ? 4 : hashObject(value, depth)
    default:
      return hashBytes(plainSerializer.encode(value))
  }
}

function hashObject(value: object, depth: number): number {
  const kind = depth === maxDepth ? undefined : containerKind(value)
  if (kind === 'array') {
    const items = value as readonly unknown[]
    let hash = items.length
    for (let index = 0; index < items.length; index++) hash = mixHash(hash, hashPlain(items[index], depth + 1))
    return hash
  }
  if (kind !== 'object' && kind !== 'bare') return hashBytes(plainSerializer.encode(value))

  const names = Object.keys(value)
  let hash = names.length
  for (const name of names) hash = mixHash(hash, hashText(name) + hashPlain((value as Record<string, unknown>)[name], depth + 1))
  return hash
}
