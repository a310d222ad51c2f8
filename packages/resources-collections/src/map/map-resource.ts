import {
  type CallOptions,
  type DecodeErrorOptions,
  type ListenerOptions,
  type ReadOptions,
  Resource,
  ResourceDeletedError,
  type TransactionParts,
  type WriteOptions,
} from '@copycat/core'
import {
  booleanResult,
  callRules,
  changed,
  checkListening,
  CopySync,
  type Decoded,
  decodedOptional,
  type LocalOptions,
  OpaqueReader,
  opaqueText,
  type PublishedChange,
  readRules,
  type Retention,
  retentionOf,
  undecodable,
  updateRetentionOf,
  ValueDecoder,
  writeRules,
} from '@copycat/kit'
import type { Command, Query } from '@copycat/protocol'
import {
  checkInteger,
  checkIterable,
  checkOptions,
  ConfigurationError,
  CopycatError,
  type Listener,
  type LogIndex,
  type OptionRules,
} from '@copycat/utils'
import { collectionSource } from './local-collections.ts'
import { decodeOptionals } from './map-codecs.ts'
import {
  ContainsKey,
  Get,
  GetAll,
  GetVersioned,
  Increment,
  Put,
  PutAll,
  PutIfAbsent,
  PutIfVersion,
  ReadChanges,
  Remove,
  RemoveIfVersion,
  RemoveKeys,
  RemoveValue,
  Replace,
  ReplaceValue,
  Size,
} from './map-operations.ts'
import { decodeFields, type SendQuery } from './map-pages.ts'
import { allKeys, oneKey, type Selection } from './map-selection.ts'
import { ChangeCounter, type MapChange, type MapGap, MapWatch, retryInNewSession, type WatchOptions } from './map-watch.ts'
import { type MapView, mapView } from './transaction-views.ts'
import { ContainsValue, SearchValue } from './value-search.ts'

/** A value with the index of the log entry that wrote it. No other write of its key has the same index. */
export interface VersionedEntry<V> {
  readonly value: V
  readonly version: LogIndex
}

/** Linearizable read options, for reads whose result decides a later write or the position at which a watch resumes. */
const upToDate: ReadOptions = Object.freeze({ consistency: 'LINEARIZABLE' })

/** Base class of maps and sorted maps. */
export abstract class MapResource<K, V> extends Resource {
  protected override readonly supportsRetention: boolean = true

  /** Sets the value of a key and returns the previous value, if any. */
  set(key: K, value: V, options?: WriteOptions): Promise<V | undefined> {
    return this.write(
      options,
      (retention) => new Put({ key: this.encodeKey(key), value: this.bytesOf(value), retention }),
      this.decodeValue,
    )
  }

  /** Sets the value of a key if it has none. Returns the existing value, or `undefined` if this call has set it. */
  setIfAbsent(key: K, value: V, options?: WriteOptions): Promise<V | undefined> {
    return this.write(
      options,
      (retention) => new PutIfAbsent({ key: this.encodeKey(key), value: this.bytesOf(value), retention }),
      this.decodeValue,
    )
  }

  /**
   * Sets several values in one step. Readers see either all of them or none.
   * @throws {ConfigurationError} for more than 10,000 entries: servers are blocked while they store them.
   */
  setAll(entries: Iterable<readonly [K, V]>, options?: WriteOptions): Promise<void> {
    return this.write(
      options,
      (retention) => {
        const fields: Uint8Array[] = []
        for (const [key, value] of entries) fields.push(this.encodeKey(key), this.bytesOf(value))
        return new PutAll({ fields, retention })
      },
      () => undefined,
    )
  }

  /** Returns the value of a key, if it has one. */
  get(key: K, options?: ReadOptions): Promise<V | undefined> {
    return this.send(readRules, options, () => new Get(this.encodeKey(key)), this.decodeValue)
  }

  /** Returns the value of a key, or `defaultValue` if it has none. */
  getOrDefault<D>(key: K, defaultValue: D, options?: ReadOptions): Promise<V | D> {
    const decode = (bytes: Uint8Array | undefined): V | D =>
      bytes === undefined ? defaultValue : this.serializer.readObject<V>(bytes)
    return this.send(readRules, options, () => new Get(this.encodeKey(key)), decode)
  }

