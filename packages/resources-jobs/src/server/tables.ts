import { countField, type FieldCodec, hashRecord, numberKey, NumberMap } from '@copycat/kit'
import { hashNumber, memoryOf, VersionedMap } from '@copycat/state-machine'

/** Encodes a name as a key prefix. Its length comes first, so that the prefix of one name never matches the keys of another. */
export function prefixOf(name: string): string {
  return numberKey(name.length).slice(-2) + name
}

/** An index: a replicated map from numbers to ids. */
export function idMap(): NumberMap<number> {
  return new NumberMap(countField, { hash: hashNumber, bytes: () => 0 })
}

/**
 * A replicated map from numbers to strings or records. It uses the generic, slower hash, so it suits rarely changed tables.
 * @param bytes estimates the memory of a value. The default walks its fields.
 */
export function recordMap<T>(field: FieldCodec<T>, bytes: (value: T) => number = memoryOf): NumberMap<T> {
  return new NumberMap(field, { hash: hashRecord, bytes })
}

/** A sorted set of strings, for an index that follows from other tables, and so is never hashed or encoded. */
export function sortedNames(): VersionedMap<true> {
  return new VersionedMap<true>({
    codec: { encode: () => new Uint8Array(), decode: () => true, hash: () => 0, memoryBytes: () => 0 },
  })
}

/** Charges one loop iteration to the command's work budget. If it returns false, the loop must stop; a timer continues it. */
export type HasTime = () => boolean
