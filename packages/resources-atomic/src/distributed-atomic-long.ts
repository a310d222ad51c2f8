import { type CallOptions, type ReadOptions, Resource, type TransactionParts } from '@copycat/core'
import { callRules, readRules } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, ConfigurationError, type InstanceTest, shareClass } from '@copycat/utils'
import { CompareAndSetLong, GetLong, Increment, SetLong } from './long-operations.ts'
import { LongStateMachine } from './long-state-machine.ts'

/**
 * An atomic long in a transaction.
 * @inline
 */
export interface AtomicLongView {
  get(): Promise<bigint>
  set(value: bigint | number): void
  /**
   * Adds `by`, which may be negative and defaults to 1. This reads nothing, so it never conflicts with other transactions. If
   * the sum does not fit into 64 bits, the transaction rejects and changes nothing.
   */
  increment(by?: bigint | number): void
}

/**
 * A replicated 64-bit integer. It starts at 0. Results are of type `bigint`, because a `number` is not exact above 2^53.
 * Arguments can be a `bigint`, or a `number` that is a safe integer. If a result does not fit in 64 bits (-2^63 to 2^63 - 1),
 * the call rejects with `ApplicationError` and changes nothing.
 *
 * @example
 * ```ts
 * const visits = await copycat.create('/visits', DistributedAtomicLong)
 * console.log(await visits.increment()) // 1n
 * ```
 */
export class DistributedAtomicLong extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedAtomicLong')

  static readonly type = 'atomic-long'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new LongStateMachine()
  }

  /** The current value, which is `0n` until it is first changed. */
  async get(options?: ReadOptions): Promise<bigint> {
    checkOptions(options, readRules, 'get(options)')
    return this.submit(new GetLong(), options)
  }

  /** Replaces the value with a signed 64-bit integer. */
  async set(value: bigint | number, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'set(options)')
    await this.submit(new SetLong(long('set(value)', value)), options)
  }

  /** Sets the value and returns the previous one. */
  async getAndSet(value: bigint | number, options?: CallOptions): Promise<bigint> {
    checkOptions(options, callRules, 'getAndSet(options)')
    return this.submit(new SetLong(long('getAndSet(value)', value)), options)
  }

  /** Sets the value if the current one is `expected`. Returns whether it did. */
  async compareAndSet(expected: bigint | number, value: bigint | number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules, 'compareAndSet(options)')
    return this.submit(
      new CompareAndSetLong({ expected: long('compareAndSet(expected)', expected), value: long('compareAndSet(value)', value) }),
      options,
    )
  }

  /** Adds `by`, which may be negative and defaults to 1, and returns the sum. */
  async increment(by: bigint | number = 1, options?: CallOptions): Promise<bigint> {
    checkOptions(options, callRules, 'increment(options)')
    return this.submit(new Increment(long('increment(by)', by)), options)
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): AtomicLongView {
    const key = 'value'
    const set = (value: bigint | number): void => parts.write(new SetLong(long('value', value)), key)
    const added = (): bigint => {
      const own = parts.written.get(key)
      return own instanceof Increment ? own.input : 0n
    }

    return {
      get: async () => {
        const own = parts.written.get(key)
        return own instanceof SetLong ? own.input : added() + (await parts.read(new GetLong()))
      },
      set,
      increment: (by = 1) => {
        const own = parts.written.get(key)
        if (own instanceof SetLong) set(own.input + long('increment(by)', by))
        else parts.write(new Increment(long('increment(by)', added() + long('increment(by)', by))), key)
      },
    }
  }
}

/** @throws {ConfigurationError} with the name `option`, unless `value` is an exact 64-bit integer. */
function long(option: string, value: bigint | number): bigint {
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value))
    throw new ConfigurationError(option, value, 'must be a bigint or a safe integer')

  const digits = BigInt(value)
  if (BigInt.asIntN(64, digits) !== digits) throw new ConfigurationError(option, value, 'must fit in 64 bits')
  return digits
}
