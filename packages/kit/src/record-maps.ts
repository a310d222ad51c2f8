import { decodeField, type FieldCodec } from '@copycat/protocol/codecs'
import { hashNumber, hashText, mixHash, type ValueCodec, VersionedMap } from '@copycat/state-machine'
import { createEncode } from '@copycat/state-machine/internal'
import { checkOptions } from '@copycat/utils'

/**
 * A `VersionedMap` whose values `field` encodes for snapshots, and {@link hashRecord} hashes.
 * @param codec replaces parts of that, for example by a quicker hash.
 * @experimental
 */
export function versionedMapOf<T>(field: FieldCodec<T>, codec: Partial<ValueCodec<T>> = {}): VersionedMap<T> {
  checkOptions(codec, { encode: true, decode: true, hash: true, memoryBytes: true }, 'versionedMapOf(codec)')
  const encode = createEncode<T>((out, value) => field.write(out, value))
  return new VersionedMap<T>({ codec: { encode, decode: (bytes) => decodeField(field, bytes), hash: hashRecord, ...codec } })
}

/**
 * A 32-bit hash of a number, a string, or a record of such values. It reads a few characters of each string. It ignores the order
 * of fields and those that are `undefined`, because both may differ after a record was decoded from a snapshot.
 * @experimental
 */
export function hashRecord(value: unknown): number {
  if (typeof value !== 'object') return hashPrimitive(value)

  let hash = 0
  for (const name in value) {
    // V8 doesn't inline a recursive call.
    const field: unknown = value[name as never]
    const part = typeof field === 'object' ? hashRecord(field) : hashPrimitive(field)
    if (part !== 0) hash = (hash + mixHash(name.charCodeAt(0) + (name.length << 8), part)) | 0
  }
  return hash
}

function hashPrimitive(value: unknown): number {
  if (typeof value === 'number') return hashNumber(value)
  if (typeof value === 'string') return hashText(value, 8)
  return value === undefined ? 0 : hashNumber(Number(value))
}
