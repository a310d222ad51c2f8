import type { ClusterLimits } from '@copycat/raft-types'
import type { ClientUsage, Duration, LogIndex, MemberId, SessionId, Term } from '@copycat/utils'
import type { SessionOrigin } from './client-origin.ts'
import { ProtocolError } from './errors.ts'
import type { Health } from './health.ts'
import type { Member } from './member.ts'

/** A member of the cluster. */
export interface ClusterMember extends Member {
  /** A `voter` counts in elections and commits. A `learner` only receives the log. */
  readonly type: 'voter' | 'learner'
}

/** The status of a session, for operators. */
export interface SessionStatus extends SessionOrigin {
  readonly id: SessionId
  /** A hash of the key that its client has registered with, in hexadecimal. It identifies the client, and is not secret. */
  readonly client: string
  /** Milliseconds without a keep-alive or command after which the session may expire. */
  readonly timeout: number
  /** Milliseconds since the session was last renewed. It may slightly exceed `timeout` while the expiry is being logged. */
  readonly age: number
  /** The number of command results that the session's client has not acknowledged. */
  readonly results: number
  /** The number of events that the client has not acknowledged, and their bytes as counted for `maxUnacknowledgedBytes`. */
  readonly events: number
  readonly eventBytes: number
  /** The current address of the session's client, if it is connected to the leader or to the server that was asked. */
  readonly connectedFrom: string | undefined
}

/**
 * Which sessions to list.
 * @inline
 */
export interface SessionListOptions {
  /**
   * Lists only sessions whose id is higher than this. Used for paging.
   * @default 0
   */
  readonly after?: SessionId | undefined
  /**
   * The most sessions to list, 1 to 10 000. They are sorted by ascending id.
   * @default 1000
   */
  readonly limit?: number | undefined
}

/**
 * Which resources to list.
 * @inline
 */
export interface ResourceListOptions {
  /**
   * Lists only resources whose path starts with this prefix.
   * @default ''
   */
  readonly prefix?: string | undefined
  /**
   * Lists only resources whose path sorts after this one. Used for paging.
   * @default ''
   */
  readonly after?: string | undefined
  /**
   * The most resources to list, 1 to 1000. They are sorted by ascending path.
   * @default 100
   */
  readonly limit?: number | undefined
}

/**
 * Which resources to list by size.
 * @inline
 */
export interface LargestResourcesOptions extends Omit<ResourceListOptions, 'after' | 'limit'> {
  /**
   * The last resource of the previous page.
   * @default from the largest
   */
  readonly after?: Pick<ResourceStatus, 'path' | 'sizeBytes'> | undefined
  /**
   * The most resources to list, 1 to 1000.
   * @default 100
   */
  readonly limit?: number | undefined
}

/**
 * Which users of a resource to list.
 * @inline
 */
export interface ResourceUserListOptions {
  /**
   * Lists only the holder and the waiters of this key of a lock.
   * @default all keys
   */
  readonly key?: string | undefined
  /**
   * The number of users to skip, up to 10 000. Used for paging.
   * @default 0
   */
  readonly offset?: number | undefined
  /**
   * The most users to list, 1 to 1000.
   * @default 100
   */
  readonly limit?: number | undefined
}

/** A summary of a state machine's state, for operators. */
export interface StateSummary {
  /** Named counts, such as `{ entries: 12 }`. */
  readonly counts: Readonly<Record<string, number>>
  /** Named timestamps, such as `oldestWaitingSince`: the cluster's time of day, in milliseconds since 1970. */
  readonly dates?: Readonly<Record<string, number>>
  /**
   * The sessions that use this resource, such as lock holders, waiters and listeners. Operators see the first 30, so put the most
   * important ones first.
   */
  readonly users?: readonly ResourceUser[]
}

/** A session that uses a resource. */
export interface ResourceUser {
  readonly session: SessionId
  /**
   * How the session uses the resource: it holds a lock or permits, runs jobs, waits for one of these, listens to events, or is a
   * member of a group.
   */
  readonly role: 'holder' | 'worker' | 'waiter' | 'watcher' | 'member'
  /**
   * Since when the session has this role: the cluster's time of day, in milliseconds since 1970. Absent: the resource does not
   * know.
   */
  readonly since?: number
  /** The key that it holds or waits for, as in `lock.forKey(key)`. Only `resourceUsers` reports it. */
  readonly key?: string
  /** A waiter's place in line, where 1 is next. Only `resourceUsers` reports it. */
  readonly place?: number
  /** How many permits it holds or waits for, unless that is one. The writer of a read-write lock has all of them. */
  readonly permits?: number
}

