import { utf8FromBytes } from '@copycat/buffer'
import type { CallOptions } from '@copycat/core'
import { checkClearOptions, type LocalOptions, localRules } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, ConfigurationError, type InstanceTest, shareClass } from '@copycat/utils'
import {
  boundsOf,
  encodeSortedKey,
  type KeyPrefix,
  type KeyRange,
  keyRangeRules,
  keysWithPrefix,
  prefixRules,
  type RangeOptions,
  rangeRules,
  readRange,
  watchedKeyRules,
  watchedKeys,
  type WatchedKeys,
} from './sorted-map/key-range.ts'
import { LocalMap } from './map/local-collections.ts'
import { oneKey } from './map/map-selection.ts'
import { checkWatchArguments, type MapChange, type MapGap, type WatchOptions, watchRules } from './map/map-watch.ts'
import { MapResource } from './map/map-resource.ts'
import { DeleteRange } from './sorted-map/sorted-map-operations.ts'
import { SortedMapStateMachine } from './sorted-map/sorted-map-state-machine.ts'

/**
 * A replicated map whose keys are strings, in the order of their code points. It has all the methods of `DistributedMap`, and can
 * also read, watch, copy and remove keys by their prefix. A key must not be empty, and must not contain a lone surrogate.
 *
 * @example
 * ```ts
 * const users = await copycat.create('/users', DistributedSortedMap<string>)
 * await users.set('eu/ada', 'Ada Lovelace')
 * for await (const [key, name] of users.entries({ prefix: 'eu/' })) console.log(key, name)
 * ```
 */
export class DistributedSortedMap<V> extends MapResource<string, V> {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedSortedMap')

  static readonly type = 'sorted-map'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new SortedMapStateMachine()
  }

  /**
   * Iterates over the keys and values of a range, in the order of the keys. Each page is one query. A key that exists during the
   * whole iteration appears exactly once, and no key appears twice. Changes during the iteration may or may not be visible.
   */
  entries(options?: RangeOptions): AsyncGenerator<[string, V], void, undefined> {
    checkOptions(options, rangeRules, 'entries(options)')
    return this.entriesOf(readRange(this.query, 'entries', options), options)
  }

  /** Iterates over the keys, with the guarantees of {@link entries}. The server sends no values. */
  keys(options?: RangeOptions): AsyncGenerator<string, void, undefined> {
    checkOptions(options, rangeRules, 'keys(options)')
    return this.keysOf(readRange(this.query, 'keys', options), options)
  }

  /** Iterates over the values, with the guarantees of {@link entries}. */
  async *values(options?: RangeOptions): AsyncGenerator<V, void, undefined> {
    checkOptions(options, rangeRules, 'values(options)')
    for await (const [, value] of this.entries(options)) yield value
  }

  /** Iterates as {@link entries} does. */
  [Symbol.asyncIterator](): AsyncGenerator<[string, V], void, undefined> {
    return this.entries()
  }

  /**
   * Iterates over the later changes of all keys, of one `key`, or of the keys with a `prefix`, like `DistributedMap.watch`. Any
   * prefix works. Servers filter by the part up to the last `/`, so a prefix that ends with `/` is cheapest.
   */
  watch(options: WatchOptions<string> & WatchedKeys = {}): AsyncGenerator<MapChange<string, V> | MapGap, void, undefined> {
    checkWatchArguments(options, arguments.length)
    checkOptions(options, { ...watchRules, ...watchedKeyRules }, 'watch(options)')

    const { key, prefix, afterKey } = options
    if (key !== undefined && prefix !== undefined) throw new ConfigurationError('prefix', prefix, 'cannot be combined with key')
    if (key !== undefined && afterKey !== undefined)
      throw new ConfigurationError('afterKey', afterKey, 'cannot be combined with key')
    return this.changesOf(key === undefined ? watchedKeys(options) : oneKey(this.encodeKey(key)), options)
  }

  /**
   * Creates an in-process copy of all keys, or those with a `prefix`, for synchronous reads. It stays up to date until closed.
   */
  async local(options: LocalOptions & KeyPrefix = {}): Promise<LocalMap<string, V>> {
    checkOptions(options, { ...localRules, ...prefixRules }, 'local(options)')
    const { prefix, ...others } = options
    return new LocalMap(await this.copyOf(keysWithPrefix(prefix), others), encodeSortedKey, this['~context'].client)
  }

  /**
   * Removes the keys of a range, or all keys. One step removes up to 1,000 keys or about 256 KiB, the lowest keys first. Others
   * can see the map between two steps. If a later step fails, the earlier ones remain, regardless of the error's outcome.
   * If the range has all keys and nobody listens to the map, one step removes them all.
   * @throws {ConfigurationError} if the range, or its `prefix`, `from` or `to`, is given as `undefined`, and for an empty prefix.
   * To remove all keys, leave them out.
   */
  async clear(...range: [options?: KeyRange & CallOptions]): Promise<void> {
    const [options = {}] = range
    if (range.length > 0 && range[0] === undefined)
      throw new ConfigurationError(
        'options',
        undefined,
        'must be a range',
        'clear() was called with undefined: pass a range, or no argument to remove all keys',
      )

    checkClearOptions(options, keyRangeRules)
    if (options.prefix === '')
      throw new ConfigurationError(
        'prefix',
        '',
        'must not be empty',
        'option prefix must not be empty: leave it out to remove all keys',
      )

    const step = new DeleteRange(boundsOf(options))
    await this.withinLimit({ ...options, operation: 'clear' }, async (limits) => {
      let hasMore = true
      while (hasMore) hasMore = await this.submit(step, limits)
    })
  }

  protected encodeKey(key: string): Uint8Array {
    return encodeSortedKey(key)
  }

  protected canonicalKey(key: string): string {
    return key
  }

  protected decodeKey(bytes: Uint8Array): string {
    return utf8FromBytes(bytes)
  }
}
