import type { LogIndex, MemberId } from '@copycat/utils'
import type { AcknowledgedEntry, HardState } from '@copycat/raft-types'
import type { Log, LogEvents } from '../log/log.ts'
import type { SnapshotStore } from '../snapshot/snapshot-store.ts'
import type { DiskPressure, DiskStatus } from './disk-needs.ts'

/** An initial member with its incarnation. A member whose directory is wiped comes back as another incarnation. */
export interface InitialMember {
  readonly id: MemberId
  /**
   * The random id of the member's data directory: 16 lower-case hexadecimal digits. Empty if this server does not know it yet.
   */
  readonly incarnation: string
}

/**
 * The first configuration of a cluster. Each initial member stores it after a handshake with all others, or with a majority if
 * the operator allows that.
 */
export interface BootstrapRecord {
  /** 32 lower-case hexadecimal digits, derived from the members that were known at the bootstrap. */
  readonly clusterId: string
  /** Ascending by id. */
  readonly members: readonly InitialMember[]
  /** When the cluster was bootstrapped, in milliseconds since 1970 by the clock of an initial member. Absent: unknown. */
  readonly bootstrappedAt?: number
  /** Set only for a cluster that was restored from a backup: all entries that this cluster logged come after this index. */
  readonly restoredAtIndex?: LogIndex
}

/** The member that a directory belongs to. */
export interface Identity {
  readonly memberId: MemberId
  readonly incarnation: string
  /** Undefined until the cluster is bootstrapped. */
  readonly bootstrap: BootstrapRecord | undefined
  /**
   * Set if this member has stopped because an older cluster also lists it as a member: the id of that cluster. It is the member's
   * own cluster id if the directory is an old copy from when it was the only voter.
   */
  readonly conflictingClusterId?: string
}

/** The directory of one member, locked for this process. */
export interface MemberStorage extends AsyncDisposable {
  readonly identity: Identity
  readonly hardState: HardState
  /** What an earlier process stored with {@link storeAcknowledged}. It is empty until {@link openLog} has resolved. */
  readonly acknowledged: readonly AcknowledgedEntry[]
  /** The path of the directory, for messages. */
  readonly location: string
  /** How full the disk is. Measured once a second, and whenever the log or a snapshot creates a file. */
  readonly pressure: DiskPressure
  /** The {@link pressure} with the numbers that lead to it. */
  readonly disk: DiskStatus
  /** Set while a file operation waits for descriptors or memory: a message that names the system's error. */
  readonly shortage: string | undefined
  /** Sets the one listener that is called after each measurement of the free space. */
  onMeasured(listener: () => void): void
  /**
   * Stores the bootstrap record. Durable when the promise resolves.
   * @throws {InvariantError} when another one is stored already.
   */
  storeBootstrap(bootstrap: BootstrapRecord): Promise<void>
  /**
   * Stores the incarnations of initial members that were not known yet. Known ones never change. Call it after
   * {@link storeBootstrap}. Calls may overlap.
   * @returns the stored bootstrap record, once it is durable.
   */
  storeInitialMembers(members: readonly InitialMember[]): Promise<BootstrapRecord>
  /**
   * Stores whether the cluster has other voters. If it has none, these files may be the only copy of the data, and
   * `Storage.resetAndRejoin` refuses to quarantine them. Call it only after the member has caught up with a leader, because
   * `true` also allows an earlier quarantine to be deleted. Calls may overlap.
   */
  storeHasOthers(hasOtherVoters: boolean): Promise<void>
  /**
   * Stores `Identity.conflictingClusterId`. Durable when this promise or the one from {@link close} resolves. Calls may
   * overlap.
   */
  storeConflict(clusterId: string): Promise<void>
  /**
   * Stores which entries each server is known to have acknowledged. This survives a restart of the process, but is not synced: a
   * power cut may lose the last half minute, or everything. Never throws, even if the disk is full.
   */
  storeAcknowledged(entries: readonly AcknowledgedEntry[]): void
  /**
   * Stores term and vote. Calls `done` when they are durable, or with the error. After an error, every later call fails too.
   * Calls must not overlap: wait for `done`.
   */
  storeHardState(hardState: HardState, done: (error: Error | undefined) => void): void
  /**
   * Opens the log and verifies it. Call it once, after {@link storeBootstrap}.
   * @throws (rejects) {StorageCorruptionError} when an entry that may have been acknowledged is corrupt. The member must then
   * neither vote nor acknowledge entries.
   */
  openLog(events?: LogEvents): Promise<Log>
  /** The snapshots of the replicated state. Usable once {@link openLog} has resolved. */
  readonly snapshots: SnapshotStore
  /** Closes all files and releases the lock. */
  close(): Promise<void>
}
