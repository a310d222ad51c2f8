import type { ClientDrainOptions, RaftSession } from '@copycat/client'
import type { Health } from '@copycat/protocol'
import type { Listener } from '@copycat/utils'
import type { CallOptions, DeleteOptions, ReadOptions } from './operation-client.ts'
import type { ResourceType } from './resource-type.ts'
import type { Resource } from './resource.ts'
import type { TransactionBody } from './transaction/transaction.ts'

/**
 * Access to a cluster of replicas: finds, creates and deletes resources. A `CopycatClient` only talks to the cluster; a
 * `CopycatReplica` is also one of its members.
 *
 * Each resource has a path of 1 to 1024 characters that starts with `/`. Methods reject other paths with `ConfigurationError`. A
 * path holds one resource at a time.
 */
export interface Copycat extends AsyncDisposable {
  /** Whether there is a resource at `path`. */
  exists(path: string, options?: ReadOptions): Promise<boolean>
  /** The `type` of the resource at `path`, such as `map`, or undefined when there is none. */
  typeOf(path: string, options?: ReadOptions): Promise<string | undefined>
  /**
   * The resource at `path`, or undefined when there is none.
   * @throws {ResourceTypeError} when it is of a different type.
   */
  get<R extends Resource>(path: string, type: ResourceType<R>, options?: ReadOptions): Promise<R | undefined>
  /**
   * The resource at `path`. Creates it if there is none, so calling this again is safe.
   *
   * If some members don't have the type yet, as in a rolling update, the call resolves immediately, and the resource is created
   * as soon as they all do. Until then, calls on the resource reject with `UnknownResourceError`, and a warning is logged every
   * minute. Workers, listeners and local copies can be set up, and start automatically. Call the resource's `waitUntilCreated` to
   * wait for that.
   * @throws {ResourceTypeError} when the path holds a resource of another type.
   * @throws {UnknownResourceError} when this is a replica whose own `resources` lack the type.
   */
  create<R extends Resource>(path: string, type: ResourceType<R>, options?: CallOptions): Promise<R>
  /**
   * Deletes the resource at `path` and its state. Calls on existing instances then fail, and their listeners are notified.
   * Resolves with false when there was no resource.
   * @throws {ResourceHeldError} when a client holds the resource (a lock, leadership, permits) and `force` is not set.
   */
  delete(path: string, options?: DeleteOptions): Promise<boolean>
  /**
   * The paths that start with `prefix`, in ascending order of UTF-16 code units. More than 1000 paths take several queries. A
   * resource that is created or deleted in the meantime may or may not be included.
   */
  keys(prefix?: string, options?: ReadOptions): Promise<string[]>
  /**
   * Reads and changes several resources in one step: all writes take effect, or none. Resolves with what `body` returns.
   *
   * If anything that `body` read has changed in the meantime, it runs again, so it must not have side effects. If it throws,
   * nothing is written. A transaction that only reads sees a consistent snapshot of all its resources, and writes no log entry.
   * @param options `timeout` covers all runs together, and ends the call with the outcome `not-applied`. Writes that were already
   * sent get the same amount of time for a response; without one, the outcome is `unknown`.
   * @throws what `body` throws; {LockLostError} when a required lock, leadership or job was lost; {ResourceDeletedError};
   *   {TooLargeError} for more than 1,024 reads and writes, or when more than 8 MiB must be read again.
   */
  transaction<T>(body: TransactionBody<T>, options?: CallOptions): Promise<T>
  /**
   * Whether this client or replica is alive, ready and able to write, and which problems it has. Resolves within about a second,
   * no matter what is wrong.
   */
  health(): Promise<Health>
  /**
   * Calls `callback` when this client or replica fails permanently after it has opened, so that the application must open a
   * new one: its server has failed, or its session has ended without a recovery. Closing is not a failure.
   */
  onFailure(callback: (failure: Error) => void): Listener
  /**
   * Graceful shutdown. No new work starts: workers and map watches stop, and election listeners are signaled to stop. It waits
   * for these listeners, for running jobs, and for locks, permits and leaderships to be released, up to the timeout, and accepts
   * calls until then. Finally it lets the calls in flight settle, and releases what the session holds.
   */
  drain(options?: ClientDrainOptions): Promise<void>
  /**
   * Rejects new calls, and waits up to `drainTimeout` for the writes that were already made, but not for running jobs. Then it
   * ends the session and releases all resources of the process. Closing twice does nothing.
   */
  close(): Promise<void>
  /** Calls {@link drain} at the end of an `await using` block, but does not wait for handles that were not released. */
  [Symbol.asyncDispose](): Promise<void>
  /** True after opening and until closing begins. */
  readonly isOpen: boolean
  /** The current session with the cluster. */
  readonly session: RaftSession
}
