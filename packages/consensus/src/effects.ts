import type { LogIndex, MemberId, Term } from '@copycat/utils'
import type { AcknowledgedEntry, HardState, Incarnation, LogPosition } from '@copycat/raft-types'
import type { BlockRange, InstallSnapshotRequest, RaftMessage } from './messages.ts'

/**
 * The id of a `persist` effect. Ids ascend from 1.
 * @experimental
 */
export type PersistId = number

/** Counts the truncations of the log. A write that began before one must not mark the replacing entries as durable. */
export type Epoch = number

/** The Raft role of a server. */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/**
 * Tells the driver to write to disk, as one write: first term and vote if `hardState` is set; then truncate the log if
 * `truncateFrom` is set, or empty it if `resetTo` is set; then append the blocks.
 * @experimental
 */
export interface PersistEffect {
  readonly type: 'persist'
  readonly id: PersistId
  readonly epoch: Epoch
  readonly hardState?: HardState
  readonly truncateFrom?: LogIndex
  /** An installed snapshot replaces the whole log, which goes on after this entry. */
  readonly resetTo?: LogPosition
  readonly blocks: readonly BlockRange[]
}

/**
 * Tells the driver to send `message`: at once or, if `after` is set, when the persist effect with that id is durable.
 * @experimental
 */
export interface SendEffect {
  readonly type: 'send'
  readonly to: Incarnation
  readonly message: RaftMessage
  readonly after?: PersistId
}

/**
 * Send entries from `fromIndex` on in an AppendEntriesRequest with these fields: at most `maxBytes` bytes, but at least one
 * entry. Then give the core a `sent` input. Until then the core asks for no further entries for this server.
 * @experimental
 */
export interface ReplicateEffect {
  readonly type: 'replicate'
  readonly to: Incarnation
  readonly term: Term
  readonly fromIndex: LogIndex
  readonly prevLogTerm: Term
  readonly maxBytes: number
  readonly commitIndex: LogIndex
  readonly round: number
}

/**
 * Send one chunk of the snapshot that ends at `lastIndex`, from `offset` on, in an InstallSnapshotRequest with this term and
 * round. If `lastIndex` is 0, or if that snapshot is gone, send the newest one from its start. Then give the core a
 * `snapshotSent` input. Until then the core asks for nothing else for this server.
 * @experimental
 */
export interface SendSnapshotEffect {
  readonly type: 'sendSnapshot'
  readonly to: Incarnation
  readonly term: Term
  readonly lastIndex: LogIndex
  readonly offset: number
  readonly round: number
}

/**
 * Store the chunk that came with `request`, the message of this step. When the file is whole and durable, put its state in place
 * of the old one and give the core a `snapshotInstalled` input, unless entries up to `lastIndex` are applied by then. In any case
 * give it one `snapshotReceived` input at the end. Until then the core asks to store no other chunk.
 * @experimental
 */
export interface ReceiveSnapshotEffect {
  readonly type: 'receiveSnapshot'
  readonly from: Incarnation
  readonly request: InstallSnapshotRequest
}

/** Everything up to `through` is committed. Apply it, then give the core an `applied` input. */
export interface ApplyEffect {
  readonly type: 'apply'
  readonly through: LogIndex
}

/**
 * Answer every read request up to `through`: leadership was confirmed after these requests had come, and their read index is
 * applied.
 */
export interface ReadReadyEffect {
  readonly type: 'readReady'
  readonly through: number
}

/**
 * The role, the term or the known leader changed.
 * @experimental
 */
export interface RoleEffect {
  readonly type: 'role'
  readonly role: Role
  readonly term: Term
  /** The leader of the term, if it is known. */
  readonly leader: MemberId | undefined
}

/**
 * This server transfers leadership to `to`. Accept no new commands until the next effect of this type, or until a role effect
 * says that this server no longer leads. `to` is undefined when the attempt has ended and this server goes on leading.
 */
export interface TransferEffect {
  readonly type: 'transfer'
  readonly to: MemberId | undefined
}

/**
 * This server has acknowledged `entry` and has lost it, so its directory is an old copy, or its disk has lost writes. The other
 * servers have a leader and a majority. Quarantine the files, and rejoin as a new incarnation. The effect is repeated as long as
 * the leader is heard.
 */
export interface LostWritesEffect {
  readonly type: 'lostWrites'
  readonly entry: AcknowledgedEntry
}

/**
 * What the driver must do, in this order:
 * 1. start every `persist`; persists become durable in the order of their ids;
 * 2. carry out each `send` without `after`, each `replicate` and each `sendSnapshot`; a `send` with `after` leaves when that
 *    persist is durable;
 * 3. carry out `receiveSnapshot`, `apply`, `readReady`, `transfer`, `role` and `lostWrites`.
 * @experimental
 */
export type Effect =
  | PersistEffect
  | SendEffect
  | ReplicateEffect
  | SendSnapshotEffect
  | ReceiveSnapshotEffect
  | ApplyEffect
  | ReadReadyEffect
  | TransferEffect
  | RoleEffect
  | LostWritesEffect
