import type { BufferOutput } from '@copycat/buffer'
import { containerKind } from '../containers.ts'
import { decodeExactly, encodeInHandler, UnstorableValueError } from '../exact-values.ts'
import { hashPlain } from '../plain-hash.ts'
import { plainSerializer } from '../plain-serializer.ts'

// How a `VersionedMap` without a codec stores its values. They must never change behind its back, or they would no longer match
// its hash or a snapshot in progress. So it keeps a frozen copy of plain objects and arrays, and the bytes of anything else.

/** Deeper values are stored as bytes. This also ends cycles. */
// Decides replicated state.
const maxDepth = 32

const unfreezable = Symbol('unfreezable')

/** A value that freezing cannot protect, because it contains something like a `Set`, a `Date` or bytes. */
export class EncodedValue {
  readonly bytes: Uint8Array
  readonly hash: number

  constructor(bytes: Uint8Array, hash: number) {
    // The given bytes are a view of a much larger buffer.
    this.bytes = new Uint8Array(bytes)
    this.hash = hash
  }
}

/**
 * Converts a value to the form in which the map stores it.
 * @throws {UnstorableValueError}
 */
export function toStored(value: unknown, key: string): unknown {
  const copy = frozenCopy(value, 0)
  if (copy === unfreezable) return encoded(value, key)

  // Changing the original would have no effect on the map, so it should throw.
  freeze(value)
  return copy
}

/** @throws {UnstorableValueError} */
export function encoded(value: unknown, key: string): EncodedValue {
  const name = `VersionedMap.get('${key.slice(0, 100)}')`
  const bytes = encodeInHandler(value, name)
  try {
    return new EncodedValue(bytes, hashPlain(value))
  } catch (error) {
    throw new UnstorableValueError(name, (error as Error).message, error)
  }
}

/** The value that a stored one stands for. An encoded value gives a new copy each time. */
export function fromStored<V>(stored: V): V {
  return stored instanceof EncodedValue ? decodeExactly<V>(stored.bytes) : stored
}

/** Precedes the bytes of an {@link EncodedValue} in a snapshot. No MessagePack value starts with this byte. */
// Decides replicated state.
const encodedMarker = 0xc1

export function writeStored(out: BufferOutput, stored: unknown): void {
  if (stored instanceof EncodedValue) out.writeUint8(encodedMarker).writeBytes(stored.bytes)
  else plainSerializer.writeObject(stored, out)
}

export function decodeStored(bytes: Uint8Array): unknown {
  if (bytes[0] !== encodedMarker) return freeze(plainSerializer.readObject(bytes))
  return new EncodedValue(bytes.subarray(1), hashPlain(decodeExactly(bytes.subarray(1))))
}

export function hashStored(stored: unknown): number {
  return stored instanceof EncodedValue ? stored.hash : hashPlain(stored)
}

/** Copies exactly what a snapshot would keep, so a getter becomes its value right away. */
function frozenCopy(value: unknown, depth: number): unknown {
  if (typeof value === 'function' || typeof value === 'symbol') return unfreezable
  if (typeof value !== 'object' || value === null) return value

  const kind = containerKind(value)
  if (depth === maxDepth || (kind !== 'object' && kind !== 'array')) return unfreezable

  if (kind === 'array') {
    const items: unknown[] = []
    for (const item of value as unknown[]) {
      const copy = items.length in value ? frozenCopy(item, depth + 1) : unfreezable
      if (copy === unfreezable) return unfreezable
      items.push(copy)
    }
    return Object.freeze(items)
  }

  const fields: Record<string, unknown> = {}
  for (const name of Object.keys(value)) {
    const copy = name === '__proto__' ? unfreezable : frozenCopy((value as typeof fields)[name], depth + 1)
    if (copy === unfreezable) return unfreezable
    fields[name] = copy
  }
  return Object.freeze(fields)
}

function freeze(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) for (const part of Object.values(Object.freeze(value))) freeze(part)
  return value
}
