import {
  changed,
  type CopiedEntry,
  type CopySource,
  type CopySync,
  type Decoded,
  type DecodedEntry,
  type EntryUpdate,
  LocalCopy,
  opaqueText,
  type PublishedChange,
} from '@copycat/kit'
import { hasRule } from '@copycat/utils'
import type { SendQuery } from './map-pages.ts'
import type { Selection } from './map-selection.ts'

/** What the local copies of maps and sets have in common. */
abstract class LocalCollection<K, V> extends LocalCopy<K, V> {
  private readonly idOf: (key: K) => string
  private readonly client: { readonly revision: number }

  constructor(sync: CopySync<K, V>, encodeKey: (key: K) => Uint8Array, client: { readonly revision: number }) {
    super(sync)
    this.client = client
    this.idOf = (key) => opaqueText(encodeKey(key))
  }

  /** The number of entries. */
  get size(): number {
    return this.content.byId.size
  }

  /** Whether this copy has the key. It doesn't ask the cluster. */
  has(key: K): boolean {
    return this.find(key) !== undefined
  }

  /** Iterates over the current values. Later changes are not reflected. */
  values(): IterableIterator<V> {
    return this.iterate(({ value }) => value)
  }

  protected find(key: K): CopiedEntry<K, V> | undefined {
    return this.content.find(key, this.idOf, !hasRule(this.client.revision, 'equalSpellings'))
  }

  /** The result passes on only `next`, so that a `break` doesn't close it. The iterators of a `Map` stay open too. */
  protected iterate<T>(read: (entry: CopiedEntry<K, V>) => T): IterableIterator<T> {
    const items = this.content.inOrder().map(read)
    return Iterator.from({ next: () => items.next() })
  }
}

/** A local copy of a map. The copy of a sorted map iterates in the order of the keys, other copies in no particular order. */
export class LocalMap<K, V> extends LocalCollection<K, V> {
  /** Returns the value of a key, if it has one. */
  get(key: K): V | undefined {
    return this.find(key)?.value
  }

  /** Iterates over the keys as they are now. */
  keys(): IterableIterator<K> {
    return this.iterate(({ key }) => key)
  }

  /** Iterates over the keys and values as they are now. */
  entries(): IterableIterator<[K, V]> {
    return this.iterate(({ key, value }): [K, V] => [key, value])
  }

  /** Iterates as {@link entries} does. */
  [Symbol.iterator](): IterableIterator<[K, V]> {
    return this.entries()
  }
}

/** A local copy of a set. In its changes, `key` is the value that was added or removed. */
export class LocalSet<T> extends LocalCollection<T, T> {
  /** Iterates as {@link values} does. */
  [Symbol.iterator](): IterableIterator<T> {
    return this.values()
  }
}

/** Tells a local copy how to read the selected keys of a map or set, and how to turn change events into updates. */
export function collectionSource<K, V>(
  { topic, prefix, rankOf, includes, state }: Selection,
  send: SendQuery,
  decode: (key: Uint8Array, value: Uint8Array) => Decoded<DecodedEntry<K, V>>,
): CopySource<K, V> {
  const update = ([type, version, key, value]: PublishedChange): EntryUpdate<K, V> => ({
    id: opaqueText(key),
    type,
    version,
    decode: () => decode(key, value!),
  })

  return {
    topic,
    prefix,
    rankOf,
    updateOf: (event) => {
      const change = changed.match(event)?.value
      return change !== undefined && includes(change) ? update(change) : undefined
    },
    async *state(options) {
      for await (const change of state(send, options)) yield update(change)
    },
  }
}