/**
 * A session that uses a resource, with the name and address of its client.
 * @inline
 */
export interface ResourceUserStatus extends ResourceUser {
  /** The session's client. Absent if the session has just ended, and the resource is still cleaning up after it. */
  readonly origin?: SessionOrigin
}

/** The status of a resource, for operators. */
export interface ResourceStatus extends StateSummary {
  readonly path: string
  /** The resource's type, such as `map`. */
  readonly type: string
  readonly users?: readonly ResourceUserStatus[]
  /**
   * Bytes of memory that the resource used when the answering member last measured it. Absent if it was not measured yet, or is
   * passivated.
   */
  readonly sizeBytes?: number | undefined
  /** Present while commands that can grow the resource are refused, because of its own quota alarm or a cluster-wide one. */
  readonly isOverQuota?: true
}

/**
 * Commands that took longer to apply than one turn of the event loop allows. The server was blocked meanwhile.
 * @inline
 */
export interface SlowCommand {
  /** The cluster's time of day, in milliseconds since 1970. */
  readonly at: number
  /** The log index of the last of these commands. */
  readonly index: LogIndex
  /** How many commands were applied together. */
  readonly commands: number
  /** A description of the last of these commands: its operation name and its resource. */
  readonly operation: string
  /** The session that sent the last of these commands. */
  readonly session: SessionId
  /** The client of that session. Absent: the session had ended. */
  readonly origin?: SessionOrigin
  /** The total milliseconds that applying these commands took. */
  readonly millis: number
}

/**
 * Options of each change of the members.
 * @inline
 */
export interface MembershipOptions {
  /**
   * Milliseconds after which the call rejects. The membership change may still complete afterwards.
   * @default 30_000
   */
  readonly timeout?: Duration | undefined
}

/**
 * Options of removing a member.
 * @inline
 */
export interface RemovalOptions extends MembershipOptions {
  /**
   * Removes one of two voters without a quorum, because it is permanently lost. Call `remove` on the surviving voter.
   * @default false
   */
  readonly force?: boolean | undefined
}

/**
 * Options of adding a member.
 * @inline
 */
export interface NewMemberOptions extends MembershipOptions {
  /**
   * The type of the new member. A server that replaces a member gets that member's type.
   * @default 'voter'
   */
  readonly type?: 'voter' | 'learner' | undefined
}

/**
 * How much memory the replicated state takes, and how much it may take.
 * @inline
 */
export interface MemoryStatus {
  /** Bytes of memory that the replicated state used when this member last measured it. */
  readonly usedBytes: number
  /** The quota: the smallest `maxMemoryBytes` of all members, or the limit `maxStateBytes` if that is less. */
  readonly quotaBytes: number
  /** The member whose `maxMemoryBytes` determines the quota. Undefined if the cluster's limit `maxStateBytes` does. */
  readonly smallestMember: MemberId | undefined
  /** Whether all resources are over quota, because the state takes 95 % of the quota or the disks of a majority are short. */
  readonly isOverQuota: boolean
  /** The resources that take at least 1 % of the quota or have an alarm of their own, the largest first. */
  readonly resources: readonly ResourceSize[]
}

/** The memory of one resource. */
export interface ResourceSize {
  /**
   * The path of the resource. `''` stands for the table of all resources, which includes the passivated ones. While that table is
   * over quota, no new resource can be created.
   */
  readonly path: string
  readonly sizeBytes: number
  /** Whether commands that can grow the resource are refused, because of its own quota alarm or a cluster-wide one. */
  readonly isOverQuota: boolean
}

