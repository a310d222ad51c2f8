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
  batchMeter,
  callRules,
  changed,
  checkArgumentCount,
  checkKeyLength,
  checkListening,
  CopySync,
  type Decoded,
  decodedOptional,
  type LocalOptions,
  type Opaque,
  OpaqueReader,
  opaqueText,
  type PublishedChange,
  readRules,
  retentionOf,
  undecodable,
  updateRetentionOf,
  ValueDecoder,
  writeRules,
} from '@copycat/kit'
import {
  checkCallback,
  checkInteger,
  checkList,
  checkOptions,
  ConfigurationError,
  CopycatError,
  type Listener,
  type LogIndex,
} from '@copycat/utils'
import { maxListLength } from '@copycat/protocol/codecs'
import { makeInterruptible } from './interruptible.ts'
import { collectionSource } from './local-collections.ts'
import { decodeOptionals } from './map-codecs.ts'
import {
  CompareAndDelete,
  CompareAndSet,
  Delete,
  DeleteAll,
  DeleteIfVersion,
  Get,
  GetAll,
  GetAndDelete,
  GetAndSet,
  GetVersioned,
  Has,
  Increment,
  ReadChanges,
  Replace,
  SetAll,
  SetIfAbsent,
  SetIfVersion,
  SetValue,
  Size,
  type Write,
} from './map-operations.ts'
import { decodeFields, type SendQuery } from './map-pages.ts'
import { allKeys, oneKey, type Selection } from './map-selection.ts'
import {
  ChangeCounter,
  type MapChange,
  type MapGap,
  MapWatch,
  retryInNewSession,
  type WatchOptions,
  type WatchPorts,
} from './map-watch.ts'
import { type MapView, mapView, viewRules } from './transaction-views.ts'
import { guardSize } from '../size-guard.ts'

/** A value with the index of the log entry that wrote it. No other write of its key has the same index. */
export interface VersionedEntry<V> {
  readonly value: V
  readonly version: LogIndex
}

/**
 * What the callback of an update returns: any value but `undefined`, which usually means that a `return` is missing.
 * @inline
 */
type NewValue<V> = NonNullable<V> | (V & null) | Promise<NonNullable<V> | (V & null)>

/** Linearizable read options, for reads whose result decides a later write or the position at which a watch resumes. */
const upToDate: ReadOptions = Object.freeze({ consistency: 'LINEARIZABLE' })

/** Base class of maps and sorted maps. */
export abstract class MapResource<K, V> extends Resource {
  protected override readonly supportsRetention: boolean = true

  /** Sets the value of a key. */
  async set(key: K, value: V, options?: WriteOptions): Promise<void> {
    checkArgumentCount('set(key, value, options?)', arguments.length, 2, 3)
    checkOptions(options, writeRules, 'set(options)')

    return this.submit(new SetValue(this.encodeWrite(key, value, options)), options)
  }

  /** Sets the value of a key and returns the previous value, if any. */
  async getAndSet(key: K, value: V, options?: WriteOptions): Promise<V | undefined> {
    checkArgumentCount('getAndSet(key, value)', arguments.length, 2)
    checkOptions(options, writeRules, 'getAndSet(options)')

    return this.submitDecoded(new GetAndSet(this.encodeWrite(key, value, options)), this.decodeValue, options)
  }

  /** Sets the value of a key if it has none. Returns whether it did. */
  async setIfAbsent(key: K, value: V, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('setIfAbsent(key, value)', arguments.length, 2)
    checkOptions(options, writeRules, 'setIfAbsent(options)')

    return this.submit(new SetIfAbsent(this.encodeWrite(key, value, options)), options)
  }

  /**
   * Sets several values in one step. Readers see either all of them or none.
   * @throws {ConfigurationError} for more than 10,000 entries: servers are blocked while they store them.
   */
  async setAll(entries: Iterable<readonly [K, V]>, options?: WriteOptions): Promise<void> {
    checkOptions(options, writeRules, 'setAll(options)')

    const counted = batchMeter(this)
    const fields: Opaque[] = []
    for (const entry of checkList('setAll(entries)', entries, maxListLength / 2)) {
      checkPair(entry)
      fields.push(counted(checkKeyLength(this.encodeKey(entry[0]))), counted(this.bytesOf(entry[1])))
    }

    return this.submit(new SetAll({ fields, retention: retentionOf(this.callDefaults, options) }), options)
  }

