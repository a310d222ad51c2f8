import type { LogIndex, Term } from '@copycat/utils'
import type { AcknowledgedEntry, BlockKind, Configuration } from '@copycat/raft-types'

/**
 * A block as the core knows it: its place in the log, never its bytes.
 * @experimental
 */
export interface BlockRange {
  readonly kind: BlockKind
  readonly firstIndex: LogIndex
  /** Entries in it, at least 1. */
  readonly count: number
  readonly term: Term
  /** The decoded configuration. Present only in blocks of kind `configuration`. */
  readonly configuration?: Configuration
}

/** Asks whether the sender could win an election, without disturbing the cluster (§9.6). `term` is the term of that election. */
export interface PreVoteRequest {
  readonly type: 'PreVoteRequest'
  readonly term: Term
  readonly lastLogIndex: LogIndex
  readonly lastLogTerm: Term
  /** The number of this pre-vote attempt since the sender started. The response echoes it. */
  readonly round: number
}

export interface PreVoteResponse {
  readonly type: 'PreVoteResponse'
  /** The request's term when granted, else the responder's own. */
  readonly term: Term
  readonly granted: boolean
  readonly round: number
}

/** Asks for a vote in an election (§3.4, Figure 3.1). */
export interface RequestVoteRequest {
  readonly type: 'RequestVoteRequest'
  readonly term: Term
  readonly lastLogIndex: LogIndex
  readonly lastLogTerm: Term
  /** The leader has asked for this election (§3.10), so a server may vote although it still hears the leader. */
  readonly transfer?: boolean
}

export interface RequestVoteResponse {
  readonly type: 'RequestVoteResponse'
  readonly term: Term
  readonly granted: boolean
}

/**
 * §3.5, Figure 3.1. Without blocks it is a heartbeat. The driver fills in the blocks that a `replicate` effect asks for.
 * @experimental
 */
export interface AppendEntriesRequest {
  readonly type: 'AppendEntriesRequest'
  readonly term: Term
  readonly prevLogIndex: LogIndex
  readonly prevLogTerm: Term
  /** The blocks of entries, contiguous from `prevLogIndex + 1`. */
  readonly blocks: readonly BlockRange[]
  readonly commitIndex: LogIndex
  /** The number of the leader's newest read round (§6.4). The response echoes it, which confirms leadership for those reads. */
  readonly round: number
  /** Whether the follower shall answer. False if the request only carries a new commit index. */
  readonly respond: boolean
}

/**
 * A follower's answer to an {@link AppendEntriesRequest}.
 * @experimental
 */
export interface AppendEntriesResponse {
  readonly type: 'AppendEntriesResponse'
  readonly term: Term
  readonly success: boolean
  /** On success: up to this index the follower's log is durable and equal to the leader's. */
  readonly matchIndex: LogIndex
  readonly round: number
  /** On failure: `prevLogIndex` of the request, to tell an old refusal from a new one. */
  readonly rejectedIndex: LogIndex
  /** On failure: the follower's last index at or below `rejectedIndex` whose term is not above `prevLogTerm`, and its term. */
  readonly hintIndex: LogIndex
  readonly hintTerm: Term
}

/**
 * §5.1, Figure 5.3: part of the leader's snapshot, for a follower whose next entry is gone from the leader's log. A snapshot is a
 * file that is the same on every server that has it. The driver adds the bytes from `offset` on.
 * @experimental
 */
export interface InstallSnapshotRequest {
  readonly type: 'InstallSnapshotRequest'
  readonly term: Term
  /** The last entry that the snapshot covers, with its term. */
  readonly lastIndex: LogIndex
  readonly lastTerm: Term
  /** The size of the whole snapshot file, in bytes. */
  readonly size: number
  readonly offset: number
  /** As in an AppendEntriesRequest: the leader's newest read round (§6.4). */
  readonly round: number
}

/**
 * A follower's answer to an {@link InstallSnapshotRequest}.
 * @experimental
 */
export interface InstallSnapshotResponse {
  readonly type: 'InstallSnapshotResponse'
  readonly term: Term
  /** The `lastIndex` of the request, which identifies the snapshot. */
  readonly lastIndex: LogIndex
  /**
   * The offset of the next byte that the follower wants. If it equals the file's size, the follower's log is durable and equal to
   * the leader's up to `lastIndex`, because the snapshot is installed, or because the follower has these entries.
   */
  readonly offset: number
  readonly round: number
}

/** The leader transfers leadership: campaign now, whatever the election timer says (§3.10). The election is the only answer. */
export interface TimeoutNowRequest {
  readonly type: 'TimeoutNowRequest'
  readonly term: Term
}

/**
 * Reports which entries each server has acknowledged, as far as the sender knows. A leader sends it with its heartbeats when they
 * have changed, and every server sends it first on a new stream. From it, a server whose directory is an old copy learns that it
 * has lost entries. It is not answered.
 * @experimental
 */
export interface AckReport {
  readonly type: 'AckReport'
  /** The sender's term. The receiver does not adopt it. */
  readonly term: Term
  /** The index and the term of the last entry in the sender's log. */
  readonly lastLogIndex: LogIndex
  readonly lastLogTerm: Term
  /** Whether the sender has lost entries that it acknowledged. */
  readonly hasLostWrites: boolean
  /** The last entry that each server is known to have acknowledged; at most one per server. */
  readonly acknowledged: readonly AcknowledgedEntry[]
}

/**
 * A follower is receiving a long message from its leader, and cannot answer the heartbeats that are queued after it. This keeps
 * the leader from stepping down, and confirms nothing.
 */
export interface ReceivingReport {
  readonly type: 'ReceivingReport'
  readonly term: Term
}

/**
 * All messages between servers, except for hello and forwarded requests.
 * @experimental
 */
export type RaftMessage =
  | PreVoteRequest
  | PreVoteResponse
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | InstallSnapshotResponse
  | TimeoutNowRequest
  | AckReport
  | ReceivingReport