  /**
   * Returns the values of these keys, all from the same moment. Keys without a value are left out of the result.
   * @throws {ConfigurationError} for more than 20,000 keys.
   */
  async getAll(keys: Iterable<K>, options?: ReadOptions): Promise<Map<K, V>> {
    const wanted = [...keys]
    const values = await this.send(
      readRules,
      options,
      () => new GetAll(wanted.map((key) => this.encodeKey(key))),
      (bytes) =>
        bytes === undefined ? [] : decodeOptionals(bytes, (value) => ({ value: this.serializer.readObject<V>(value) })),
    )
    const found = new Map<K, V>()
    for (const [at, value] of values.entries()) if (value !== undefined) found.set(wanted[at]!, value.value)
    return found
  }

  /** Whether the key has a value. */
  has(key: K, options?: ReadOptions): Promise<boolean> {
    return this.send(readRules, options, () => new ContainsKey(this.encodeKey(key)), booleanResult.decodeResult)
  }

  /**
   * Whether any key has this value. The server scans every entry. A map of more than 32 MiB in memory, about 150,000 small
   * entries, is searched in several queries. A value that is written or removed during such a search may be missed.
   */
  async hasValue(value: V, options?: ReadOptions): Promise<boolean> {
    checkOptions(options, readRules)
    const text = opaqueText(this.bytesOf(value))
    return this.withinLimit({ ...options, operation: 'hasValue' }, async (limits) => {
      const each = { ...options, ...limits }
      let search = await this.submit(new ContainsValue(text), each)
      while (search.next !== 0)
        search = await this.submit(new SearchValue({ after: search.next, through: search.through, value: text }), each)
      return search.isFound
    })
  }

  /** Removes a key. Unlike `Map.delete`, it returns the previous value, if any, so only one of several callers gets it. */
  delete(key: K, options?: CallOptions): Promise<V | undefined> {
    return this.send(callRules, options, () => new Remove(this.encodeKey(key)), this.decodeValue)
  }

  /**
   * Removes these keys in one step, and returns how many of them existed.
   * @throws {ConfigurationError} for more than 20,000 keys.
   */
  async deleteAll(keys: Iterable<K>, options?: CallOptions): Promise<number> {
    checkOptions(options, callRules)
    checkIterable('keys', keys)
    return this.submit(new RemoveKeys(Array.from(keys, (key) => this.encodeKey(key))), options)
  }

  /** Removes a key if it has this value. Returns whether it did. */
  deleteIf(key: K, value: V, options?: CallOptions): Promise<boolean> {
    return this.send(
      callRules,
      options,
      () => new RemoveValue({ key: this.encodeKey(key), value: this.bytesOf(value) }),
      booleanResult.decodeResult,
    )
  }

  /** Sets the value of a key if it has one. Returns the previous value. */
  replace(key: K, value: V, options?: WriteOptions): Promise<V | undefined> {
    return this.write(
      options,
      (retention) => new Replace({ key: this.encodeKey(key), value: this.bytesOf(value), retention }),
      this.decodeValue,
    )
  }

  /** Sets the value of a key if its current value is `expected`. Returns whether it did. */
  replaceIf(key: K, expected: V, value: V, options?: WriteOptions): Promise<boolean> {
    return this.write(
      options,
      (retention) =>
        new ReplaceValue({ key: this.encodeKey(key), expected: this.bytesOf(expected), value: this.bytesOf(value), retention }),
      booleanResult.decodeResult,
    )
  }

  /**
   * Adds `by` to the number under a key in one command, and returns the sum. A missing key counts as 0.
   * @param by a safe integer, which may be negative. @default 1
   * @param options `ttl` and `persistence` apply only if this call creates the key. An existing key keeps its own.
   * @throws (rejects) {ApplicationError} without changing anything, if the value or the sum is not a safe integer. A `bigint`
   * is not one.
   */
  increment(key: K, by: number = 1, options?: WriteOptions): Promise<number> {
    return this.write(
      options,
      (retention) => {
        if (!Number.isSafeInteger(by)) throw new ConfigurationError('by', by, 'must be a safe integer')
        return new Increment({ key: this.encodeKey(key), by, retention })
      },
      Increment.codec.decodeResult,
    )
  }

