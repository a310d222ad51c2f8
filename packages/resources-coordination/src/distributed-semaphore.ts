import type { CallOptions } from '@copycat/core'
import { callRules, checkArgumentCount } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkInteger, checkOptions, type InstanceTest, shareClass } from '@copycat/utils'
import { type StrongReadOptions, strongReadRules } from './coordination-resource.ts'
import { AddPermits, Permits, maxPermits, noKey, SetPermits } from './permits/permit-operations.ts'
import { PermitStateMachine } from './permits/permit-state-machine.ts'
import type { LockHandle } from './permits/lock-handle.ts'
import { type AcquireOptions, PermitResource, tryRules } from './permits/permit-resource.ts'

/**
 * A number of permits that clients hold and release. Permits are granted strictly in request order, so a small request waits
 * until an earlier large one is granted. At first there are no permits: call {@link initialize}. When a session ends, its permits
 * are released.
 *
 * @example
 * ```ts
 * const uploads = await copycat.create('/uploads', DistributedSemaphore)
 * await uploads.initialize(3)
 * const permit = await uploads.acquire() // waits while all three permits are taken
 * await permit.release()
 * ```
 */
export class DistributedSemaphore extends PermitResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedSemaphore')

  static readonly type = 'semaphore'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new PermitStateMachine(0)
  }

  /**
   * Sets the total number of permits if no client has set it before. Returns the total. Every client may call it at startup.
   * If the stored total differs, it is kept, and a warning is logged. {@link setPermits} changes it.
   */
  async initialize(permits: number, options?: CallOptions): Promise<number> {
    checkOptions(options, callRules, 'initialize(options)')
    checkInteger('initialize(permits)', permits, 1, maxPermits)

    const stored = await this.submit(new SetPermits({ permits, ifUnset: true }), options)
    this.warnIfDifferent('permits', { stored, given: permits }, 'setPermits')
    return stored
  }

  /**
   * Sets the total number of permits, for all clients. Current holders keep their permits: after a reduction, no request is
   * granted until enough are released. A request for more than the total waits until the total grows, and blocks later requests.
   */
  async setPermits(permits: number, options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'setPermits(options)')
    checkInteger('setPermits(permits)', permits, 0, maxPermits)
    await this.submit(new SetPermits({ permits, ifUnset: false }), options)
  }

  /** Acquires this many permits, and resolves with their handle. */
  async acquire(permits: number = 1, options?: AcquireOptions): Promise<LockHandle> {
    checkArgumentCount('acquire(permits?, options?)', arguments.length, 0, 2)
    checkOptions(options, callRules, 'acquire(options)')
    checkInteger('acquire(permits)', permits, 1, maxPermits)

    return (await this.obtain(permits, 'forever', { ...options, operation: 'acquire' }))!
  }

  /**
   * Same as {@link acquire}, but resolves with `undefined` after `timeout` milliseconds, which defaults to 0.
   */
  async tryAcquire(permits: number = 1, options?: AcquireOptions): Promise<LockHandle | undefined> {
    checkArgumentCount('tryAcquire(permits?, options?)', arguments.length, 0, 2)
    checkOptions(options, tryRules, 'tryAcquire(options)')
    checkInteger('tryAcquire(permits)', permits, 1, maxPermits)

    return this.obtain(permits, options?.timeout ?? 0, { signal: options?.signal, operation: 'tryAcquire' })
  }

  /** Returns the number of permits that no client holds. */
  async availablePermits(options?: StrongReadOptions): Promise<number> {
    checkOptions(options, strongReadRules, 'availablePermits(options)')
    const [, available] = await this.submit(new Permits(noKey), options)
    return available
  }

  /** Adds permits, or removes some if `count` is negative. Returns the new total. Current holders keep their permits. */
  async addPermits(count: number, options?: CallOptions): Promise<number> {
    checkOptions(options, callRules, 'addPermits(options)')
    checkInteger('addPermits(count)', count, -maxPermits, maxPermits)
    return this.submit(new AddPermits(count), options)
  }
}
