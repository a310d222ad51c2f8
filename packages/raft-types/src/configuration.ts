import type { ClientLimits, LogIndex, MemberId } from '@copycat/utils'
import type { Incarnation } from './incarnation.ts'

/**
 * A server as the configuration of its cluster lists it.
 * @experimental
 */
export interface Server {
  /**
   * Empty if the cluster was bootstrapped without this server and it has not connected yet. Until then it cannot vote or
   * acknowledge entries.
   */
  readonly incarnation: Incarnation
  readonly id: MemberId
  /** Where other servers reach it. */
  readonly host: string
  readonly port: number
  /** A `voter` counts in elections and commit quorums. A `learner` only receives the log. */
  readonly role: 'voter' | 'learner'
  /** The role that the membership change in progress will give this server. Absent: unchanged. */
  readonly targetRole?: 'voter' | 'learner' | 'removed'
  /**
   * Only on a learner that is meant to vote. Its promotion was deferred because it did not respond, or because it would have been
   * the second of two voters. The leader promotes it once neither is the case.
   */
  readonly isPromotionDeferred?: boolean
}

/**
 * Limits that affect the results of commands. They are replicated through the log, so all members agree: the first leader logs
 * the values from its options, and afterwards only an admin call changes them.
 */
export interface ClusterLimits {
  /**
   * Largest command in bytes, up to 15 MiB; the transport's `maxFrameBytes` must be 1,024 bytes larger, and never below 1 MiB and
   * 1,024 bytes.
   * @default 8 MiB
   */
  readonly maxEntrySize: number
  /**
   * Maximum sessions in the cluster. Each client gets a fair share, at most half.
   * @default 100_000
   */
  readonly maxSessions: number
  /**
   * Maximum unacknowledged events per session. Beyond that, the oldest are dropped, and the client is notified of the gap.
   * @default 16_384
   */
  readonly maxEventsPerSession: number
  /**
   * Bytes that are kept for all clients until they acknowledge them: half for results, half for events. Each client gets a fair
   * share. Beyond it, its commands are refused before they are applied, and its oldest events are dropped, which it sees as a
   * gap.
   * @default 512 MiB, or half of the first leader's `maxMemoryBytes` if that is less
   */
  readonly maxUnacknowledgedBytes: number
  /**
   * Bytes of memory that the replicated state may take. The quota is this, or the smallest `maxMemoryBytes` of the members if
   * that is less. Near the quota, a resource that grows is refused with `QuotaError`, until something is deleted.
   * @default 2 GiB
   */
  readonly maxStateBytes: number
}

/**
 * A client with limits of its own. It is identified by its authenticated name, or else by `@` and its host.
 * @experimental
 */
export type LimitedClient = readonly [client: string, limits: ClientLimits]

/**
 * Settings that hold for a whole cluster.
 * @experimental
 */
export interface ClusterSettings {
  /** Whether leaders may answer reads by their lease, without asking the other servers. */
  readonly leases: boolean
  /** Absent until the first leader has logged them, which it does before it serves clients. */
  readonly limits?: ClusterLimits
  /** Absent until an operator has limited a client. */
  readonly limitedClients?: readonly LimitedClient[]
  /** The ids that were last assigned to joining machines, oldest first. No other machine gets them. Absent: none. */
  readonly assignedIds?: readonly Pick<Server, 'id' | 'host' | 'port'>[]
}

/**
 * The servers of a cluster and its settings. The log holds whole configurations, and the newest one in the log counts, committed
 * or not (dissertation §4.1).
 * @experimental
 */
export interface Configuration {
  /** While a wiped member rejoins, its old and its new incarnation are both listed, with the same id. */
  readonly servers: readonly Server[]
  /** Whether this is a joint configuration: decisions need a majority of both the old and the new voters (dissertation §4.3). */
  readonly isJoint?: boolean
  /** Ids of removed members that were not added again, oldest first. Such members cannot rejoin by themselves. Absent: none. */
  readonly removedIds?: readonly MemberId[]
  readonly settings: ClusterSettings
}

/**
 * A configuration with the index of its log entry. Index 0: the initial configuration from the bootstrap.
 * @experimental
 */
export interface LoggedConfiguration {
  readonly index: LogIndex
  readonly configuration: Configuration
}