  /** Returns the value of a key, if it has one. */
  async get(key: K, options?: ReadOptions): Promise<V | undefined> {
    checkArgumentCount('get(key)', arguments.length, 1)
    checkOptions(options, readRules, 'get(options)')

    return this.submitDecoded(new Get(this.encodeKey(key)), this.decodeValue, options)
  }

  /**
   * Returns the values of these keys, all from the same moment. Keys without a value are left out of the result.
   * @throws {ConfigurationError} for more than 20,000 keys.
   */
  async getAll(keys: Iterable<K>, options?: ReadOptions): Promise<Map<K, V>> {
    checkOptions(options, readRules, 'getAll(options)')

    const counted = batchMeter(this)
    const wanted = checkList('getAll(keys)', keys, maxListLength)
    const values = await this.submitDecoded(
      new GetAll(wanted.map((key) => counted(this.encodeKey(key)))),
      (bytes) =>
        bytes === undefined ? [] : decodeOptionals(bytes, (value) => ({ value: this.serializer.readObject<V>(value) })),
      options,
    )

    const found = new Map<K, V>()
    for (const [index, value] of values.entries()) if (value !== undefined) found.set(wanted[index]!, value.value)
    return found
  }

  /** Whether the key has a value. */
  async has(key: K, options?: ReadOptions): Promise<boolean> {
    checkArgumentCount('has(key)', arguments.length, 1)
    checkOptions(options, readRules, 'has(options)')

    return this.submit(new Has(this.encodeKey(key)), options)
  }

  /** Deletes a key. Returns whether it existed. */
  async delete(key: K, options?: CallOptions): Promise<boolean> {
    checkArgumentCount('delete(key)', arguments.length, 1)
    checkOptions(options, callRules, 'delete(options)')

    return this.submit(new Delete(this.encodeKey(key)), options)
  }

  /** Deletes a key and returns its value, if any. Only one of several callers gets the value. */
  async getAndDelete(key: K, options?: CallOptions): Promise<V | undefined> {
    checkArgumentCount('getAndDelete(key)', arguments.length, 1)
    checkOptions(options, callRules, 'getAndDelete(options)')

    return this.submitDecoded(new GetAndDelete(this.encodeKey(key)), this.decodeValue, options)
  }

  /**
   * Deletes these keys in one step, and returns how many of them existed.
   * @throws {ConfigurationError} for more than 20,000 keys.
   */
  async deleteAll(keys: Iterable<K>, options?: CallOptions): Promise<number> {
    checkOptions(options, callRules, 'deleteAll(options)')

    const counted = batchMeter(this)
    return this.submit(
      new DeleteAll(checkList('deleteAll(keys)', keys, maxListLength).map((key) => counted(this.encodeKey(key)))),
      options,
    )
  }

  /** Deletes a key if its current value is `expected`. Returns whether it did. */
  async compareAndDelete(key: K, expected: V, options?: CallOptions): Promise<boolean> {
    checkArgumentCount('compareAndDelete(key, expected)', arguments.length, 2)
    checkOptions(options, callRules, 'compareAndDelete(options)')

    return this.submit(new CompareAndDelete({ key: this.encodeKey(key), value: this.bytesOf(expected) }), options)
  }

  /** Sets the value of a key if it has one. Returns whether it did. */
  async replace(key: K, value: V, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('replace(key, value)', arguments.length, 2)
    checkOptions(options, writeRules, 'replace(options)')

    return this.submit(new Replace(this.encodeWrite(key, value, options)), options)
  }

  /**
   * Sets the value of a key if its current value is `expected`. If `expected` is `undefined`, it also matches a missing key.
   * Returns whether it set the value.
   */
  async compareAndSet(key: K, expected: V | undefined, value: V, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('compareAndSet(key, expected, value)', arguments.length, 3)
    checkOptions(options, writeRules, 'compareAndSet(options)')

    const write = this.encodeWrite(key, value, options)
    const command = new CompareAndSet({ ...write, expected: this.bytesOf(expected), acceptsNone: expected === undefined })
    return this.submit(command, options)
  }

