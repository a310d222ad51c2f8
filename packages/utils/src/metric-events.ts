import type { ClientLimits } from './client-limits.ts'
import type { MemberId, Term } from './identifiers.ts'

/** Name of the diagnostics channel on which servers publish {@link MetricEvent}s. Without a subscriber, nothing is measured. */
export const metricsChannel = 'copycat.metrics'

/** What a server measures: plain data, which can be sent to another thread. */
export type MetricEvent = {
  /** Id of the cluster, which differs between any two clusters. Empty while the server does not know its cluster. */
  readonly cluster: string
  readonly member: MemberId
}
  /** A `status` event is published once a second, and at once when the server's state changes. */
  & (
    | { readonly type: 'status'; readonly status: StatusMetrics }
    /** The last status is no longer valid: the server was closed or removed, or continues under another cluster id. */
    | { readonly type: 'closed' }
    | { readonly type: 'duration'; readonly of: DurationMetrics; readonly milliseconds: number }
    /** The server has learnt of the leader of another term. */
    | { readonly type: 'leaderChange' }
    /** A request of a client was answered with an error that has this code. */
    | { readonly type: 'refusal'; readonly code: string }
  )

/**
 * - `commit`: from the moment at which a leader adds a block of entries to its log until a majority has it
 * - `apply`: from the moment at which a server learns that entries are committed until it has applied them
 * - `sync`: from the moment at which a server hands blocks to its disk until they are durable
 * - `eventLoopDelay`: how late a timer fires that runs about eight times a second
 */
export type DurationMetrics = 'commit' | 'apply' | 'sync' | 'eventLoopDelay'

/** The status of a server. */
export interface StatusMetrics extends Partial<ConsensusMetrics> {
  /** The server's Raft role, or `starting` or `failed`. A server never leaves `failed`. */
  readonly state: 'starting' | 'follower' | 'preCandidate' | 'candidate' | 'leader' | 'failed'
  /** The version of Copycat that it runs. */
  readonly version: string
  readonly isReady: boolean
  readonly canWrite: boolean
  /** The codes of the problems that the server's `health()` reports. */
  readonly problems: readonly string[]
  /** The 200 busiest clients. */
  readonly clients: readonly ClientUsage[]
  /** The resource types that report stats. */
  readonly resourceTypes: readonly ResourceTypeMetrics[]
  /** Days until the certificate of its transport expires, with a fraction; negative: it has expired; absent: there is none. */
  readonly certificateDays?: number
}

/** The Raft and storage metrics of a server. They are available once it knows its cluster and has read its log. */
export interface ConsensusMetrics {
  readonly term: Term
  /** Entries in the log, without those that are only in a snapshot. */
  readonly logEntries: number
  /** Bytes of the log on disk, including preallocated space. */
  readonly logBytes: number
  /** Bytes of all snapshots on disk. */
  readonly snapshotBytes: number
  /** Upper bound on the size of the replicated state: the bytes of the newest snapshot plus the log after it. */
  readonly stateBytes: number
  /** Memory used by the replicated state. Absent if this member does not measure it. */
  readonly memory?: MemoryMetrics | undefined
  /** Replication lag of each other voter, in entries. Empty unless this server is the leader. */
  readonly lags: readonly { readonly member: MemberId; readonly entries: number }[]
  readonly sessions: number
  /** Number and total bytes of the commands that this leader has accepted and not yet answered. */
  readonly waitingCommands: number
  readonly waitingBytes: number
  /** Entries that are committed and not applied here. */
  readonly unappliedEntries: number
}

/** Named counters, such as `{ ready: 12 }`. */
export type Stats = Readonly<Record<string, number>>

/** The metrics of one resource type. Only types whose class sets `static hasMetrics = true` have them. */
export interface ResourceTypeMetrics {
  /** The type's name with its version, such as `queue`. */
  readonly type: string
  /** How many resources of the type there are. */
  readonly count: number
  /** The stats of the 100 oldest resources of this type. */
  readonly resources: readonly { readonly path: string; readonly stats: Stats }[]
}

/** How much of a quota, such as sessions or bytes, a client uses, and how much it may use now. */
export interface QuotaUsage {
  readonly used: number
  readonly limit: number
}

/** The usage of one client, as seen by one member. */
export interface ClientUsage {
  /** Its authenticated name, or else `@` and its host. */
  readonly client: string
  /** Sessions in the whole cluster. The bytes of unacknowledged results and events are cluster-wide too. */
  readonly sessions: QuotaUsage
  readonly resultBytes: QuotaUsage
  readonly eventBytes: QuotaUsage
  /** Its connections to this member. */
  readonly connections: number
  /** Commands and queries that it sends to this member, on average over the last seconds. */
  readonly operationsPerSecond: number
  /** The client's three sessions with the most operations per second, with their self-reported names. */
  readonly busiest: readonly { readonly session: number; readonly name: string; readonly operationsPerSecond: number }[]
  readonly limits: ClientLimits
}

/** The memory of the replicated state. */
export interface MemoryMetrics {
  readonly usedBytes: number
  /** The memory quota of the state in bytes: the smallest `maxMemoryBytes` of the members, or `maxStateBytes` if that is less. */
  readonly quotaBytes: number
  /** Whether all resources are over quota. */
  readonly isOverQuota: boolean
  /**
   * Resources that use at least 1 % of the quota, or have their own quota alarm. The path `''` stands for the table of resources.
   */
  readonly resources: readonly { readonly path: string; readonly sizeBytes: number; readonly isOverQuota: boolean }[]
}
