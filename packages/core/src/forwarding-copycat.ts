import type { ClientDrainOptions } from '@copycat/client'
import { type InstanceTest, shareClass } from '@copycat/utils'
import { tuned } from '@copycat/utils/flow'
import type { Copycat } from './copycat.ts'
import type { CallOptions, DeleteOptions, ReadOptions } from './operation-client.ts'
import type { ResourceType } from './resource-type.ts'
import type { Resource } from './resource.ts'
import type { TransactionBody } from './transaction/transaction.ts'

/** The methods of {@link Copycat} that find, create, delete and change resources. */
export type ResourceCalls = Pick<Copycat, 'exists' | 'typeOf' | 'get' | 'create' | 'delete' | 'keys' | 'transaction'>

/** The base of every {@link Copycat} that has its own life cycle and forwards resource calls to another object. */
export abstract class ForwardingCopycat implements ResourceCalls {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ForwardingCopycat')

  async exists(path: string, options?: ReadOptions): Promise<boolean> {
    return this.forward(options, (target) => target.exists(path, options))
  }

  async typeOf(path: string, options?: ReadOptions): Promise<string | undefined> {
    return this.forward(options, (target) => target.typeOf(path, options))
  }

  async get<R extends Resource>(path: string, type: ResourceType<R>, options?: ReadOptions): Promise<R | undefined> {
    return this.forward(options, (target) => target.get(path, type, options))
  }

  async create<R extends Resource>(path: string, type: ResourceType<R>, options?: CallOptions): Promise<R> {
    return this.forward(options, (target) => target.create(path, type, options))
  }

  async delete(path: string, options?: DeleteOptions): Promise<boolean> {
    return this.forward(options, (target) => target.delete(path, options))
  }

  async keys(prefix?: string, options?: ReadOptions): Promise<string[]> {
    return this.forward(options, (target) => target.keys(prefix, options))
  }

  async transaction<T>(body: TransactionBody<T>, options?: CallOptions): Promise<T> {
    return this.forward(options, (target) => target.transaction(body, options))
  }

  /** Ends the session and releases what this object owns. */
  abstract close(): Promise<void>

  /** Lets running work finish, and then closes. */
  abstract drain(options?: ClientDrainOptions): Promise<void>

  /** Calls {@link drain} at the end of an `await using` block, but does not wait for handles that were not released. */
  [Symbol.asyncDispose](): Promise<void> {
    // The block has ended, so nobody is left to release a handle that it has kept.
    return this.drain(tuned({ waitsForHolds: false }))
  }

  /**
   * Runs `call` on the object that handles it. If that is available, it must do so synchronously, so that calls keep their order.
   * It may throw, which rejects the call.
   */
  protected abstract forward<T>(options: CallOptions | undefined, call: (target: ResourceCalls) => Promise<T>): Promise<T>
}
