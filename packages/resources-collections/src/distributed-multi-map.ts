import {
  type CallOptions,
  type ListenerOptions,
  type ReadOptions,
  Resource,
  type TransactionParts,
  type WriteOptions,
} from '@copycat/core'
import {
  batchMeter,
  callRules,
  canonicalForm,
  changed,
  type ChangeType,
  checkArgumentCount,
  checkClearOptions,
  checkKeyLength,
  checkListening,
  type Decoded,
  KeyTable,
  opaqueText,
  type PublishedChange,
  readRules,
  retentionOf,
  undecodable,
  ValueDecoder,
  writeRules,
} from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkList, checkOptions, hasRule, type InstanceTest, type Listener, type LogIndex, shareClass } from '@copycat/utils'
import { maxListLength } from '@copycat/protocol/codecs'
import { Clear, ReadPage, Size } from './map/map-operations.ts'
import { decodeFields, type IterationOptions, iterationRules, readPages } from './map/map-pages.ts'
import {
  AddPair,
  CountOf,
  decodePairs,
  DeletePair,
  HasPair,
  PairsOf,
  DeleteAllOf,
  ReadKeys,
  ReplaceAllOf,
} from './multi-map/multi-map-operations.ts'
import { keyEnd, keyStart, MultiMapStateMachine, pairKey, pairOf } from './multi-map/multi-map-state-machine.ts'
import { pairFormat } from './multi-map/pair-spellings.ts'
import { multiMapView, type MultiMapView, viewRules } from './map/transaction-views.ts'
import { isForAll } from './map/map-resource.ts'
import { guardSize } from './size-guard.ts'
import { hasCollectionRule } from './revisions.ts'

/**
 * A change of a {@link DistributedMultiMap}: a pair was added, removed, or has expired. It expires when its time to live has run
 * out, or when the session that owns it ends.
 */
export interface MultiMapChange<K, V> {
  readonly type: Exclude<ChangeType, 'update'>
  readonly key: K
  readonly value: V
  /** Index of the log entry that changed it. All changes by one command have the same index. */
  readonly version: LogIndex
}

/**
 * A replicated map in which a key can have several different values. They keep the order in which they were added. Keys and
 * values can be anything that the serializer supports. They are compared by their contents, like the keys of a map.
 *
 * @example
 * ```ts
 * const roles = await copycat.create('/roles', DistributedMultiMap<string, string>)
 * await roles.add('ada', 'admin')
 * await roles.add('ada', 'author')
 * console.log(await roles.count('ada')) // 2
 * ```
 */
