import type { LogIndex, MemberId } from '@copycat/utils'
import type { BlockKind, ClusterSettings, Incarnation, LoggedConfiguration, LogPosition, Server } from '@copycat/raft-types'
import type { KnownMember } from './configuration/configurations.ts'
import type { Epoch, PersistId } from './effects.ts'
import type { InstallSnapshotRequest, RaftMessage } from './messages.ts'

/** The last entry that a snapshot covers, and the size of its file in bytes. */
export interface SentSnapshot extends LogPosition {
  readonly size: number
}

/**
 * Everything that the driver can tell the core.
 * @experimental
 */
export type Input =
  /** A message of another server, whose identity the driver has checked. */
  | { readonly type: 'message'; readonly from: Incarnation; readonly message: RaftMessage }
  /** Part of a long message has arrived from an authenticated server. Report it about once per heartbeat interval. */
  | { readonly type: 'receiving'; readonly from: Incarnation }
  /** Time has passed. A tick is due at `core.nextTick` at the latest. */
  | { readonly type: 'tick' }
  /** Appends a block of `count` entries. The first gets the index `core.lastIndex + 1`. Allowed only on a leader. */
  | { readonly type: 'propose'; readonly kind: Exclude<BlockKind, 'noop' | 'configuration'>; readonly count: number }
  /**
   * Changes settings of the cluster, or its servers. Allowed only on a leader, and only if `core.refusalOf(servers)` is
   * undefined. `servers` are all servers as they shall be in the end; their `targetRole` is ignored. The first configuration of
   * the change gets the index `core.lastIndex + 1`, and this leader or a later one logs the others when the previous step is
   * committed.
   */
  | { readonly type: 'configure'; readonly settings?: Partial<ClusterSettings>; readonly servers?: readonly Server[] }
  /** The persist effect is durable. */
  | { readonly type: 'persisted'; readonly id: PersistId; readonly epoch: Epoch }
  /**
   * The driver has carried out a `replicate` effect and sent entries up to `through`. A `through` below the effect's `fromIndex`
   * means that it could not send any. `bytes` is the size of the request, which counts towards `maxInFlightBytes`.
   */
  | { readonly type: 'sent'; readonly to: Incarnation; readonly through: LogIndex; readonly bytes: number }
  /**
   * Entries up to `index` have been applied. `startedAt` is the monotonic time at which this uninterrupted run of applying began.
   */
  | { readonly type: 'applied'; readonly index: LogIndex; readonly startedAt?: number }
  /**
   * The driver has carried out a `sendSnapshot` effect, with a chunk of this snapshot. `snapshot` is undefined if it could not
   * send any.
   */
  | { readonly type: 'snapshotSent'; readonly to: Incarnation; readonly snapshot: SentSnapshot | undefined }
  /**
   * The driver has carried out a `receiveSnapshot` effect. `offset` is the first byte that it wants next. It is the size of the
   * file when the snapshot is installed, or when entries up to its `lastIndex` were applied before it could be.
   */
  | {
      readonly type: 'snapshotReceived'
      readonly from: Incarnation
      readonly request: InstallSnapshotRequest
      readonly offset: number
    }
  /**
   * The driver drops its state, and begins to install the snapshot that ends at `index`. Until `snapshotInstalled`, it applies
   * nothing, and this server does not lead or campaign. It still votes, and takes entries.
   */
  | { readonly type: 'snapshotInstalling'; readonly index: LogIndex }
  /**
   * The state of a snapshot, which is durable, has replaced an older state. `position` is the last entry that it covers, and
   * `configuration` the newest one up to there.
   */
  | { readonly type: 'snapshotInstalled'; readonly position: LogPosition; readonly configuration: LoggedConfiguration }
  /** The log was compacted: a durable snapshot has replaced the entries up to `through`. */
  | { readonly type: 'compacted'; readonly through: LogIndex }
  /**
   * Linearizable reads have arrived; `request` is their ascending number. The core answers with `readReady`, or with a role
   * effect if this server no longer leads. With `mayWait`, the reads cause no extra message: they wait for the next heartbeat, or
   * for an earlier read round.
   */
  | { readonly type: 'readRequest'; readonly request: number; readonly mayWait?: boolean }
  /**
   * Clients wait for what `server` applies, or for what any server applies if `server` is undefined. For the next second, the
   * leader sends that server each new commit index at once. Other servers learn it with the next entries or heartbeat.
   */
  | { readonly type: 'clientWaiting'; readonly server: Incarnation | undefined }
  /**
   * Transfer leadership to `to`, or to the voter whose log reaches furthest (§3.10). `transfer` effects report the progress.
   * Nothing happens if this server does not lead, if `to` is no other voter, or if `to` needs a snapshot.
   */
  | { readonly type: 'transferLeadership'; readonly to: MemberId | undefined }
  /**
   * An operator has declared the member `without`, the other one of two voters, permanently lost. This server becomes the leader
   * without its vote, and logs a configuration in which it is the only voter. Nothing happens unless
   * `core.singleVoterRefusalOf(without)` is undefined.
   */
  | { readonly type: 'forceSingleVoter'; readonly without: MemberId }
  /** A connection to `server` has opened. Messages that were sent earlier may have been lost. */
  | { readonly type: 'connected'; readonly server: Incarnation }
  /** The last connection with `server` closed, and not because this server closed it. */
  | { readonly type: 'disconnected'; readonly server: Incarnation }
  /**
   * Initial members that were missing at bootstrap have connected. The core fills in their incarnations, so that their votes and
   * acknowledgements count.
   */
  | { readonly type: 'met'; readonly members: readonly KnownMember[] }
  /** This server should not lead now, because its disk or event loop stalled, or it cannot read its data. */
  | { readonly type: 'unfit' }
