import type { ClientRequest } from '@copycat/client-service'
import type { RaftCore } from '@copycat/consensus'
import type { RevisionUpgrade } from '@copycat/protocol'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { StoredSnapshot } from '@copycat/storage'
import type { LogIndex, MemberId, SessionId } from '@copycat/utils'
import type { LeaderRequest } from '../base/feature.ts'
import type { SettingsChanges } from '../membership/settings-changes.ts'
import type { Peers } from '../peers/peers.ts'

/** What the calls of operators need of a member whose log is recovered. `RaftNode` implements it. */
export interface AdminTarget {
  readonly core: Pick<
    RaftCore,
    'role' | 'leader' | 'currentTerm' | 'leaseReadsEnabled' | 'configuration' | 'singleVoterRefusalOf'
  >
  readonly state: Pick<ReplicatedState, 'limits' | 'sessions' | 'isInstalling'>
  readonly peers: Peers
  readonly leadership: { readonly isEstablished: boolean; whenServing(): Promise<void> }
  readonly settings: Pick<SettingsChanges, 'setLimits' | 'setClientLimits' | 'setLeaseReads' | 'assignId'>
  /** Whether this server has caught up since it started. */
  readonly hasCaughtUp: boolean
  /** The member is closed, or about to be. */
  readonly isStopped: boolean
  /** This server was a member, and has been removed from the cluster. */
  readonly isRemoved: boolean
  /**
   * Asks the leader, which may be this member.
   * @returns a copy of the content of its answer.
   */
  askLeader(request: MemberRequest, bytes: Uint8Array): Promise<Uint8Array>
  /** Transfers leadership to the voter `to`, or to any suitable voter. Resolves with the id of the new leader. */
  transferLeadership(to: MemberId | undefined): Promise<MemberId>
  /** Activates the pending code revisions now, without waiting for `upgradeAfter`. */
  upgrade(): Promise<RevisionUpgrade[]>
  /** Makes this server the only voter, by dropping the other one of two. */
  forceSingleVoter(without: MemberId): void
  /** Resolves with a snapshot that covers the entry at `index`. A new one is taken only if there is none. */
  takeSnapshot(index: LogIndex): Promise<StoredSnapshot>
  /** The snapshot at an entry, unless a newer one has replaced it. */
  snapshotAt(index: LogIndex): StoredSnapshot | undefined
  /** The network address of the session's client, if that client is connected to this member. */
  addressOf(session: SessionId): string | undefined
}

/** The requests that a member sends to the leader. Each has a `ServerMessageType` of the same name. */
export type MemberRequest = Exclude<LeaderRequest, ClientRequest>
