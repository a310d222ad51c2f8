import { callRules, checkArgumentCount } from '@copycat/kit'
import type { StateMachine } from '@copycat/state-machine'
import { checkOptions, type InstanceTest, shareClass } from '@copycat/utils'
import { PermitStateMachine } from './permits/permit-state-machine.ts'
import type { LockHandle } from './permits/lock-handle.ts'
import { type AcquireOptions, PermitResource, tryRules } from './permits/permit-resource.ts'

/** The number of permits of a read-write lock: more than there will ever be readers. */
// Decides replicated state.
const maxReaders = 2 ** 32

/**
 * A lock for either many readers or one writer. It is granted strictly in request order. A reader waits for a writer that came
 * before it, so that writers do not starve. The lock is not reentrant, and a reader cannot upgrade to a write lock.
 *
 * @example
 * ```ts
 * const catalog = await copycat.create('/catalog', DistributedReadWriteLock)
 * const handle = await catalog.readLock() // other readers may hold it too
 * await handle.release()
 * ```
 */
export class DistributedReadWriteLock extends PermitResource {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'DistributedReadWriteLock')

  static readonly type = 'read-write-lock'

  /** Creates the state machine that members run for this type. Applications don't call it. */
  static stateMachine(): StateMachine {
    return new PermitStateMachine(maxReaders, 'fixed')
  }

  /** Acquires a read lock, which other readers may hold at the same time. */
  async readLock(options?: AcquireOptions): Promise<LockHandle> {
    checkArgumentCount('readLock(options?)', arguments.length, 0, 1)
    checkOptions(options, callRules, 'readLock(options)')
    return (await this.obtain(1, 'forever', { ...options, operation: 'readLock' }))!
  }

  /** Acquires the write lock, which excludes all readers and other writers. */
  async writeLock(options?: AcquireOptions): Promise<LockHandle> {
    checkArgumentCount('writeLock(options?)', arguments.length, 0, 1)
    checkOptions(options, callRules, 'writeLock(options)')
    return (await this.obtain(maxReaders, 'forever', { ...options, operation: 'writeLock' }))!
  }

  /** Same as {@link readLock}, but resolves with `undefined` after `timeout` milliseconds, which defaults to 0. */
  async tryReadLock(options?: AcquireOptions): Promise<LockHandle | undefined> {
    checkArgumentCount('tryReadLock(options?)', arguments.length, 0, 1)
    checkOptions(options, tryRules, 'tryReadLock(options)')
    return this.obtain(1, options?.timeout ?? 0, { signal: options?.signal, operation: 'tryReadLock' })
  }

  /** Same as {@link writeLock}, but resolves with `undefined` after `timeout` milliseconds, which defaults to 0. */
  async tryWriteLock(options?: AcquireOptions): Promise<LockHandle | undefined> {
    checkArgumentCount('tryWriteLock(options?)', arguments.length, 0, 1)
    checkOptions(options, tryRules, 'tryWriteLock(options)')
    return this.obtain(maxReaders, options?.timeout ?? 0, { signal: options?.signal, operation: 'tryWriteLock' })
  }
}
