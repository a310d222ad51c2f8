import type { Command, Query } from '@copycat/protocol'
import type { ClusterView } from '@copycat/protocol/wire'
import { type InstanceTest, type Listener, shareClass } from '@copycat/utils'
import { ClientCore } from './client-core.ts'
import type { QueryOptions } from './operations/query-options.ts'
import { type ClientDrainOptions, type RaftClientOptions, resolveRaftClientOptions } from './options.ts'
import type { RaftSession, SessionState } from './raft-session.ts'
import type { SessionRecovery } from './recovery.ts'
import type { ClientStall } from './stall-watch.ts'

/**
 * A client of a Raft cluster. It has one session at a time. The cluster applies its commands once and in the order they were
 * submitted, whichever server the client talks to. Every call settles.
 *
 * @example
 * ```ts
 * class Increment extends Command<number> {
 *   static readonly operation = 'increment'
 * }
 *
 * const client = await RaftClient.open({ members: ['127.0.0.1:5001'], transport: new TcpTransport() })
 * const count = await client.submit(new Increment())
 * ```
 */
export class RaftClient {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'RaftClient')

  private readonly core: ClientCore

  private constructor(core: ClientCore) {
    this.core = core
  }

  /**
   * Connects to the cluster and registers a session.
   * @throws (rejects) {ConfigurationError}; {TimeoutError} after `openTimeout`, naming every address and why it failed;
   * {AbortedError} when the `signal` fires.
   */
  static async open(options: RaftClientOptions): Promise<RaftClient> {
    return new RaftClient(await ClientCore.open(resolveRaftClientOptions(options)))
  }

  /** The current session. After a recovery it is a different object. */
  get session(): RaftSession {
    return this.core.session
  }

  /** Whether the client accepts calls, and the application has not begun to drain or close it. */
  get isOpen(): boolean {
    return this.core.isOpen
  }

  /** The leader and the members, as a server last reported them. */
  get cluster(): ClusterView {
    return this.core.cluster
  }

  /** `host:port` of the connected server, if there is one. */
  get connectedTo(): string | undefined {
    return this.core.connectedTo
  }

  /**
   * Submits an operation. Resolves with its result once the operation is durable on a majority of the servers and applied.
   * Rejects with an error whose `outcome` says whether it may have taken effect.
   */
  submit<R>(operation: Command<R> | Query<R>, options?: QueryOptions): Promise<R> {
    return this.core.submit(operation, options)
  }

  /** Calls `callback` with each new state of the session, including after a recovery, as `onStateChange` of the session does. */
  onStateChange(callback: (state: SessionState) => void): Listener {
    return this.core.onStateChange(callback)
  }

  /**
   * Calls `callback` when a new session has replaced one that the cluster had ended. That only happens with the `recovery`
   * option. It is called before any waiting call is sent, so that it can restore what the old session held.
   */
  onRecover(callback: (recovery: SessionRecovery) => void): Listener {
    return this.core.onRecover(callback)
  }

  /**
   * Calls `callback` after the event loop was blocked for `stallThreshold` or longer: at most once a second, with the longest
   * stall.
   */
  onStall(callback: (stall: ClientStall) => void): Listener {
    return this.core.onStall(callback)
  }

  /**
   * Rejects new calls, and waits for the commands that were already submitted: up to `drainTimeout`, or about three seconds if
   * the cluster does not answer at all. Then it rejects the remaining calls, ends the session and releases all resources. If the
   * cluster does not confirm that within a second, the session expires on its own later. Closing twice does nothing.
   */
  close(): Promise<void> {
    return this.core.close()
  }

  /** @internal The default timeout of a drain, in milliseconds. */
  get '~drainTimeout'(): number {
    return this.core.drainTimeout
  }

  /** Rejects new calls, except those with `whileDraining`, waits for the calls in flight, and closes. */
  drain(options?: ClientDrainOptions): Promise<void> {
    return this.core.drain(options)
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
