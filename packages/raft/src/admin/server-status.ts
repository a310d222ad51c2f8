import type { Health, MemberReport, MemoryStatus, SlowCommand } from '@copycat/protocol'
import type { ClientUsage, Duration, LogIndex, MemberId, Term } from '@copycat/utils'
import type { Role } from '@copycat/consensus'
import type { Cluster } from './cluster.ts'

/**
 * The current Raft role or lifecycle state of a server. `starting` means that it does not know its cluster yet.
 * @inline
 */
export type ServerState = Role | 'starting' | 'closed' | 'failed'

/** The status of a server, for operators and tests. */
export interface ServerStatus {
  readonly memberId: MemberId
  /** The unique id of the cluster. Absent before the bootstrap, and after `bootstrap: 'majority'` with members missing. */
  readonly clusterId?: string
  readonly state: ServerState
  readonly term: Term
  readonly leader: MemberId | undefined
  /** First entry that the log still has; those before are only in a snapshot. */
  readonly firstIndex: LogIndex
  readonly lastIndex: LogIndex
  readonly commitIndex: LogIndex
  readonly lastApplied: LogIndex
  /** Last entry of the newest snapshot; 0: there is none. */
  readonly snapshotIndex: LogIndex
  readonly sessions: number
  /** When the next timer of the state machine is due, in milliseconds since 1970. Absent if it has none. */
  readonly nextTimerAt?: number | undefined
  /** False for one election timeout after a restart. Wait until it is true before you restart the next server. */
  readonly mayVote: boolean
  /** The bytes of the log, including preallocated space, and of the snapshots. */
  readonly bytesOnDisk: number
  /** Memory usage and quota of the replicated state. Absent until a starting server has a leader, or if it is not limited. */
  readonly memory?: MemoryStatus | undefined
  /** The fatal error that stopped the server, if any. */
  readonly failure: Error | undefined
}

/** Options of `RaftServer.drain`. */
export interface DrainOptions {
  /**
   * Milliseconds that a leader gives another member to take over.
   * @default 4000
   */
  readonly timeout?: Duration
  /**
   * Milliseconds for which a voter first stays, while a client of any member drains and would have no majority without it.
   * @default 0
   */
  readonly stayTimeout?: Duration
  /** Ends that stay. */
  readonly signal?: AbortSignal
}

/** Builds the report that operators get about a server. */
export function buildReport(
  server: {
    readonly status: ServerStatus
    readonly health: Health
    readonly cluster: Cluster
  },
  slowCommands: readonly SlowCommand[],
  clients: readonly ClientUsage[],
): MemberReport {
  const { failure: _failure, mayVote: _mayVote, leader, ...status } = server.status
  const { health, cluster } = server
  const { members, limits } = cluster
  return { ...status, ...(leader === undefined ? {} : { leader }), members, limits, clients, health, slowCommands }
}