  /** Returns the value of a key with its version, for {@link replaceIfVersion}, or `undefined` if it has none. */
  getVersioned(key: K, options?: ReadOptions): Promise<VersionedEntry<V> | undefined> {
    return this.send(
      readRules,
      options,
      () => new GetVersioned(this.encodeKey(key)),
      (bytes) => {
        if (bytes === undefined) return undefined
        const input = new OpaqueReader(bytes, 0, bytes.length)
        const version = input.varint()
        return { version, value: this.serializer.readObject<V>(input.restView()) }
      },
    )
  }

  /**
   * Sets the value of a key if the key has not changed since {@link getVersioned} returned this version. Returns whether it did.
   * @param version 0: sets the value only if the key has none.
   */
  replaceIfVersion(key: K, version: LogIndex, value: V, options?: WriteOptions): Promise<boolean> {
    return this.write(
      options,
      (retention) =>
        new PutIfVersion({ key: this.encodeKey(key), version: checkedVersion(version), value: this.bytesOf(value), retention }),
      booleanResult.decodeResult,
    )
  }

  /** Removes a key if it has not changed since {@link getVersioned} returned this version. Returns whether it did. */
  deleteIfVersion(key: K, version: LogIndex, options?: CallOptions): Promise<boolean> {
    return this.send(
      callRules,
      options,
      () => new RemoveIfVersion({ key: this.encodeKey(key), version: checkedVersion(version) }),
      booleanResult.decodeResult,
    )
  }

  /**
   * Replaces the value of a key with the result of `change`, and returns it. If the result is `undefined`, the key is removed. If
   * another client writes the key in the meantime, the call starts again with the new value. This way, no write is lost.
   * After a conflict, this client's calls for the key take turns, and their wait counts toward their `timeout`.
   *
   * The key keeps its time to live, its persistence and its owner, except where the options or `withOptions` set them.
   * @param change called once for each attempt, with `undefined` if the key has no value. If it throws, the call rejects with
   * this error.
   */
  compute(
    key: K,
    change: (value: V | undefined) => V | undefined | Promise<V | undefined>,
    options?: WriteOptions,
  ): Promise<V | undefined> {
    return this.recompute(key, (present) => change(present?.value), options)
  }

  /**
   * Calls `listener` with every later change, in order. Resolves when the cluster has registered the listener. If the map is
   * deleted, the listener is closed, and the `onDelete` option is called.
   */
  onChange(listener: (change: MapChange<K, V>) => void, options?: ListenerOptions): Promise<Listener>
  /** Calls `listener` with every later change of one key. */
  onChange(key: K, listener: (change: MapChange<K, V>) => void, options?: ListenerOptions): Promise<Listener>
  async onChange(
    ...parameters:
      | readonly [listener: (change: MapChange<K, V>) => void, options?: ListenerOptions | undefined]
      | readonly [key: K, listener: (change: MapChange<K, V>) => void, options?: ListenerOptions | undefined]
  ): Promise<Listener> {
    // A function cannot be a key, because the serializer refuses functions.
    if (isForAll(parameters)) return this.listen(allKeys, ...parameters)
    const [key, listener, options] = parameters
    return this.listen(oneKey(this.encodeKey(key)), listener, options)
  }

  private async recompute(
    key: K,
    change: (present: VersionedEntry<V> | undefined) => V | undefined | Promise<V | undefined>,
    options?: WriteOptions,
  ): Promise<V | undefined> {
    checkOptions(options, writeRules)
    const retention = updateRetentionOf(this.callDefaults, options)
    const keyText = opaqueText(this.encodeKey(key))
    return this.retryOnConflict<V | undefined>(keyText, { ...options, operation: 'compute' }, async (limits, meanwhile) => {
      const present = await this.getVersioned(key, { ...limits, ...upToDate })
      const value = await meanwhile(change(present))
      if (value === undefined && present === undefined) return { value }
      const version = present?.version ?? 0
      const isDone =
        value === undefined
          ? await this.deleteIfVersion(key, version, limits)
          : await this.submit(new PutIfVersion({ key: keyText, version, value: this.bytesOf(value), retention }), limits)
      return isDone ? { value } : undefined
    })
  }

