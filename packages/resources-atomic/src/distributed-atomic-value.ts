import {
  type ListenerOptions,
  type ReadOptions,
  Resource,
  type RetentionOptions,
  type TransactionParts,
  type WriteOptions,
} from '@copycat/core'
import {
  changed,
  type ChangeType,
  checkArgumentCount,
  checkedRetention,
  checkListening,
  CopySync,
  decodedOptional,
  type LocalOptions,
  opaqueBytes,
  OpaqueReader,
  type PublishedChange,
  readRules,
  retentionOf,
  undecodable,
  updateRetentionOf,
  ValueDecoder,
  writeRules,
} from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import {
  checkCallback,
  checkInteger,
  checkOptions,
  ConfigurationError,
  type InstanceTest,
  type Listener,
  type LogIndex,
  shareClass,
} from '@copycat/utils'
import { LocalValue, valueSource } from './local-value.ts'
import { CompareAndSet, Get, GetAndSet, GetVersioned, Set, SetIfVersion, type Write } from './value-operations.ts'
import { ValueStateMachine } from './value-state-machine.ts'

/** A change of a {@link DistributedAtomicValue}. */
export interface ValueChange<T> {
  /** `expire`: the value's time to live has run out, or the session that owned it has ended. */
  readonly type: Exclude<ChangeType, 'delete'>
  /** The new value; undefined after `expire`. */
  readonly value: T | undefined
  /** The previous value; undefined if there was none. */
  readonly previous: T | undefined
  /**
   * Whether there was a previous value that is missing here, because the event would have been too large: more than 4 MiB with
   * all values. A previous value that this process cannot decode is missing too.
   */
  readonly isPreviousMissing: boolean
  /** Index of the log entry that changed the value. It is higher for each later change. */
  readonly version: LogIndex
}

/** A value with the index of the log entry that wrote it. No other write has the same index. */
export interface VersionedValue<T> {
  readonly value: T
  readonly version: LogIndex
}

/**
 * An atomic value in a transaction.
 * @inline
 */
export interface AtomicValueView<T> {
  /** Returns the value, or `undefined` if there is none. */
  get(): Promise<T | undefined>
  set(value: T, options?: RetentionOptions): void
}

/**
 * A replicated variable. Its value can be anything that the serializer supports. Values are compared by their contents,
 * whatever the order of their properties. At first there is no value, and reads return `undefined`.
 *
 * @example
 * ```ts
 * const release = await copycat.create('/release', DistributedAtomicValue<string>)
 * await release.set('1.4')
 * console.log(await release.compareAndSet('1.4', '1.5')) // true
 * ```
 */
