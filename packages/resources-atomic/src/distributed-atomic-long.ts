import { type CallOptions, type ReadOptions, Resource, type TransactionParts } from '@copycat/core'
import { callRules, readRules } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, ConfigurationError, type InstanceTest, shareClass } from '@copycat/utils'
import { Add, CompareAndSetLong, GetLong, SetLong } from './long-operations.ts'
import { LongStateMachine } from './long-state-machine.ts'

/** An atomic long in a transaction. @inline */
export interface AtomicLongView {
  get(): Promise<bigint>
  set(value: bigint | number): void
  /**
   * Adds `delta`, which may be negative. This reads nothing, so it never conflicts with other transactions. If the sum does not
   * fit into 64 bits, the transaction rejects and changes nothing.
   */
  add(delta: bigint | number): void
}

/**
 * A replicated 64-bit integer. It starts at 0. Results are of type `bigint`, because a `number` is not exact above 2^53.
 * Arguments can be a `bigint`, or a `number` that is a safe integer. If a result does not fit in 64 bits (-2^63 to 2^63 - 1),
 * the call rejects with `ApplicationError` and changes nothing.
 */
export class DistributedAtomicLong extends Resource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedAtomicLong')

  static readonly type = 'atomic-long'
  static readonly version = 1

  static stateMachine(): StateMachine {
    return new LongStateMachine()
  }

  async get(options?: ReadOptions): Promise<bigint> {
    checkOptions(options, readRules)
    return this.submit(new GetLong(), options)
  }

  async set(value: bigint | number, options?: CallOptions): Promise<void> {
    await this.getAndSet(value, options)
  }

  /** Sets the value and returns the previous one. */
  async getAndSet(value: bigint | number, options?: CallOptions): Promise<bigint> {
    checkOptions(options, callRules)
    return this.submit(new SetLong(long('value', value)), options)
  }

  /** Sets the value if the current one is `expected`. Returns whether it did. */
  async compareAndSet(expected: bigint | number, value: bigint | number, options?: CallOptions): Promise<boolean> {
    checkOptions(options, callRules)
    return this.submit(new CompareAndSetLong({ expected: long('expected', expected), value: long('value', value) }), options)
  }

  /** Adds `delta`, which may be negative, and returns the sum. */
  async addAndGet(delta: bigint | number, options?: CallOptions): Promise<bigint> {
    checkOptions(options, callRules)
    return this.submit(new Add({ delta: long('delta', delta), returnsPrevious: false }), options)
  }

  /** Adds `delta`, which may be negative, and returns the previous value. */
  async getAndAdd(delta: bigint | number, options?: CallOptions): Promise<bigint> {
    checkOptions(options, callRules)
    return this.submit(new Add({ delta: long('delta', delta), returnsPrevious: true }), options)
  }

  incrementAndGet(options?: CallOptions): Promise<bigint> {
    return this.addAndGet(1n, options)
  }

  decrementAndGet(options?: CallOptions): Promise<bigint> {
    return this.addAndGet(-1n, options)
  }

  getAndIncrement(options?: CallOptions): Promise<bigint> {
    return this.getAndAdd(1n, options)
  }

  getAndDecrement(options?: CallOptions): Promise<bigint> {
    return this.getAndAdd(-1n, options)
  }

  /** Creates the view that `t.on(resource)` returns inside a transaction. */
  '~inTransaction'(parts: TransactionParts): AtomicLongView {
    const key = 'value'
    const set = (value: bigint | number): void => parts.write(new SetLong(long('value', value)), key)
    const added = (): bigint => {
      const own = parts.written.get(key)
      return own instanceof Add ? own.input.delta : 0n
    }
    return {
      get: async () => {
        const own = parts.written.get(key)
        return own instanceof SetLong ? own.input : added() + (await parts.read(new GetLong()))
      },
      set,
      add: (delta) => {
        const own = parts.written.get(key)
        if (own instanceof SetLong) set(own.input + long('delta', delta))
        else parts.write(new Add({ delta: long('delta', added() + long('delta', delta)), returnsPrevious: false }), key)
      },
    }
  }
}

/** @throws {ConfigurationError} with the name `option`, unless `value` is an exact 64-bit integer. */
function long(option: string, value: bigint | number): bigint {
  if (typeof value === 'number' && !Number.isSafeInteger(value))
    throw new ConfigurationError(option, value, 'must be a bigint or a safe integer')
  const digits = BigInt(value)
  if (BigInt.asIntN(64, digits) !== digits) throw new ConfigurationError(option, value, 'must fit in 64 bits')
  return digits
}