  /**
   * Returns the value of a key. If it has none, the call first sets it to the result of `make`, unless the result is `undefined`
   * or another client has set a value in the meantime.
   */
  async computeIfAbsent(
    key: K,
    make: () => V | undefined | Promise<V | undefined>,
    options?: WriteOptions,
  ): Promise<V | undefined> {
    checkOptions(options, writeRules)
    // These calls need not take turns: after a conflict the key has a value, so the next attempt only reads.
    return this.withinLimit({ ...options, operation: 'computeIfAbsent' }, async (limits, meanwhile) => {
      let made: { readonly value: V | undefined } | undefined
      for (;;) {
        const present = await this.getVersioned(key, { ...limits, ...upToDate })
        if (present !== undefined) return present.value
        made ??= { value: await meanwhile(make()) }
        const { value } = made
        // Not `setIfAbsent`: if another client has stored `undefined`, its result would look like no value.
        if (value === undefined || (await this.replaceIfVersion(key, 0, value, { ...options, ...limits }))) return value
      }
    })
  }

  /** Same as {@link compute} if the key has a value. Otherwise it returns `undefined` and changes nothing. */
  computeIfPresent(
    key: K,
    change: (value: V) => V | undefined | Promise<V | undefined>,
    options?: WriteOptions,
  ): Promise<V | undefined> {
    return this.recompute(key, (present) => (present === undefined ? undefined : change(present.value)), options)
  }

  async size(options?: ReadOptions): Promise<number> {
    checkOptions(options, readRules)
    return this.submit(new Size(), options)
  }

  async isEmpty(options?: ReadOptions): Promise<boolean> {
    return (await this.size(options)) === 0
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): MapView<K, V> {
    return mapView(parts, (key) => this.encodeKey(key), this.serializer, this.callDefaults)
  }

  protected abstract encodeKey(key: K): Uint8Array

  /** As {@link send}, for commands that store values. */
  private write<R>(
    options: WriteOptions | undefined,
    command: (retention: Retention) => Command<unknown>,
    decode: (bytes: Uint8Array | undefined) => R,
  ): Promise<R> {
    return this.send(writeRules, options, () => command(retentionOf(this.callDefaults, options)), decode)
  }

  /** Checks the options, then encodes and submits an operation. If one of these fails, the call rejects and does not throw. */
  private send<O extends CallOptions, R>(
    rules: OptionRules<O>,
    options: O | undefined,
    operation: () => Command<unknown> | Query<unknown>,
    decode: (bytes: Uint8Array | undefined) => R,
  ): Promise<R> {
    try {
      checkOptions(options, rules)
      return this.submitDecoded(operation(), decode, options)
    } catch (error) {
      return Promise.reject(error instanceof Error ? error : new Error(String(error)))
    }
  }

  private bytesOf(value: V): Uint8Array {
    return this.serializer.encode(value)
  }

  private readonly decodeValue = (bytes: Uint8Array | undefined): V | undefined => decodedOptional<V>(this.serializer, bytes)

  /** @throws any error if the bytes cannot be decoded as a key. */
  protected abstract decodeKey(bytes: Uint8Array): K

  protected readonly query: SendQuery = (query, decode, options) => this.submitDecoded(query, decode, options)