  /**
   * Adds `by` to the number under a key in one command, and returns the sum. A missing key counts as 0.
   * @param by a safe integer, which may be negative. The default is 1.
   * @param options `ttl` and `persistence` apply only if this call creates the key. An existing key keeps its own.
   * @throws (rejects) {ApplicationError} without changing anything, if the value or the sum is not a safe integer. A `bigint`
   * is not one.
   */
  async increment(key: K, by: number = 1, options?: WriteOptions): Promise<number> {
    checkArgumentCount('increment(key, by?)', arguments.length, 1)
    if (!Number.isSafeInteger(by)) throw new ConfigurationError('increment(by)', by, 'must be a safe integer')
    checkOptions(options, writeRules, 'increment(options)')

    const retention = retentionOf(this.callDefaults, options)
    return this.submit(new Increment({ key: checkKeyLength(this.encodeKey(key)), by, retention }), options)
  }

  /** Returns the value of a key with its version, for {@link setIfVersion}, or `undefined` if it has none. */
  async getVersioned(key: K, options?: ReadOptions): Promise<VersionedEntry<V> | undefined> {
    checkArgumentCount('getVersioned(key)', arguments.length, 1)
    checkOptions(options, readRules, 'getVersioned(options)')

    return this.readVersioned(this.encodeKey(key), options)
  }

  /**
   * Sets the value of a key if the key has not changed since {@link getVersioned} returned this version. Returns whether it did.
   * @param version 0: sets the value only if the key has none.
   */
  async setIfVersion(key: K, version: LogIndex, value: V, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('setIfVersion(key, version, value)', arguments.length, 3)
    checkInteger('setIfVersion(version)', version, 0)
    checkOptions(options, writeRules, 'setIfVersion(options)')

    return this.submit(new SetIfVersion({ ...this.encodeWrite(key, value, options), version }), options)
  }

  /** Deletes a key if it has not changed since {@link getVersioned} returned this version. Returns whether it did. */
  async deleteIfVersion(key: K, version: LogIndex, options?: CallOptions): Promise<boolean> {
    checkInteger('deleteIfVersion(version)', version, 0)
    checkOptions(options, callRules, 'deleteIfVersion(options)')

    return this.submit(new DeleteIfVersion({ key: this.encodeKey(key), version }), options)
  }

  /**
   * Replaces the value of a key with the result of `change`, and returns it. If another client writes the key in the meantime,
   * the call starts again with the new value, so no write is lost. After a conflict, this client's calls for the key take turns.
   *
   * The key keeps its time to live, its persistence and its owner, except where the options or `withOptions` set them.
   * @param change called once for each attempt, with `undefined` if the key has no value. If it throws, the call rejects with
   * this error.
   * @param options `timeout` covers all attempts together, and defaults to the client's `callTimeout`.
   * @throws (rejects) {ConfigurationError} without changing anything, if `change` returns `undefined`.
   */
  async update(key: K, change: (value: V | undefined) => NewValue<V>, options?: WriteOptions): Promise<V> {
    checkCallback('update(change)', change)
    checkOptions(options, writeRules, 'update(options)')

    return (await this.runUpdate('update', key, change, options)) as V
  }

  /** Same as {@link update} if the key has a value. Otherwise it returns `undefined` and changes nothing. */
  async updateIfPresent(key: K, change: (value: V) => NewValue<V>, options?: WriteOptions): Promise<V | undefined> {
    checkCallback('updateIfPresent(change)', change)
    checkOptions(options, writeRules, 'updateIfPresent(options)')

    return this.runUpdate('updateIfPresent', key, (value) => change(value as V), options)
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
    if (isForAll(parameters)) return this.listen(allKeys, ...parameters)

    const [key, listener, options] = parameters
    return this.listen(oneKey(this.encodeKey(key)), listener, options)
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
    checkCallback('computeIfAbsent(make)', make)
    checkOptions(options, writeRules, 'computeIfAbsent(options)')

    const retention = retentionOf(this.callDefaults, options)
    const keyText = opaqueText(this.encodeKey(key))

    // These calls need not take turns: after a conflict the key has a value, so the next attempt only reads.
    return this.withinLimit({ ...options, operation: 'computeIfAbsent' }, async (limits, meanwhile) => {
      let made: { readonly value: V | undefined } | undefined
      for (;;) {
        const present = await this.readVersioned(keyText, { ...limits, ...upToDate })
        if (present !== undefined) return present.value

        checkKeyLength(keyText)
        made ??= { value: await meanwhile(make()) }
        const { value } = made
        if (value === undefined) return undefined

        const isStored = await this.submit(new SetIfAbsent({ key: keyText, value: this.bytesOf(value), retention }), limits)
        if (isStored) return value
      }
    })
  }

