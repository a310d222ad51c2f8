import type { CopycatError, SessionId } from '@copycat/utils'
import type { Preparer } from './preparation.ts'
import type { QuotaTarget } from './quota.ts'
import type { ResourceCheck } from './resource-check.ts'

/** The messages that a command publishes to listeners. */
export interface Broadcast {
  /** The listeners, each once. */
  readonly sessions: readonly SessionId[]
  readonly count: number
  /** About the length of all messages together. */
  readonly bytes: number
}

/** What a client may do with a resource. To open it and to listen to it is to `read` it. `write` includes `read`. */
export type ResourceAccess = 'read' | 'write' | 'create' | 'delete'

/** The permission that a client needs for an operation. */
export interface AccessNeeded {
  readonly access: ResourceAccess
  /** Path of the resource; `''`: the state machine has no resources. */
  readonly path: string
  /** Whether the query lists paths. `path` is then their prefix. */
  readonly lists?: boolean
  /** Whether the operation addresses the resource by id. Its client may not know the path, so errors must not reveal it. */
  readonly byId?: boolean
  /** For `create`: whether the resource already exists. The operation then only opens it, unless it is deleted meanwhile. */
  readonly exists?: boolean
  /** Whether the client needs the permission `admin` as well. */
  readonly needsAdmin?: boolean
}

/** What one server asks before it accepts an operation or sends an event. These must not change replicated state. */
export interface RuntimeAdmission {
  /**
   * Decides whether the leader may log this command. Only the leader calls it, before the command has an index. It must be cheap.
   * @returns why the command is refused; `'prepare'` if it must go through the `preparer`; otherwise undefined.
   */
  admit(bytes: Uint8Array, start: number, end: number): CopycatError | 'prepare' | undefined
  /** Runs the handlers of defined resources on the leader. Only Copycat's own resource manager has one. */
  readonly preparer?: Preparer | undefined
  /** Finds the resources that this member's code can't read. Only Copycat's own resource manager has one. */
  readonly resourceCheck?: ResourceCheck | undefined
  /**
   * The resources whose memory a command may increase, judged by `allowedOverQuota` of its class. Only the leader asks, under
   * a quota alarm, for a command that {@link admit} has accepted. An unknown command counts as growth.
   * @returns nothing for a command that is always accepted, and one item for each growing part of a transaction.
   */
  growthOf(bytes: Uint8Array, start: number, end: number): readonly QuotaTarget[]
  /**
   * The messages that a command would publish, if it should wait until their listeners have room. Only the leader asks, for a
   * command that {@link admit} has accepted. It must be cheap for other commands.
   */
  broadcastOf?(bytes: Uint8Array, start: number, end: number): Broadcast | undefined
  /**
   * The permissions that an operation needs. The server asks before it logs a command or answers a query, and only for clients
   * with restricted permissions.
   * @returns undefined for an operation that touches nothing, and a list for a transaction: the client needs all of it.
   * @throws {CopycatError} when the operation cannot be read, or its resource does not exist: the server refuses it.
   */
  accessOf(bytes: Uint8Array, start: number, end: number): AccessNeeded | AccessNeeded[] | undefined
  /**
   * The event as a client may see it. The server asks when it sends the event, because a client may have lost a permission since
   * it began to listen. Without this method, only clients that may read everything get events.
   * @returns the event, or a redacted placeholder. Undefined: the client gets a gap notification.
   */
  visibleEvent?(event: Uint8Array, mayRead: (path: string) => boolean): Uint8Array | undefined
}
