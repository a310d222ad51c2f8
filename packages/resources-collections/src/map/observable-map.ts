import {
  type ListenerOptions,
  type LocalOptions,
  type ReadOptions,
  ResourceDeletedError,
  type DecodeErrorOptions,
} from '@copycat/core'
import {
  changed,
  checkListening,
  CopySync,
  type Decoded,
  type PublishedChange,
  undecodable,
  ValueDecoder,
} from '@copycat/core/kit'
import { CopycatError, type Listener } from '@copycat/utils'
import { collectionSource } from './local-collections.ts'
import { ReadChanges, Size } from './map-operations.ts'
import { decodeFields, type SendQuery } from './map-pages.ts'
import { MapResource, upToDate } from './map-resource.ts'
import { allKeys, oneKey, type Selection } from './map-selection.ts'
import { ChangeCounter, retryInNewSession, type MapChange, type MapGap, MapWatch, type WatchOptions } from './map-watch.ts'

/** The methods of maps and sorted maps that return many values: listeners, watches, iterations and local copies. */
export abstract class ObservableMap<K, V> extends MapResource<K, V> {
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

function isForAll<Callback, Rest>(
  parameters:
    | readonly [callback: Callback, options?: Rest | undefined]
    | readonly [key: unknown, callback: Callback, options?: Rest | undefined],
): parameters is readonly [callback: Callback, options?: Rest | undefined] {
  return typeof parameters[0] === 'function'
}
