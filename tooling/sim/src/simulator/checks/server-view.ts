import type { RaftCore, Role } from '@copycat/consensus'
import type { Block, Incarnation } from '@copycat/raft-types'
import type { LogIndex, Term } from '@copycat/utils'
import type { Log } from '@copycat/storage'
import { durableVote, type DurableVote, folderOf, isWholeSnapshot, nothingHeld, snapshotNames } from '../../env/index.ts'
import { cover } from '@copycat/utils/instruments'
import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import type { CommittedHistory } from './committed-history.ts'
import { DurableLog } from './durable-log.ts'
import { MirrorLog } from './entry-chain.ts'
import type { CheckedMachine } from '../workload/store-machine.ts'

const metaPath = `${dataDirectory}/meta`
const snapshotsPath = `${dataDirectory}/snapshots`
/** While this file exists, the member is moving its other files to quarantine, and finishes that after a restart if necessary. */
const nextIdentityPath = `${dataDirectory}/identity.next`

/** A snapshot that a leader has begun to send. */
export interface OfferedSnapshot {
  readonly term: Term
  /** Bytes of the whole file. */
  readonly size: number
}

/** What the checks know about one server: its current state, and its state at the previous check. */
export class ServerView {
  readonly server: SimServer
  readonly durable: DurableLog
  /** A copy of the log that the server has written or recovered since its last start. */
  readonly mirror: MirrorLog
  core: RaftCore | undefined
  /** Whether the server has ever run as a member of the cluster, also before a restart. */
  hasRun = false
  log: Log | undefined
  role: Role | undefined
  term: Term = 0
  commitIndex: LogIndex = 0
  applied: LogIndex = 0
  /** The log block that the server has applied only in part; it continues there in a later turn. */
  openBlock: Block | undefined
  /** The last index of the snapshot that the server installed most recently since its last start; 0 if none. */
  restoredAt: LogIndex = 0
  /** Whether the server has discarded its state, and is still installing a snapshot from the leader. */
  isInstalling = false
  /** The index just before the log's first entry, at the previous check. */
  logStart: LogIndex = 0
  /** Snapshots that leaders have begun to send to this server, by their last log index. */
  readonly offered: Map<LogIndex, OfferedSnapshot> = new Map()
  /** Snapshots that the server has sent as a leader, by their last log index. */
  readonly sent: Map<LogIndex, OfferedSnapshot> = new Map()
  /** The highest committed index up to which the leader's requests have shown that this server's log matches the leader's. */
  provenCommit: LogIndex = 0
  /** When each follower last answered this leader, by the server's own clock. */
  readonly heard: Map<Incarnation, number> = new Map()
  /** When this server was last elected, by its own clock. */
  electedAt = 0
  /** When its contact with a majority was last checked, by its own clock. */
  contactCheckedAt = 0
  /** Whether a follower has answered since the last check of the match indexes. */
  mustCheckMatch = false
  /** The highest term that the checks have seen on the server's disk, and the vote in that term. */
  held: DurableVote = nothingHeld
  /** The highest index that each follower has acknowledged in the term of this leader. */
  readonly proven: Map<Incarnation, LogIndex> = new Map()
  /** Whether the server had applied every committed entry at the previous check. */
  isUpToDate = false
  /** Whether the server has failed since its last start. A failed server does nothing but close. */
  hasFailed = false
  /** Whether a fault has ever replaced the server's disk by an older copy. */
  wasReverted = false
  /** Whether the member has a new incarnation that has not caught up yet. The old one's votes and entries are lost. */
  isReturning = false
  /** The disk's corruption count when the current incarnation began, so that only newer corruption counts. */
  private earlierCorruption = 0
  /** Whether the power was cut since the last recovery: unsynced writes may be lost. */
  hasLostPower = false

  /** The incarnation whose data the disk holds. Undefined before the first start, and between a wipe and the next start. */
  private diskOf: Incarnation | undefined
  private incarnation: Incarnation | undefined
  private readonly isCorrupt: () => boolean
  /** Cached term and vote on the disk. Undefined when the file may have changed since it was last read. */
  private knownVote: DurableVote | undefined
  /** Cached {@link snapshotIndex}. Undefined when the snapshot files may have changed since they were last read. */
  private knownSnapshot: LogIndex | undefined