export class DistributedAtomicValue<T> extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedAtomicValue')

  static readonly type = 'atomic-value'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new ValueStateMachine()
  }

  protected override readonly supportsRetention: boolean = true

  /** Returns the value, or `undefined` if there is none. */
  async get(options?: ReadOptions): Promise<T | undefined> {
    checkOptions(options, readRules, 'get(options)')
    return this.submitDecoded(new Get(), this.decodeValue, options)
  }

  /** Returns the value with its version, for {@link setIfVersion}, or `undefined` if there is none. */
  async getVersioned(options?: ReadOptions): Promise<VersionedValue<T> | undefined> {
    checkOptions(options, readRules, 'getVersioned(options)')
    return this.submitDecoded(new GetVersioned(), (bytes) => bytes && this.decodeVersioned(bytes), options)
  }

  /** Sets the value. */
  async set(value: T, options?: WriteOptions): Promise<void> {
    checkArgumentCount('set(value)', arguments.length, 1)
    checkOptions(options, writeRules, 'set(options)')

    return this.submit(new Set(this.encodeWrite(value, options)), options)
  }

  /** Sets the value and returns the previous one. */
  async getAndSet(value: T, options?: WriteOptions): Promise<T | undefined> {
    checkArgumentCount('getAndSet(value)', arguments.length, 1)
    checkOptions(options, writeRules, 'getAndSet(options)')

    return this.submitDecoded(new GetAndSet(this.encodeWrite(value, options)), this.decodeValue, options)
  }

  /**
   * Sets the value if the current one equals `expected`. If `expected` is `undefined`, it also matches when there is no value.
   * Returns whether it set the value. It does not notice a value that was changed and then changed back; {@link setIfVersion}
   * does.
   */
  async compareAndSet(expected: T | undefined, value: T, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('compareAndSet(expected, value)', arguments.length, 2)
    checkOptions(options, writeRules, 'compareAndSet(options)')

    const write = this.encodeWrite(value, options)
    const command = new CompareAndSet({ ...write, expected: this.bytesOf(expected), acceptsNone: expected === undefined })
    return this.submit(command, options)
  }

  /**
   * Sets the value if it was not written since {@link getVersioned} returned this version. Returns whether it did.
   * @param version 0: sets the value only if there is none.
   */
  async setIfVersion(version: LogIndex, value: T, options?: WriteOptions): Promise<boolean> {
    checkArgumentCount('setIfVersion(version, value)', arguments.length, 2)
    checkInteger('setIfVersion(version)', version, 0)
    checkOptions(options, writeRules, 'setIfVersion(options)')

    return this.submit(new SetIfVersion({ ...this.encodeWrite(value, options), version }), options)
  }

  /**
   * Replaces the value with the result of `change`, and returns it. If another client writes the value in the meantime, the
   * update starts again with the new value. This way, no write is lost. After a conflict, this client's updates take turns.
   *
   * The value keeps its time to live, its persistence and its owner, except where the options or `withOptions` set them.
   * @param change called once for each attempt. If it throws, the update rejects with this error.
   * @param options `timeout` covers all attempts together, and defaults to the client's `callTimeout`.
   * @throws (rejects) {ConfigurationError} without changing anything, if `change` returns `undefined`.
   */
  async update(
    change: (value: T | undefined) => NonNullable<T> | (T & null) | Promise<NonNullable<T> | (T & null)>,
    options?: WriteOptions,
  ): Promise<T> {
    checkCallback('update(change)', change)
    checkOptions(options, writeRules, 'update(options)')

    const retention = updateRetentionOf(this.callDefaults, options)
    return this.retryOnConflict('', { ...options, operation: 'update' }, async (limits, meanwhile) => {
      const present = await this.getVersioned({ ...limits, consistency: 'LINEARIZABLE' })

      const value = await meanwhile<T>(change(present?.value))
      if (value === undefined) {
        const advice = 'return the new value, or use setIfVersion() to store undefined'
        const message = `the callback of update() on ${this.path} returned undefined: ${advice}`
        throw new ConfigurationError('change', value, 'must return a value', message)
      }

      const write = new SetIfVersion({ version: present?.version ?? 0, value: this.bytesOf(value), retention })
      const isStored = await this.submit(write, limits)
      return isStored ? { value } : undefined
    })
  }

  /** Calls `listener` with every later change, in order. Resolves when the cluster has registered the listener. */
  async onChange(listener: (change: ValueChange<T>) => void, options?: ListenerOptions): Promise<Listener> {
    checkListening('onChange', listener, options)

    const decoder = new ValueDecoder(this, options)
    const tell = ([type, version, , bytes, previous]: PublishedChange): void => {
      const value = bytes && decoder.decode<T>(bytes)
      if (type === 'delete' || value === undecodable) return undefined
      return listener({ type, value, ...decoder.previous<T>(previous), version })
    }

    return this.subscribe(changed, '', tell, options)
  }

  /** Creates an in-process copy of the value for synchronous reads. The copy is kept up to date until it is closed. */
  async local(options?: LocalOptions): Promise<LocalValue<T>> {
    const source = valueSource<T>(ValueDecoder.strict(this, options), (reading) => this.submit(new GetVersioned(), reading))
    return new LocalValue(await CopySync.open(this, source, options))
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): AtomicValueView<T> {
    const key = 'value'
    return {
      get: async () => {
        const own = parts.written.get(key)
        const stored = own instanceof Set ? own.input : await parts.readVersioned(new GetVersioned())
        return this.decodeValue(stored && opaqueBytes(stored.value))
      },
      set: (value, options) =>
        parts.write(new Set({ value: this.bytesOf(value), retention: checkedRetention(this.callDefaults, options) }), key),
    }
  }

  private encodeWrite(value: T, options: WriteOptions | undefined): Write {
    return { value: this.bytesOf(value), retention: retentionOf(this.callDefaults, options) }
  }

  private decodeVersioned(bytes: Uint8Array): VersionedValue<T> {
    const input = new OpaqueReader(bytes, 0, bytes.length)
    const version = input.varint()
    return { version, value: this.serializer.readObject<T>(input.restView()) }
  }

  private bytesOf(value: T | undefined): string {
    return this.serializer.encodeAsText(value)
  }

  private readonly decodeValue = (bytes: Uint8Array | undefined): T | undefined => decodedOptional<T>(this.serializer, bytes)
}