  /** The number of entries. Unlike `Map.size`, it is a method, because it asks the cluster. */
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

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): MapView<K, V> {
    const rules = viewRules(this, (key) => this.canonicalKey(key))
    return mapView(parts, (key) => this.encodeKey(key), this.serializer, rules)
  }

  protected abstract encodeKey(key: K): Uint8Array

  /** The same text for all encodings of equal keys. */
  protected abstract canonicalKey(key: string): string

  private runUpdate(
    operation: 'update' | 'updateIfPresent',
    key: K,
    change: (value: V | undefined) => V | Promise<V>,
    options: WriteOptions | undefined,
  ): Promise<V | undefined> {
    const retention = updateRetentionOf(this.callDefaults, options)
    const keyText = opaqueText(checkKeyLength(this.encodeKey(key)))

    return this.retryOnConflict<V | undefined>(keyText, { ...options, operation }, async (limits, meanwhile) => {
      const present = await this.readVersioned(keyText, { ...limits, ...upToDate })
      if (present === undefined && operation === 'updateIfPresent') return { value: undefined }

      const value = await meanwhile(change(present?.value))
      if (value === undefined) {
        const advice = 'return the new value, or use deleteIfVersion() to delete the key'
        const message = `the callback of ${operation}() on ${this.path} returned undefined: ${advice}`
        throw new ConfigurationError('change', value, 'must return a value', message)
      }

      const write = new SetIfVersion({ key: keyText, version: present?.version ?? 0, value: this.bytesOf(value), retention })
      const isStored = await this.submit(write, limits)
      return isStored ? { value } : undefined
    })
  }

  /** Takes an encoded key, because the caller may change an object key while a call with several steps is waiting. */
  private readVersioned(key: Opaque, options: ReadOptions | undefined): Promise<VersionedEntry<V> | undefined> {
    return this.submitDecoded(new GetVersioned(key), (bytes) => bytes && this.decodeVersioned(bytes), options)
  }

  private encodeWrite(key: K, value: V, options: WriteOptions | undefined): Write {
    const keyBytes = checkKeyLength(this.encodeKey(key))
    return { key: keyBytes, value: this.bytesOf(value), retention: retentionOf(this.callDefaults, options) }
  }

  private decodeVersioned(bytes: Uint8Array): VersionedEntry<V> {
    const input = new OpaqueReader(bytes, 0, bytes.length)
    const version = input.varint()
    return { version, value: this.serializer.readObject<V>(input.restView()) }
  }

  private bytesOf(value: V | undefined): string {
    return this.serializer.encodeAsText(value)
  }

  private readonly decodeValue = (bytes: Uint8Array | undefined): V | undefined => decodedOptional<V>(this.serializer, bytes)

  /** @throws any error if the bytes cannot be decoded as a key. */
  protected abstract decodeKey(bytes: Uint8Array): K

  protected readonly query: SendQuery = (query, decode, options) => this.submitDecoded(query, decode, options)

  /** Watches the selected keys. The caller has validated `options`. */
  protected changesOf(selection: Selection, options: WatchOptions<K>): AsyncGenerator<MapChange<K, V> | MapGap, void, undefined> {
    const callerSignal = options.signal ?? this.callDefaults.signal
    return makeInterruptible(this['~context'], callerSignal, (signal) => this.readChanges(selection, { ...options, signal }))
  }

  private async *readChanges(
    { topic, prefix, key = '', includes, state }: Selection,
    options: WatchOptions<K> & { readonly signal: AbortSignal },
  ): AsyncGenerator<MapChange<K, V> | MapGap, void, undefined> {
    const { signal } = options
    const reading: ReadOptions = { ...upToDate, timeout: Infinity, signal }

    try {
      if (this.isCreationPending) await this.waitUntilCreated({ signal })
    } catch (error) {
      if (this.isClosing && CopycatError.is(error, 'COPYCAT_CLOSED')) return
      throw error
    }

    const listen: WatchPorts['listen'] = (onChange, onGap, onDelete) => {
      const handleChange = (change: PublishedChange): void => {
        if (includes(change)) onChange(change)
      }
      return retryInNewSession(() => this.subscribe(changed, { topic, prefix }, handleChange, { onGap, onDelete, signal }))
    }

    const changes: WatchPorts['changes'] = (from, onReceived) =>
      retryInNewSession(() => {
        const answer = this.submit(new ReadChanges({ topic: key, from }), reading)
        return answer.then((all) => onReceived({ ...all, changes: all.changes.filter(includes) }))
      })

    const ports: WatchPorts = {
      created: this.created,
      listen,
      changes,
      state: () => state((...query) => retryInNewSession(() => this.query(...query)), reading),
      idOf: (change) => (key === '' ? opaqueText(change[2]) : key),
      deletionError: () => new ResourceDeletedError(this.path),
      onLeaseEnd: (callback) => this.onLeaseEnd(callback),
      isClosing: () => this.isClosing,
      onClosing: (callback) => this.onClosing(callback),
      confirm: () => retryInNewSession(() => this.submitWithRetry(new Size())),
    }
    const watch = new MapWatch(ports, options)

    const decoder = ValueDecoder.strict(this, options)
    for await (const numbered of watch.read()) {
      const change = numbered === undefined ? ({ type: 'gap' } as const) : this.decodeChange(decoder, ...numbered)
      if (change !== undecodable) yield change
    }
  }

  protected copyOf(selection: Selection, options: LocalOptions | undefined): Promise<CopySync<K, V>> {
    const decoder = ValueDecoder.strict(this, options)
    const source = collectionSource(selection, this.query, (key, value) => this.decodeEntry(decoder, key, value))
    return CopySync.open(this, source, options)
  }

  /** Decodes pages with the content `entries`. */
  protected async *entriesOf(
    pages: AsyncIterable<Uint8Array[]>,
    options: DecodeErrorOptions | undefined,
  ): AsyncGenerator<[K, V], void, undefined> {
    const decoder = ValueDecoder.strict(this, options)
    for await (const fields of pages)
      for (let index = 0; index < fields.length; index += 2) {
        const entry = this.decodeEntry(decoder, fields[index]!, fields[index + 1]!)
        if (entry !== undecodable) yield entry
      }
  }

  /** Decodes pages with the content `keys`. */
  protected keysOf(
    pages: AsyncIterable<Uint8Array[]>,
    options: DecodeErrorOptions | undefined,
  ): AsyncGenerator<K, void, undefined> {
    const decoder = ValueDecoder.strict(this, options)
    return decodeFields(pages, (key) => this.tryDecodeKey(decoder, key))
  }

  private listen(
    { topic, includes }: Selection,
    listener: (change: MapChange<K, V>) => void,
    options?: ListenerOptions,
  ): Promise<Listener> {
    checkListening('onChange', listener, options)

    const counter = new ChangeCounter()
    const decoder = new ValueDecoder(this, options)
    const tell = (published: PublishedChange): void => {
      if (!includes(published)) return undefined

      const ordinal = counter.count(published[1])
      const change = this.decodeChange(decoder, published, ordinal)
      return change === undecodable ? undefined : listener(change)
    }

    return this.subscribe(changed, topic, tell, options)
  }

  private tryDecodeKey(decoder: ValueDecoder, bytes: Uint8Array): Decoded<K> {
    return decoder.decode(bytes, undefined, () => this.decodeKey(bytes))
  }

  private decodeEntry(decoder: ValueDecoder, keyBytes: Uint8Array, bytes: Uint8Array): Decoded<[K, V]> {
    const key = this.tryDecodeKey(decoder, keyBytes)
    if (key === undecodable) return undecodable

    const value = decoder.decode<V>(bytes, key)
    return value === undecodable ? undecodable : [key, value]
  }

  private decodeChange(decoder: ValueDecoder, change: PublishedChange, ordinal: number): Decoded<MapChange<K, V>> {
    const [type, version, keyBytes, bytes, previous] = change
    const key = this.tryDecodeKey(decoder, keyBytes)
    if (key === undecodable) return undecodable

    const value = bytes && decoder.decode<V>(bytes, key)
    return value === undecodable ? undecodable : { type, version, ordinal, key, value, ...decoder.previous<V>(previous) }
  }
}

/** Without this check, a string would be taken for a pair of its first two characters. */
function checkPair(entry: unknown): void {
  if (!Array.isArray(entry) || entry.length !== 2)
    throw new ConfigurationError('setAll(entries)', entry, 'must contain only [key, value] pairs')
}

/** Whether `onChange` was called without a key. A function cannot be a key, because the serializer rejects functions. */
export function isForAll<Callback, Rest>(
  parameters:
    | readonly [callback: Callback, options?: Rest | undefined]
    | readonly [key: unknown, callback: Callback, options?: Rest | undefined],
): parameters is readonly [callback: Callback, options?: Rest | undefined] {
  return typeof parameters[0] === 'function'
}
