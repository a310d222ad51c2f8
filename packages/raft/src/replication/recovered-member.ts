import { RaftCore } from '@copycat/consensus'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { BootstrapRecord, Log, MemberStorage } from '@copycat/storage'
import type { LoggedConfiguration } from '@copycat/raft-types'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import { maxAppendBytes } from '../wire/raft-message.ts'

/** The most unanswered AppendEntries requests per follower. Small writes must not use them up during one slow sync. */
const maxInFlight = 1_024

/** With the request that crosses this limit, a stalled follower holds at most as much memory as four full requests. */
const maxInFlightBytes = 3 * maxAppendBytes

/** How far the rate of a member's monotonic clock may be off. Leader leases are shorter by twice this fraction. */
const maxClockDriftRatio = 0.1

/** The storage, log and state that a member has recovered from disk, from which its `RaftNode` starts. */
export interface RecoveredMember {
  readonly storage: MemberStorage
  readonly log: Log
  readonly bootstrap: BootstrapRecord
  /** Whether this server may have run before, and so may have voted or supported a leader's lease. */
  readonly isRestart: boolean
  /** The state of the newest snapshot, or an empty one. */
  readonly state: ReplicatedState
}

/** Makes the core of a member from what it has on disk. */
export function createCore(
  options: ResolvedRaftServerOptions,
  { storage, log, isRestart, state }: RecoveredMember,
  configurations: readonly LoggedConfiguration[],
): RaftCore {
  const { context, logger, memberId, electionTimeout, heartbeatInterval, leaseTimeout } = options
  const random = context.random('election')

  return new RaftCore({
    id: memberId,
    incarnation: storage.identity.incarnation,
    configurations,
    hardState: storage.hardState,
    logStart: log.start,
    snapshotIndex: state.lastApplied,
    termRuns: log.termRuns(),
    lastIndex: log.lastIndex,
    electionTimeout,
    heartbeatInterval,
    leaseTimeout,
    maxClockDriftRatio,
    isRestart,
    lacksLogEnd: log.recovery.missingSegment !== undefined,
    acknowledged: storage.acknowledged,
    now: context.monotonic(),
    random: () => random.float(),
    maxInFlight,
    maxInFlightBytes,
    maxAppendBytes,
    trace: (line) => logger.trace(line),
  })
}
