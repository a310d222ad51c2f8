import {
  type CallOptions,
  type ListenerOptions,
  type ReadOptions,
  Resource,
  type TransactionParts,
  type WriteOptions,
} from '@copycat/core'
import {
  callRules,
  canonicalForm,
  changed,
  checkArgumentCount,
  checkClearOptions,
  checkListening,
  CopySync,
  type LocalOptions,
  readRules,
  retentionOf,
  undecodable,
  ValueDecoder,
  writeRules,
} from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, type InstanceTest, type Listener, shareClass } from '@copycat/utils'
import { collectionSource, LocalSet } from './map/local-collections.ts'
import { Clear, Has, SetIfAbsent, Delete, Size } from './map/map-operations.ts'
import { decodeFields, type IterationOptions, iterationRules, readPages, type SendQuery } from './map/map-pages.ts'
import { allKeys } from './map/map-selection.ts'
import { MapStateMachine } from './map/map-state-machine.ts'
import { setView, type SetView, viewRules } from './map/transaction-views.ts'
import { guardSize } from './size-guard.ts'

/**
 * A replicated set. Its values can be anything that the serializer supports. They are compared by their contents, so
 * `{ a: 1, b: 2 }` equals `{ b: 2, a: 1 }`, but `1` differs from `1n`.
 *
 * @example
 * ```ts
 * const blocked = await copycat.create('/blocked', DistributedSet<string>)
 * await blocked.add('spam@example.org')
 * console.log(await blocked.has('spam@example.org')) // true
 * ```
 */
export class DistributedSet<T> extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedSet')

  static readonly type = 'set'

  /** A set is a map whose keys are its values. */
  static stateMachine(): StateMachine {
    return new MapStateMachine()
  }

  protected override readonly supportsRetention: boolean = true

  /**
   * Adds a value. Returns false if the set already has this value. It then stays at least as long as this call asks, except
   * that a `ttl` doesn't extend an earlier one.
   */
  async add(value: T, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('add(value)', arguments.length, 1)
    checkOptions(options, writeRules, 'add(options)')

    const retention = retentionOf(this.callDefaults, options)
    return this.submit(new SetIfAbsent({ key: this.bytesOf(value), value: '', retention }), options)
  }

  /** Removes a value. Returns whether the set had it. */
  async delete(value: T, options?: CallOptions): Promise<boolean> {
    checkArgumentCount('delete(value)', arguments.length, 1)
    checkOptions(options, callRules, 'delete(options)')

    return this.submit(new Delete(this.bytesOf(value)), options)
  }

  /** Whether the set contains the value. */
  async has(value: T, options?: ReadOptions): Promise<boolean> {
    checkArgumentCount('has(value)', arguments.length, 1)
    checkOptions(options, readRules, 'has(options)')

    return this.submit(new Has(this.bytesOf(value)), options)
  }

  /** The number of values. Unlike `Set.size`, it is a method, because it asks the cluster. */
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

  /** Removes all values. */
  async clear(options?: CallOptions): Promise<void> {
    checkClearOptions(options)
    return this.submit(new Clear(), options)
  }

  /**
   * Iterates over the values, in the order in which they were added. Each page is one query. A value that exists during the whole
   * iteration appears exactly once, and no value appears twice. Changes during the iteration may or may not be visible.
   */
  values(options?: IterationOptions): AsyncGenerator<T, void, undefined> {
    checkOptions(options, iterationRules, 'values(options)')
    const decoder = ValueDecoder.strict(this, options)
    return decodeFields(readPages(this.query, 'keys', options), (value) => decoder.decode<T>(value))
  }

  /** Iterates as {@link values} does. */
  [Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    return this.values()
  }

  /** Calls `listener` with every value that is added later. Resolves when the cluster has registered the listener. */
  async onAdd(listener: (value: T) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onAdd', listener, options)

    const decoder = new ValueDecoder(this, options)
    return this.subscribe(
      changed,
      '',
      ([type, , value]) => (type === 'set' ? decoder.notify(value, listener) : undefined),
      options,
    )
  }

  /**
   * Calls `listener` with every value that leaves the set later: it was removed, its time to live has run out, or the session
   * that owns it has ended. Resolves when the cluster has registered the listener.
   */
  async onRemove(listener: (value: T) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onRemove', listener, options)

    const decoder = new ValueDecoder(this, options)
    return this.subscribe(
      changed,
      '',
      ([type, , value]) => (type === 'delete' || type === 'expire' ? decoder.notify(value, listener) : undefined),
      options,
    )
  }

  /** Creates an in-process copy of the set for synchronous reads. The copy is kept up to date until it is closed. */
  async local(options?: LocalOptions): Promise<LocalSet<T>> {
    const decoder = ValueDecoder.strict(this, options)
    const source = collectionSource<T, T>(allKeys, this.query, (bytes) => {
      const value = decoder.decode<T>(bytes)
      return value === undecodable ? undecodable : [value, value]
    })

    return new LocalSet(await CopySync.open(this, source, options), (value) => this.bytesOf(value), this['~context'].client)
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): SetView<T> {
    return setView(parts, (value) => this.bytesOf(value), viewRules(this, canonicalForm))
  }

  private readonly query: SendQuery = (query, decode, options) => this.submitDecoded(query, decode, options)

  private bytesOf(value: T): Uint8Array {
    return this.serializer.encode(value)
  }
}
