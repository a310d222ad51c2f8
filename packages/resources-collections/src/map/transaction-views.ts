import type { Resource, RetentionOptions, TransactionParts } from '@copycat/core'
import { checkArgumentCount, checkedRetention, checkKeyLength, opaqueBytes, opaqueText, type Retention } from '@copycat/kit'
import { maxListLength } from '@copycat/protocol/codecs'
import type { Serializer } from '@copycat/serializer'
import { checkList, ConfigurationError, hasRule } from '@copycat/utils'
import { CountSpellings, Delete, GetVersioned, Has, SetIfAbsent, SetValue, Size } from './map-operations.ts'
import { hasCollectionRule } from '../revisions.ts'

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
  /** Adds a value, as the set's own `add` does. */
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
  /** Adds a pair, as the multimap's own `add` does. */
  add(key: K, value: V, options?: RetentionOptions): void
  delete(key: K, value: V): void
}

interface ViewRules {
  /** For options that a write does not set. */
  readonly defaults: RetentionOptions
  /** The name of a key among the writes of a transaction. */
  readonly idOf: (key: string, parts: TransactionParts) => string
  /** Reads how many stored keys equal this one. */
  readonly count: (key: string, parts: TransactionParts) => Promise<number>
}

/** Until the cluster has switched to revision 2, which may happen during a transaction, each spelling is a key of its own. */
export function viewRules(resource: Resource, canonicalOf: (key: string) => string): ViewRules {
  const { callDefaults, client } = resource['~context']
  return {
    defaults: callDefaults,
    idOf: (key, { written }) => (!hasRule(client.revision, 'equalSpellings') || written.has(key) ? key : canonicalOf(key)),
    count: (key, parts) =>
      hasCollectionRule(client.revision, 'oneSpelling')
        ? parts.read(new CountSpellings(key))
        : parts.read(new Has(key)).then(Number),
  }
}

export function setView<T>(parts: TransactionParts, encode: (value: T) => Uint8Array, rules: ViewRules): SetView<T> {
  const { defaults, idOf } = rules
  return {
    has: async (value) => {
      const key = opaqueText(encode(value))
      const own = parts.written.get(idOf(key, parts))
      return own === undefined ? parts.read(new Has(key)) : !(own instanceof Delete)
    },
    size: async () => {
      const changes = Array.from(parts.written, async ([key, own]) => {
        const before = await rules.count(String(key), parts)
        if (own instanceof SetIfAbsent) return before === 0 ? 1 : 0
        return (own instanceof Delete ? 0 : 1) - before
      })

      const counts = await Promise.all([parts.read(new Size()), ...changes])
      return counts.reduce((sum, count) => sum + count)
    },
    add: (value, options) => {
      const key = opaqueText(encode(value))
      const retention = checkedRetention(defaults, options)

      const id = idOf(key, parts)
      const own = parts.written.get(id)
      if (own === undefined) parts.write(new SetIfAbsent({ key, value: '', retention }), id)
      // This write replaces the transaction's earlier removal of the value, so that removal is never sent. Use `SetValue`
      // instead of `SetIfAbsent`, so that an existing value gets the new retention.
      else if (own instanceof Delete) parts.write(new SetValue({ key, value: '', retention }), id)
      else {
        const { input } = own as InstanceType<typeof SetValue>
        const Store = own instanceof SetValue ? SetValue : SetIfAbsent
        parts.write(new Store({ ...input, retention: longerOf(input.retention, retention) }), id)
      }
    },
    delete: (value) => {
      const key = opaqueText(encode(value))
      parts.write(new Delete(key), idOf(key, parts))
    },
  }
}

/**
 * The retention of a value that one transaction adds twice. As outside of one, a time to live doesn't extend another.
 * @throws {ConfigurationError} if either may last longer.
 */
function longerOf(first: Retention, second: Retention): Retention {
  const covers = (a: Retention, b: Retention): boolean => (!a.isEphemeral || b.isEphemeral) && (a.ttl === 0 || b.ttl > 0)
  if (covers(first, second)) return first
  if (covers(second, first)) return second

  const message = 'a transaction cannot add one value both with a ttl and as EPHEMERAL: choose one of them'
  throw new ConfigurationError('add(options)', second, 'must fit the earlier add() of the value', message)
}

export function mapView<K, V>(
  parts: TransactionParts,
  encodeKey: (key: K) => Uint8Array,
  serializer: Serializer,
  rules: ViewRules,
): MapView<K, V> {
  const keys = setView(parts, encodeKey, rules)
  const entriesOf = async (key: K): Promise<[K, V][]> => {
    const text = opaqueText(encodeKey(key))
    const own = parts.written.get(rules.idOf(text, parts))
    if (own instanceof Delete) return []

    const stored = own instanceof SetValue ? own.input : await parts.readVersioned(new GetVersioned(text))
    return stored === undefined ? [] : [[key, serializer.readObject<V>(opaqueBytes(stored.value))]]
  }

  return {
    get: async (key) => (await entriesOf(key))[0]?.[1],
    getAll: async (keys) => {
      const wanted = checkList('getAll(keys)', keys, maxListLength)
      return new Map((await Promise.all(wanted.map(entriesOf))).flat())
    },
    has: keys.has,
    size: keys.size,
    set(key, value, options) {
      checkArgumentCount('set(key, value)', arguments.length, 2)

      const text = opaqueText(checkKeyLength(encodeKey(key)))
      parts.write(
        new SetValue({ key: text, value: serializer.encodeAsText(value), retention: checkedRetention(rules.defaults, options) }),
        rules.idOf(text, parts),
      )
    },
    delete: keys.delete,
  }
}

export function multiMapView<K, V>(
  parts: TransactionParts,
  encodePair: (key: K, value: V) => Uint8Array,
  checkKey: (key: K) => void,
  rules: ViewRules,
): MultiMapView<K, V> {
  const pairs = setView<[K, V]>(parts, (pair) => encodePair(...pair), rules)
  return {
    hasEntry: (key, value) => pairs.has([key, value]),
    size: pairs.size,
    add(key, value, options) {
      checkArgumentCount('add(key, value)', arguments.length, 2)
      checkKey(key)
      pairs.add([key, value], options)
    },
    delete(key, value) {
      checkArgumentCount('delete(key, value)', arguments.length, 2)
      pairs.delete([key, value])
    },
  }
}
