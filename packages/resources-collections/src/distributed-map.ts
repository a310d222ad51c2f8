import type { CallOptions } from '@copycat/core'
import { canonicalForm, checkClearOptions, type LocalOptions, ValueDecoder } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, type InstanceTest, shareClass } from '@copycat/utils'
import { LocalMap } from './map/local-collections.ts'
import { Clear } from './map/map-operations.ts'
import { decodeFields, type IterationOptions, iterationRules, readPages } from './map/map-pages.ts'
import { allKeys, oneKey } from './map/map-selection.ts'
import { MapStateMachine } from './map/map-state-machine.ts'
import { checkWatchArguments, type MapChange, type MapGap, type WatchOptions, watchRules } from './map/map-watch.ts'
import { MapResource } from './map/map-resource.ts'

/**
 * A replicated map. Keys and values can be anything that the serializer supports, including `undefined` and `null`. They are
 * compared by their contents, so `{ a: 1, b: 2 }` and `{ b: 2, a: 1 }` are one key, but `1` and `1n` are two.
 *
 * Some methods return `undefined` if the key does not exist. A stored `undefined` looks the same. Use {@link has} to
 * distinguish them.
 *
 * Order does matter in what a class writes with its own serializer, and with `keepReferences`. After a very large change, such as
 * clearing more than 10,000 keys, listeners get a gap instead of each change.
 *
 * @example
 * ```ts
 * const stock = await copycat.create('/stock', DistributedMap<string, number>)
 * await stock.set('apples', 3)
 * console.log(await stock.get('apples')) // 3
 * ```
 */
export class DistributedMap<K, V> extends MapResource<K, V> {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedMap')

  static readonly type = 'map'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new MapStateMachine()
  }

  /**
   * Iterates over the later changes of the map, each once and in order. The reader may be slow: the watch waits for it.
   *
   * The watch yields `{ type: 'gap' }` where changes may be missing. The map keeps about its last thousand changes, for ten
   * minutes, from its first listener on. If the missing changes are not among them, there is a gap after a `from` that is too
   * old, after the end of a session, and when the reader is too slow. When the application drains or closes its client, the
   * watch ends without an error. So it does after `return()`, even while it is waiting for a change.
   *
   * While the loop goes through the `initial` entries, about 11,000 changes or 128 MiB can wait. An async generator that wraps
   * the watch passes `return()` on only after the next change, so abort the watch's `signal` instead.
   * @throws {ResourceDeletedError} after the last change, if the map is deleted; {SessionExpiredError} or {ClosedError} if the
   * client has lost its session and does not get a new one.
   */
  watch(options: WatchOptions<K> = {}): AsyncGenerator<MapChange<K, V> | MapGap, void, undefined> {
    checkWatchArguments(options, arguments.length)
    checkOptions(options, watchRules, 'watch(options)')

    return this.changesOf(options.key === undefined ? allKeys : oneKey(this.encodeKey(options.key)), options)
  }

  /** Creates an in-process copy of the map for synchronous reads. The copy is kept up to date until it is closed. */
  async local(options?: LocalOptions): Promise<LocalMap<K, V>> {
    return new LocalMap(await this.copyOf(allKeys, options), (key) => this.encodeKey(key), this['~context'].client)
  }

  /** Removes all keys. */
  async clear(options?: CallOptions): Promise<void> {
    checkClearOptions(options)
    return this.submit(new Clear(), options)
  }

  /**
   * Iterates over the keys and values, in the order in which the keys were created. Each page is one query. A key that exists
   * during the whole iteration appears exactly once, and no key appears twice. Changes during the iteration may or may not be
   * visible.
   */
  entries(options?: IterationOptions): AsyncGenerator<[K, V], void, undefined> {
    checkOptions(options, iterationRules, 'entries(options)')
    return this.entriesOf(readPages(this.query, 'entries', options), options)
  }

  /** Iterates over the keys, with the guarantees of {@link entries}. The server sends no values. */
  keys(options?: IterationOptions): AsyncGenerator<K, void, undefined> {
    checkOptions(options, iterationRules, 'keys(options)')
    return this.keysOf(readPages(this.query, 'keys', options), options)
  }

  /** Iterates over the values, with the guarantees of {@link entries}. The server sends no keys. */
  values(options?: IterationOptions): AsyncGenerator<V, void, undefined> {
    checkOptions(options, iterationRules, 'values(options)')
    const decoder = ValueDecoder.strict(this, options)
    return decodeFields(readPages(this.query, 'values', options), (value) => decoder.decode<V>(value))
  }

  /** Iterates as {@link entries} does. */
  [Symbol.asyncIterator](): AsyncGenerator<[K, V], void, undefined> {
    return this.entries()
  }

  protected encodeKey(key: K): Uint8Array {
    return this.serializer.encode(key)
  }

  protected canonicalKey(key: string): string {
    return canonicalForm(key)
  }

  protected decodeKey(bytes: Uint8Array): K {
    return this.serializer.readObject<K>(bytes)
  }
}
