import type { RetentionOptions, TransactionParts } from '@copycat/core'
import { checkArgumentCount, checkedRetention, opaqueBytes, opaqueText } from '@copycat/kit'
import type { Serializer } from '@copycat/serializer'
import { checkIterable } from '@copycat/utils'
import { Has, GetVersioned, SetValue, SetIfAbsent, Delete, Size } from './map-operations.ts'

/**
 * A map or a sorted map in a transaction. Each key read and each key written counts toward the limit of 1,024 parts.
 * @inline
 */
export interface MapView<K, V> {
  /** Returns the value of a key, if it has one. */
  get(key: K): Promise<V | undefined>
  /** Returns the values of these keys, in one round trip. Keys without a value are missing in the result. */
  getAll(keys: Iterable<K>): Promise<Map<K, V>>
  has(key: K): Promise<boolean>
  /** Returns the number of keys. To count its own writes, the transaction also reads whether each written key exists. */
  size(): Promise<number>
  set(key: K, value: V, options?: RetentionOptions): void
  delete(key: K): void
}

/**
 * A set in a transaction.
 * @inline
 */
export interface SetView<T> {
  has(value: T): Promise<boolean>
  size(): Promise<number>
  /** Adds a value. If the set has it already, it keeps its persistence, its time to live and its owner. */
  add(value: T, options?: RetentionOptions): void
  delete(value: T): void
}

/**
 * A multimap in a transaction. It works on single pairs, because a key can have any number of values.
 * @inline
 */
export interface MultiMapView<K, V> {
  hasEntry(key: K, value: V): Promise<boolean>
  /** Returns the number of pairs. */
  size(): Promise<number>
  /** Adds a pair. If the multimap has it already, it keeps its persistence, its time to live and its owner. */
  add(key: K, value: V, options?: RetentionOptions): void
  delete(key: K, value: V): void
}

/** @param defaults for options that a write does not set. */
export function setView<T>(parts: TransactionParts, encode: (value: T) => Uint8Array, defaults: RetentionOptions): SetView<T> {
  return {
    has: async (value) => {
      const key = opaqueText(encode(value))
      const own = parts.written.get(key)
      return own === undefined ? parts.read(new Has(key)) : !(own instanceof Delete)
    },
    size: async () => {
      const changes = Array.from(parts.written, async ([key, own]) => {
        const willExist = !(own instanceof Delete)
        const exists = await parts.read(new Has(String(key)))
        return Number(willExist) - Number(exists)
      })

      const counts = await Promise.all([parts.read(new Size()), ...changes])
      return counts.reduce((sum, count) => sum + count)
    },
    add: (value, options) => {
      const key = opaqueText(encode(value))
      const retention = checkedRetention(defaults, options)

      const own = parts.written.get(key)
      if (own === undefined) parts.write(new SetIfAbsent({ key, value: '', retention }), key)
      // This write replaces the transaction's earlier removal of the value, so that removal is never sent. Use `SetValue`
      // instead of `SetIfAbsent`, so that an existing value gets the new retention.
      else if (own instanceof Delete) parts.write(new SetValue({ key, value: '', retention }), key)
    },
    delete: (value) => {
      const key = opaqueText(encode(value))
      parts.write(new Delete(key), key)
    },
  }
}

export function mapView<K, V>(
  parts: TransactionParts,
  encodeKey: (key: K) => Uint8Array,
  serializer: Serializer,
  defaults: RetentionOptions,
): MapView<K, V> {
  const keys = setView(parts, encodeKey, defaults)
  const entriesOf = async (key: K): Promise<[K, V][]> => {
    const text = opaqueText(encodeKey(key))
    const own = parts.written.get(text)
    if (own instanceof Delete) return []

    const stored = own instanceof SetValue ? own.input : await parts.readVersioned(new GetVersioned(text))
    return stored === undefined ? [] : [[key, serializer.readObject<V>(opaqueBytes(stored.value))]]
  }

  return {
    get: async (key) => (await entriesOf(key))[0]?.[1],
    getAll: async (keys) => {
      checkIterable('getAll(keys)', keys)
      return new Map((await Promise.all(Array.from(keys, entriesOf))).flat())
    },
    has: keys.has,
    size: keys.size,
    set(key, value, options) {
      checkArgumentCount('set(key, value)', arguments.length, 2)

      const text = opaqueText(encodeKey(key))
      parts.write(
        new SetValue({ key: text, value: serializer.encode(value), retention: checkedRetention(defaults, options) }),
        text,
      )
    },
    delete: keys.delete,
  }
}

export function multiMapView<K, V>(
  parts: TransactionParts,
  encodePair: (key: K, value: V) => Uint8Array,
  defaults: RetentionOptions,
): MultiMapView<K, V> {
  const pairs = setView<[K, V]>(parts, (pair) => encodePair(...pair), defaults)
  return {
    hasEntry: (key, value) => pairs.has([key, value]),
    size: pairs.size,
    add(key, value, options) {
      checkArgumentCount('add(key, value)', arguments.length, 2)
      pairs.add([key, value], options)
    },
    delete(key, value) {
      checkArgumentCount('delete(key, value)', arguments.length, 2)
      pairs.delete([key, value])
    },
  }
}
