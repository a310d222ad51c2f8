import { checkCallback, checkOptions, type InstanceTest, type Listener, shareClass } from '@copycat/utils'
import type { CallOptions } from '@copycat/core'
import { callRules } from '@copycat/core/internal'
import type { CopiedEntries, LocalChange } from './copied-entries.ts'
import type { CopySync } from './copy-sync.ts'

/**
 * A copy of a resource in this process, kept up to date as the resource changes. Reads are synchronous and send no request. They
 * show a state that the resource has had, and never a part of a transaction. A write of the same client resolves when the copy
 * has it, unless the call's timeout or the session lease ends first.
 *
 * The copies of one client change together, before any of its listeners is called. While one of them reads its state again after
 * lost events, the others wait for it.
 *
 * While the cluster cannot be reached, and after the copy is closed, reads continue and {@link age} grows. Above the `maxAge`
 * option they throw `StaleCopyError`. Each read decodes a fresh object, so changing it does not change the copy.
 * Reading an entry that this process cannot decode throws `SerializationError`, unless `onDecodeError` has taken it out.
 *
 * A copy of a resource that is not created yet has no state. Its reads throw `UnknownResourceError` until the resource is
 * created, and then `StaleCopyError` until the copy has read it.
 */
export abstract class LocalCopy<K, V> implements AsyncDisposable, Disposable {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'LocalCopy')

  private readonly sync: CopySync<K, V>

  /** Called by `local()` of a resource. */
  constructor(sync: CopySync<K, V>) {
    this.sync = sync
  }

  /**
   * Upper bound on the copy's staleness: it has everything that was committed more than this many milliseconds ago. Changes
   * arrive at once, but the copy confirms that none are missing only once a second, or four times within `maxAge`.
   */
  get age(): number {
    return this.sync.age
  }

  /**
   * Resolves when the copy has everything that was committed before the call.
   * @throws (rejects) {ClosedError} when the copy is closed; {ResourceDeletedError}; {TimeoutError}.
   */
  async refresh(options?: CallOptions): Promise<void> {
    checkOptions(options, callRules, 'refresh(options)')
    return this.sync.refresh(options)
  }

  /**
   * Calls `listener` with each later change, once it is visible in the copy. Where events were lost, the listener gets the
   * differences between the old state and the new one.
   */
  onChange(listener: (change: LocalChange<K, V>) => void): Listener {
    checkCallback('listener', listener)
    return this.sync.listeners.add(listener)
  }

  /** Stops updating the copy. Closing twice does nothing. */
  async close(): Promise<void> {
    this.sync.close()
  }

  /** Closes it at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.sync.close()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** @throws {StaleCopyError} when the copy is older than `maxAge`. */
  protected get content(): CopiedEntries<K, V> {
    return this.sync.entries
  }
}