  /** Watches the selected keys. The caller has validated `options`. */
  protected async *changesOf(
    { topic, key = '', includes, state }: Selection,
    options: WatchOptions<K>,
  ): AsyncGenerator<MapChange<K, V> | MapGap, void, undefined> {
    const { signal } = options
    const reading: ReadOptions = { ...upToDate, timeout: Infinity, ...(signal === undefined ? {} : { signal }) }
    try {
      if (this.isCreationPending) await this.waitUntilCreated(signal === undefined ? {} : { signal })
    } catch (error) {
      if (this.isClosing && CopycatError.is(error, 'COPYCAT_CLOSED')) return
      throw error
    }
    const watch = new MapWatch(
      {
        created: this.created,
        listen: (told, onGap, onDelete) =>
          retryInNewSession(() =>
            this.subscribe(
              changed,
              topic,
              (change) => {
                if (includes(change)) told(change)
              },
              { onGap, onDelete, ...(signal === undefined ? {} : { signal }) },
            ),
          ),
        changes: (from, received) =>
          retryInNewSession(() =>
            this.submit(new ReadChanges({ topic: key, from }), reading).then((all) =>
              received({ ...all, changes: all.changes.filter(includes) }),
            ),
          ),
        state: () => state((...query) => retryInNewSession(() => this.query(...query)), reading),
        deletionError: () => new ResourceDeletedError(this.path),
        onLeaseEnd: (callback) => this.onLeaseEnd(callback),
        isClosing: () => this.isClosing,
        onClosing: (callback) => this.onClosing(callback),
        confirm: () => retryInNewSession(() => this.submitWithRetry(new Size())),
      },
      options,
    )
    const decoder = new ValueDecoder(this, options)
    for await (const numbered of watch.read()) {
      const change = numbered === undefined ? ({ type: 'gap' } as const) : this.decodeChange(decoder, ...numbered)
      if (change !== undecodable) yield change
    }
  }

  protected copyOf(selection: Selection, options: LocalOptions | undefined): Promise<CopySync<K, V>> {
    const decoder = new ValueDecoder(this, options)
    const source = collectionSource(selection, this.query, (key, value) => this.decodeEntry(decoder, key, value))
    return CopySync.open(this, source, options)
  }

  /** Decodes pages with the content `entries`. */
  protected async *entriesOf(
    pages: AsyncIterable<Uint8Array[]>,
    options: DecodeErrorOptions | undefined,
  ): AsyncGenerator<[K, V], void, undefined> {
    const decoder = new ValueDecoder(this, options)
    for await (const fields of pages)
      for (let at = 0; at < fields.length; at += 2) {
        const entry = this.decodeEntry(decoder, fields[at]!, fields[at + 1]!)
        if (entry !== undecodable) yield entry
      }
  }

  /** Decodes pages with the content `keys`. */
  protected keysOf(
    pages: AsyncIterable<Uint8Array[]>,
    options: DecodeErrorOptions | undefined,
  ): AsyncGenerator<K, void, undefined> {
    const decoder = new ValueDecoder(this, options)
    return decodeFields(pages, (key) => this.keyOf(decoder, key))
  }

  private listen(
    { topic, includes }: Selection,
    listener: (change: MapChange<K, V>) => void,
    options?: ListenerOptions,
  ): Promise<Listener> {
    checkListening(listener, options)
    const [counter, decoder] = [new ChangeCounter(), new ValueDecoder(this, options)]
    const tell = (published: PublishedChange): void => {
      if (!includes(published)) return undefined
      const change = this.decodeChange(decoder, published, counter.count(published[1]))
      return change === undecodable ? undefined : listener(change)
    }
    return this.subscribe(changed, topic, tell, options)
  }

  private keyOf(decoder: ValueDecoder, bytes: Uint8Array): Decoded<K> {
    return decoder.decode(bytes, undefined, () => this.decodeKey(bytes))
  }

  private decodeEntry(decoder: ValueDecoder, keyBytes: Uint8Array, bytes: Uint8Array): Decoded<[K, V]> {
    const key = this.keyOf(decoder, keyBytes)
    if (key === undecodable) return undecodable
    const value = decoder.decode<V>(bytes, key)
    return value === undecodable ? undecodable : [key, value]
  }

  private decodeChange(decoder: ValueDecoder, change: PublishedChange, ordinal: number): Decoded<MapChange<K, V>> {
    const [type, version, keyBytes, bytes, previous] = change
    const key = this.keyOf(decoder, keyBytes)
    if (key === undecodable) return undecodable
    const value = bytes && decoder.decode<V>(bytes, key)
    return value === undecodable ? undecodable : { type, version, ordinal, key, value, ...decoder.previous<V>(previous) }
  }
}

function checkedVersion(version: LogIndex): LogIndex {
  checkInteger('version', version, 0)
  return version
}

function isForAll<Callback, Rest>(
  parameters:
    | readonly [callback: Callback, options?: Rest | undefined]
    | readonly [key: unknown, callback: Callback, options?: Rest | undefined],
): parameters is readonly [callback: Callback, options?: Rest | undefined] {
  return typeof parameters[0] === 'function'
}
