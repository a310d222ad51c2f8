import type { LogIndex, MemberId } from '@copycat/utils'
import type { AcknowledgedEntry, HardState, Incarnation, LoggedConfiguration, LogPosition, TermRun } from '@copycat/raft-types'

/**
 * What a core starts from. All options except `trace` are required, because the server has the defaults.
 * @experimental
 */
export interface RaftCoreOptions {
  readonly id: MemberId
  /** The incarnation of this server's data directory. Votes and answers belong to it. */
  readonly incarnation: Incarnation
  /**
   * The known configurations in log order: the bootstrap configuration at index 0, then that of the newest snapshot if it is
   * later, then each one in the durable log after the snapshot.
   */
  readonly configurations: readonly LoggedConfiguration[]
  readonly hardState: HardState
  /** The last compacted entry, after which the log starts. Index 0 and term 0 if nothing was compacted. */
  readonly logStart: LogPosition
  /** The last index that the recovered snapshot covers, or 0 without a snapshot. It is at least `logStart.index`. */
  readonly snapshotIndex: LogIndex
  /** The first index of each term in the durable log, ascending. Empty if the log is empty. */
  readonly termRuns: readonly TermRun[]
  /** Last index of the log. All of the log is durable. */
  readonly lastIndex: LogIndex
  /** Milliseconds; each wait is drawn from [value, 2 × value) (§3.4). */
  readonly electionTimeout: number
  readonly heartbeatInterval: number
  /**
   * Milliseconds that no lease exceeds, and for which a follower supports a lease even if its election timeout is shorter. Unlike
   * the election timeout, it must be the same on all servers and across restarts.
   */
  readonly leaseTimeout: number
  /**
   * How far the rate of a clock may be off, as a fraction. A lease is shortened by twice this fraction.
   */
  readonly maxClockDriftRatio: number
  /**
   * Whether this server has run before. Then it neither votes nor campaigns for one election timeout, because a lease that it
   * supported may still run. It also waits for the other voters' ack reports, which reveal whether it has lost writes.
   */
  readonly isRestart: boolean
  /** Whether the disk shows that the end of the log is gone, although not how many entries that were. */
  readonly lacksLogEnd?: boolean
  /** The last known acknowledgement of each server: {@link RaftCore.acknowledged} as stored before the restart, or empty. */
  readonly acknowledged: readonly AcknowledgedEntry[]
  /** Monotonic time at the start, milliseconds. */
  readonly now: number
  /** Returns a uniformly distributed random number in [0, 1). */
  readonly random: () => number
  /** How many requests with entries a follower may leave unanswered before the leader waits. */
  readonly maxInFlight: number
  /** The leader also waits once those requests have this many bytes. The last request may exceed the limit. */
  readonly maxInFlightBytes: number
  /** Bytes of entries in one AppendEntriesRequest; a single entry may be larger. */
  readonly maxAppendBytes: number
  /** Called with a debug message for each decision of the core, such as a vote or a change of role. */
  readonly trace?: (line: string) => void
}