export class DistributedMultiMap<K, V> extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedMultiMap')

  static readonly type = 'multi-map'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new MultiMapStateMachine()
  }

  protected override readonly supportsRetention: boolean = true

  /**
   * Adds a value to a key. Returns false if the key already has this value. It then stays at least as long as this call
   * asks, except that a `ttl` doesn't extend an earlier one.
   */
  async add(key: K, value: V, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('add(key, value)', arguments.length, 2)
    checkOptions(options, writeRules, 'add(options)')

    const pair = pairOf(this.checkedKeyBytes(key), this.serializer.encode(value))
    return this.submit(new AddPair({ key: pair, value: '', retention: retentionOf(this.callDefaults, options) }), options)
  }

  /**
   * Returns the values of a key, or an empty array if it has none.
   *
   * It rejects with `ResultTooLargeError` if the key has more than 20,000 values, as {@link deleteAll} and {@link replaceValues}
   * do.
   */
  async get(key: K, options?: ReadOptions): Promise<V[]> {
    checkArgumentCount('get(key)', arguments.length, 1)
    checkOptions(options, readRules, 'get(options)')

    return this.submitDecoded(new PairsOf(this.keyBytes(key)), this.decodeValues, options)
  }

  /** Removes one value of a key. Returns whether the key had it. */
  async delete(key: K, value: V, options?: CallOptions): Promise<boolean> {
    checkArgumentCount('delete(key, value) or deleteAll(key)', arguments.length, 2)
    checkOptions(options, callRules, 'delete(options)')

    return this.submit(new DeletePair(this.pair(key, value)), options)
  }

  /**
   * Removes a key and returns its values.
   * @throws {ResultTooLargeError} in the same case as {@link replaceValues}.
   */
  async deleteAll(key: K, options?: CallOptions): Promise<V[]> {
    checkArgumentCount('deleteAll(key)', arguments.length, 1)
    checkOptions(options, callRules, 'deleteAll(options)')

    return this.submitDecoded(new DeleteAllOf(this.keyBytes(key)), this.decodeValues, options)
  }

  /**
   * Replaces all values of a key in one step, and returns the previous ones. The persistence and time to live of this call apply
   * to all new values.
   * @throws {ResultTooLargeError} if the previous values do not fit in an answer (about 16 MiB). In that case, nothing changes.
   * Use {@link delete} to remove them one by one. {ConfigurationError} for more than 20,000 values.
   */
  async replaceValues(key: K, values: Iterable<V>, options?: WriteOptions): Promise<V[]> {
    checkOptions(options, writeRules, 'replaceValues(options)')

    const bytes = this.checkedKeyBytes(key)
    const counted = batchMeter(this)
    const pairs = checkList('replaceValues(values)', values, maxListLength).map((value) =>
      counted(pairOf(bytes, this.serializer.encode(value))),
    )
    return this.submitDecoded(
      new ReplaceAllOf({ key: bytes, pairs, retention: retentionOf(this.callDefaults, options) }),
      this.decodeValues,
      options,
    )
  }

  /** Whether the key has at least one value. */
  async has(key: K, options?: ReadOptions): Promise<boolean> {
    checkArgumentCount('has(key)', arguments.length, 1)
    checkOptions(options, readRules, 'has(options)')

    return (await this.count(key, options)) > 0
  }

  /** Whether a key has this value. */
  async hasEntry(key: K, value: V, options?: ReadOptions): Promise<boolean> {
    checkArgumentCount('hasEntry(key, value)', arguments.length, 2)
    checkOptions(options, readRules, 'hasEntry(options)')

    return this.submit(new HasPair(this.pair(key, value)), options)
  }

  /** Returns the number of values of a key. */
  async count(key: K, options?: ReadOptions): Promise<number> {
    checkArgumentCount('count(key)', arguments.length, 1)
    checkOptions(options, readRules, 'count(options)')

    return this.submit(new CountOf(this.keyBytes(key)), options)
  }

  /** Returns the number of key-value pairs. */
  async size(options?: ReadOptions): Promise<number> {
    checkOptions(options, readRules, 'size(options)')
    return this.submit(new Size(), options)
  }

  static {
    guardSize(this.prototype)
  }

  /** Whether {@link size} is 0. */
  async isEmpty(options?: ReadOptions): Promise<boolean> {
    checkOptions(options, readRules, 'isEmpty(options)')
    return (await this.size(options)) === 0
  }

  /** Removes all keys. */
  async clear(options?: CallOptions): Promise<void> {
    checkClearOptions(options)
    return this.submit(new Clear(), options)
  }

  /**
   * Iterates over the pairs, in the order in which they were added. Each page is one query. A pair that exists during the whole
   * iteration appears exactly once, and no pair appears twice. Changes during the iteration may or may not be visible.
   */
  entries(options?: IterationOptions): AsyncGenerator<[K, V], void, undefined> {
    checkOptions(options, iterationRules, 'entries(options)')
    const decoder = ValueDecoder.strict(this, options)
    return decodeFields(this.pages(options), (pair) => decodePair(decoder, pair))
  }

  /** Iterates over the keys, each once, with the guarantees of {@link entries}. */
  async *keys(options?: IterationOptions): AsyncGenerator<K, void, undefined> {
    checkOptions(options, iterationRules, 'keys(options)')

    const { revision } = this['~context'].client
    const seen = new KeyTable<true>()
    const decoder = ValueDecoder.strict(this, options)
    for await (const pairs of this.pages(options, hasCollectionRule(revision, 'keysQuery') ? ReadKeys : ReadPage))
      for (const pair of pairs) {
        const bytes = pair.subarray(keyStart(pair), keyEnd(pair))
        const text = hasRule(revision, 'equalSpellings') ? canonicalForm(opaqueText(bytes)) : opaqueText(bytes)
        if (seen.has(text)) continue
        seen.set(text, true)

        const key = decoder.decode<K>(bytes)
        if (key !== undecodable) yield key
      }
  }

  /** Iterates over the values, with the guarantees of {@link entries}. */
  async *values(options?: IterationOptions): AsyncGenerator<V, void, undefined> {
    checkOptions(options, iterationRules, 'values(options)')
    for await (const [, value] of this.entries(options)) yield value
  }

  /** Iterates as {@link entries} does. */
  [Symbol.asyncIterator](): AsyncGenerator<[K, V], void, undefined> {
    return this.entries()
  }

  /** Calls `listener` with every later change, in order. Resolves when the cluster has registered the listener. */
  onChange(listener: (change: MultiMapChange<K, V>) => void, options?: ListenerOptions): Promise<Listener>
  /** Calls `listener` with every later change of one key. */
  onChange(key: K, listener: (change: MultiMapChange<K, V>) => void, options?: ListenerOptions): Promise<Listener>
  async onChange(
    ...parameters:
      | readonly [listener: (change: MultiMapChange<K, V>) => void, options?: ListenerOptions | undefined]
      | readonly [key: K, listener: (change: MultiMapChange<K, V>) => void, options?: ListenerOptions | undefined]
  ): Promise<Listener> {
    if (isForAll(parameters)) return this.listen('', ...parameters)

    const [key, listener, options] = parameters
    return this.listen(opaqueText(this.checkedKeyBytes(key)), listener, options)
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): MultiMapView<K, V> {
    return multiMapView(
      parts,
      (key, value) => this.pair(key, value),
      (key) => void this.checkedKeyBytes(key),
      viewRules(this, pairFormat.canonicalForm),
    )
  }

  /** @param topic the encoded key to listen to, which is the prefix of its stored key-value pairs; `''`: all keys. */
  private listen(topic: string, listener: (change: MultiMapChange<K, V>) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onChange', listener, options)

    const decoder = new ValueDecoder(this, options)
    const wanted = pairFormat.canonicalForm(topic)
    const isWanted = (pair: Uint8Array): boolean =>
      topic === '' || pairFormat.canonicalForm(opaqueText(pair.subarray(0, keyEnd(pair)))) === wanted

    const tell = ([type, version, bytes]: PublishedChange): void => {
      if (type === 'update' || !isWanted(bytes)) return undefined
      const pair = decodePair<K, V>(decoder, bytes)
      return pair === undecodable ? undefined : listener({ type, key: pair[0], value: pair[1], version })
    }

    return this.subscribe(changed, topic, tell, options)
  }

  private pages(options: IterationOptions | undefined, type?: typeof ReadPage): AsyncIterable<Uint8Array[]> {
    return readPages((query, decode, callOptions) => this.submitDecoded(query, decode, callOptions), 'keys', options, type)
  }

  private keyBytes(key: K): Uint8Array {
    return pairKey(this.serializer.encode(key))
  }

  private checkedKeyBytes(key: K): Uint8Array {
    return pairKey(checkKeyLength(this.serializer.encode(key)))
  }

  private pair(key: K, value: V): Uint8Array {
    return pairOf(this.keyBytes(key), this.serializer.encode(value))
  }

  private readonly decodeValues = (bytes: Uint8Array | undefined): V[] =>
    decodePairs(bytes, (pair) => this.serializer.readObject<V>(pair, keyEnd(pair)))
}

function decodePair<K, V>(decoder: ValueDecoder, pair: Uint8Array): Decoded<[K, V]> {
  const key = decoder.decode<K>(pair.subarray(keyStart(pair), keyEnd(pair)))
  if (key === undecodable) return undecodable

  const value = decoder.decode<V>(pair.subarray(keyEnd(pair)), key)
  return value === undecodable ? undecodable : [key, value]
}