/** The status of a member, as plain data for operators. */
export interface MemberReport {
  readonly memberId: MemberId
  /** The unique id of the cluster. Absent before the bootstrap, and after `bootstrap: 'majority'` with members missing. */
  readonly clusterId?: string
  /** `leader`, `follower`, `candidate` and so on, or `starting`, `closed`, `failed`. */
  readonly state: string
  readonly term: Term
  /** The leader, if this member knows one. */
  readonly leader?: MemberId
  /** All members, as far as this one knows. */
  readonly members: readonly ClusterMember[]
  /** The first index in the member's log. Earlier entries are compacted. */
  readonly firstIndex: LogIndex
  readonly lastIndex: LogIndex
  readonly commitIndex: LogIndex
  readonly lastApplied: LogIndex
  /** The last index that the member's newest snapshot covers, or 0 if it has none. */
  readonly snapshotIndex: LogIndex
  /** The size of the member's log and snapshots on disk, in bytes. */
  readonly bytesOnDisk: number
  /** Memory usage and quota of the replicated state. Absent until a starting member has a leader, or if it is not limited. */
  readonly memory?: MemoryStatus | undefined
  readonly sessions: number
  readonly limits: ClusterLimits
  /** The usage and the limits of the member's 200 busiest clients. */
  readonly clients: readonly ClientUsage[]
  readonly health: Health
  /** The most recent slow commands since the member started, newest first. */
  readonly slowCommands: readonly SlowCommand[]
}

/**
 * A code revision of a resource type that the cluster has upgraded to.
 * @inline
 */
export interface RevisionUpgrade {
  /** The resource type, such as `order`. */
  readonly type: string
  readonly revision: number
}

/**
 * A snapshot of the cluster's state that an operator can read, until a newer one replaces it.
 * @inline
 */
export interface ReadableSnapshot {
  /** The index of the last log entry whose effects the snapshot contains. */
  readonly index: LogIndex
  /** The size of the snapshot file, in bytes. */
  readonly size: number
}

/** A call of one of the `AdminMethods`. */
export interface AdminCall {
  readonly method: string
  readonly args: readonly unknown[]
  /** The name that the operator claims, for the audit log. */
  readonly name?: string
}

/**
 * Encodes an admin call as a JSON array: first the method, or `[method, name]`; then the arguments. An `undefined` argument is
 * sent as `null`, and decoded as `undefined` again.
 * @experimental
 */
export function encodeAdminCall({ method, args, name }: AdminCall): Uint8Array {
  return encodeJson([name === undefined ? method : [method, name], ...args])
}

/**
 * Decodes an operator's call, without checking its method or arguments.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeAdminCall(bytes: Uint8Array): AdminCall {
  const call = decodeJson(bytes)
  const [head, ...args] = Array.isArray(call) ? (call as unknown[]) : []
  const [method, name] = Array.isArray(head) ? (head as unknown[]) : [head]
  if (typeof method !== 'string') throw new ProtocolError('an admin call is malformed')

  return { method, args: args.map((arg) => arg ?? undefined), ...(typeof name === 'string' ? { name } : {}) }
}

/**
 * Encodes an {@link AdminCall} or its result as JSON in UTF-8.
 * @experimental
 */
export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value ?? null))
}

/**
 * Decodes the result of an admin call.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes))
  } catch (error) {
    throw new ProtocolError('an admin message is malformed', { cause: error })
  }
}

/**
 * Requests bytes of a `ReadableSnapshot`: u64 index, u64 offset, little-endian. The response has at least one byte.
 * @experimental
 */
export function encodeSnapshotRead({ index, offset }: SnapshotRead): Uint8Array {
  const view = new DataView(new ArrayBuffer(16))
  view.setBigUint64(0, BigInt(index), true)
  view.setBigUint64(8, BigInt(offset), true)
  return new Uint8Array(view.buffer)
}

/**
 * Decodes a request for part of a snapshot.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeSnapshotRead(bytes: Uint8Array): SnapshotRead {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const isComplete = bytes.length === 16
  const index = isComplete ? view.getBigUint64(0, true) : 0n
  const offset = isComplete ? view.getBigUint64(8, true) : 0n
  if (!isComplete || index > Number.MAX_SAFE_INTEGER || offset > Number.MAX_SAFE_INTEGER)
    throw new ProtocolError('the request for a part of a snapshot is malformed')

  return { index: Number(index), offset: Number(offset) }
}

/** A request for the bytes from `offset` on of the snapshot whose last entry is `index`. */
export interface SnapshotRead {
  readonly index: LogIndex
  readonly offset: number
}

/** The default of {@link MembershipOptions.timeout}, in milliseconds. */
export const defaultMembershipTimeout = 30_000