  /** @param isCorrupt whether the server's disk may have lost something permanently. */
  constructor(server: SimServer, isCorrupt: () => boolean, { log, origin }: CommittedHistory) {
    this.mirror = new MirrorLog(origin)
    this.server = server
    this.isCorrupt = isCorrupt

    const { disk } = server
    this.durable = new DurableLog(
      (path) => disk.durableFile(path) !== undefined,
      (index) => this.mirror.term(index),
      { index: () => this.snapshotIndex, term: (index) => log.term(index) },
      origin,
    )

    disk.hooks.onWritten = (path, position, bytes, ticket) => this.durable.onWritten(path, position, bytes, ticket)
    disk.hooks.onDurable = (path, ticket) => {
      if (path === metaPath) this.knownVote = undefined
      this.durable.onDurable(path, ticket)
    }
    disk.hooks.onCorrupted = () => this.forget()

    disk.hooks.onRepaired = () => this.forget()
    disk.hooks.onSyncFailed = (path, after, through) => this.durable.onSyncFailed(path, after, through)
    disk.hooks.onRenamed = (from, to) => {
      if ([from, to].some((path) => folderOf(path) === snapshotsPath)) this.knownSnapshot = undefined
      if (from === metaPath) this.knownVote = undefined
      if (to === nextIdentityPath) disk.markUnrepairable()
      this.durable.onRenamed(from, to)
    }

    disk.hooks.onRemoved = (path) => {
      if (folderOf(path) === snapshotsPath) this.knownSnapshot = undefined
    }
    disk.hooks.onCreated = () => {
      this.knownVote = undefined
      this.durable.advance()
    }

    disk.hooks.onWiped = () => {
      this.diskOf = undefined
      this.durable.wiped()
    }
    disk.hooks.onReset = () => {
      this.hasLostPower = true
      this.forget()
      this.durable.powerLost()
    }
  }

  /**
   * Whether the server may have lost data, because its disk is old, empty or corrupt. Its earlier votes and acks are then not
   * checked.
   */
  get hasLost(): boolean {
    return this.wasReverted || this.isCorrupt()
  }

  /**
   * Whether a fault has replaced the server's disk. The checks then cannot know what the server should find. (On a disk that is
   * only corrupt, the server must notice the corruption or find everything.)
   */
  get hasAnotherDisk(): boolean {
    return this.wasReverted || this.server.disk.faultCounts.wipedDisk > 0
  }

  /** The term and vote that would survive a power cut now. */
  get vote(): DurableVote {
    this.knownVote ??= durableVote(this.server.disk.durableFile(metaPath))
    return this.knownVote
  }

  /** The last entry of the newest snapshot that would survive a power cut now; 0: there is none. */
  get snapshotIndex(): LogIndex {
    const { disk } = this.server
    this.knownSnapshot ??= snapshotNames(disk, snapshotsPath).find((snapshot) => isWholeSnapshot(disk, snapshot))?.index ?? 0
    return this.knownSnapshot
  }

  /** Reads the term and vote from the disk and remembers them: neither may ever go back. */
  readVote(): DurableVote {
    const { vote } = this
    if (vote.term > this.held.term || (vote.term === this.held.term && vote.vote !== undefined)) this.held = vote
    return vote
  }

  /**
   * Called when the server starts. With a new incarnation, it counts as a fresh server without votes or entries.
   * @returns whether it has a new incarnation.
   */
  started(core: RaftCore): boolean {
    const isAnother = this.incarnation !== undefined && this.incarnation !== core.incarnation
    this.core = core
    this.hasRun = true

    if (isAnother) {
      this.durable.wiped()
      this.isReturning = true
      this.earlierCorruption = this.corruption
      this.wasReverted = false
      this.held = nothingHeld
    }

    this.incarnation = core.incarnation
    this.diskOf = core.incarnation
    return isAnother
  }

  /** Whether the disk still holds the data of this incarnation. A removed member wipes its disk before it joins again. */
  hasDiskOf(incarnation: Incarnation): boolean {
    return this.diskOf === incarnation
  }

  /** Whether the disk has suffered no corruption since the current incarnation began. */
  get isSound(): boolean {
    return this.corruption === this.earlierCorruption
  }

  private get corruption(): number {
    const { bitRot, misdirectedWrite, lostFile, resurrectedFile, staleDisk, wipedDisk } = this.server.disk.faultCounts
    return bitRot + misdirectedWrite + lostFile + resurrectedFile + staleDisk + wipedDisk
  }

  /** Called when a fault has replaced the server's disk by an older copy. */
  reverted(): void {
    this.wasReverted = true
    this.held = nothingHeld
  }

  get machine(): CheckedMachine | undefined {
    return this.server.machine as unknown as CheckedMachine | undefined
  }

  /** Drops the cached vote and snapshot index, so that they are read from the disk again. */
  private forget(): void {
    this.knownVote = undefined
    this.knownSnapshot = undefined
  }

  /** Called when the server's process has ended. */
  ended(): void {
    if (this.isInstalling) cover('server-view.crash-while-installing')
    this.isInstalling = false
    this.core = undefined
    this.hasFailed = false
    this.log = undefined
    this.role = undefined
    this.openBlock = undefined

    this.heard.clear()
    this.proven.clear()
    this.offered.clear()
    this.sent.clear()
  }
}
