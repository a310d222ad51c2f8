import type { RaftCore } from '@copycat/consensus'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { Log, SnapshotStore } from '@copycat/storage'
import type { Context, LogIndex } from '@copycat/utils'
import { buggify, cover } from '@copycat/utils/instruments'

/** Replaces `snapshotThresholdBytes` in simulations, whose runs are too short to write that much. */
export const smallLogBytes: number = 4 * 1024

/** Replaces `snapshotThresholdBytes` when the disk is about to run low on space. */
const tightLogBytes = 1024 * 1024

/** The log may grow to this multiple of the last snapshot, but not beyond this multiple of `snapshotThresholdBytes`. */
const smallStateFactor = 4

/** The previous snapshot is kept as a spare while the log after it is at most this many times `snapshotThresholdBytes`. */
const spareLogs = 2

/**
 * A snapshot is also due when the log since the last one took long to apply, because a restart would take as long again. The
 * threshold is 500 ms, or 1 ms per 10,000 bytes of the last snapshot if that is more: 10 s for a snapshot of 100 MB.
 */
const minReplayMillis = 500
const bytesPerReplayMilli = 10_000

/**
 * A snapshot is also due when the state has shrunk by half, and by at least this many bytes. Otherwise a restart would rebuild
 * all the deleted data first.
 */
const minShrunkBytes = 16 * 1024 * 1024

/**
 * While a follower catches up, the log may grow to this multiple of the last snapshot, or of `snapshotThresholdBytes` if that is
 * more. Compacting earlier would make the follower start again.
 */
const maxCatchUpFactor = 8

/** Milliseconds until a snapshot is tried again that could not be written. */
const retryMillis = 10_000

/**
 * A snapshot that only frees space waits at least `minCooldownMillis` after the last one, and at least `cooldownFactor` times as
 * long as that one took. This keeps the cost low when space stays short for a long time.
 */
const minCooldownMillis = 2_000
const cooldownFactor = 20

/** What a `Snapshotter` reads and writes. */
export interface SnapshotSource {
  readonly state: ReplicatedState
  readonly log: Log
  readonly snapshots: SnapshotStore
  /** The log's files must grow by this many bytes before a snapshot is worth taking, however small the state is. */
  readonly snapshotThresholdBytes: number
}

/** Decides when a snapshot is due, and which older snapshots and entries to keep. */
export class SnapshotPolicy {
  private readonly source: SnapshotSource
  private readonly core: RaftCore
  private readonly context: Pick<Context, 'monotonic'>
  /** Whether a snapshot is owed. Until it is stored, one is due, and it is not abandoned to free memory. */
  mustFinish = false
  /** The total milliseconds spent applying entries when the last snapshot began. Time beyond it estimates a restart's replay. */
  private coveredMillis = 0
  /** Bytes of memory that the state takes, and the most that it has taken since the last snapshot began. */
  private readonly memory = { latest: 0, most: 0 }
  /**
   * Monotonic times: a failed snapshot is not retried before `retryAt`, and none is taken just to free disk space before
   * `cooldownUntil`.
   */
  private retryAt = -Infinity
  private cooldownUntil = -Infinity
  /** Monotonic time at which the last snapshot was finished. */
  private takenAt = -Infinity
  /** Whether the next snapshot is known to free space. */
  isExpedited = false
  /** Whether the disk is low on space. */
  isSpaceShort = false
  /** Whether the disk is close to being low on space. */
  private isSpaceTight = false

  constructor(source: SnapshotSource, core: RaftCore, context: Pick<Context, 'monotonic'>) {
    this.source = source
    this.core = core
    this.context = context
  }

  recordMemory(bytes: number): void {
    this.memory.latest = bytes
    this.memory.most = Math.max(this.memory.most, bytes)
  }

  setSpacePressure(isSpaceShort: boolean, isTight: boolean): void {
    this.isSpaceShort = isSpaceShort
    // While a follower catches up, it needs the old log and snapshot. Keep them until disk space is actually low.
    this.isSpaceTight = isTight && this.core.neededFrom === Infinity
  }

  /** @param isCorrupt whether the snapshot replaces a corrupt one. */
  recordBegun(isCorrupt: boolean): void {
    this.mustFinish ||= isCorrupt
    this.coveredMillis = this.source.state.turn.totalMillis
    this.memory.most = this.memory.latest
    this.isExpedited = false
  }

  recordTaken(millis: number): void {
    this.mustFinish = false
    this.takenAt = this.context.monotonic()
    this.cooldownUntil = this.takenAt + Math.max(minCooldownMillis, cooldownFactor * millis)
  }

  recordFailed(): void {
    this.retryAt = this.context.monotonic() + retryMillis
  }

  /** Whether the snapshot before the newest one should stay. */
  get keepsSpare(): boolean {
    const { log, snapshots } = this.source
    const [, older] = snapshots.stored
    // A single voter always prefers to keep a spare, because no other voter could replace a corrupt snapshot.
    const isAlone = this.core.configuration.servers.filter(({ role }) => role === 'voter').length === 1
    return (
      older !== undefined
      && !this.wantsSpace
      && (isAlone
        || log.spaceFrom(older.index + 1) <= spareLogs * Math.min(this.usualLogBytes, smallStateFactor * this.minLogBytes))
    )
  }

  /** Whether the log after the newest snapshot has hashes that were ignored. A restart would still need `ignoreHashesBefore`. */
  get hasIgnoredHashes(): boolean {
    const { state, snapshots } = this.source
    return state.hashes.ignoredAt > (snapshots.stored[0]?.index ?? 0)
  }

  /**
   * Whether the server is still applying the log with which it started. Only entries that can be applied now count: a leader may
   * replace the end of that log with fewer entries, and a quiet cluster would then never reach its old length.
   */
  private get isReplaying(): boolean {
    const { state, log } = this.source
    return state.lastApplied < Math.min(state.replayedThrough, this.core.commitIndex, log.lastIndex)
  }

  get wantsSpace(): boolean {
    return this.isSpaceShort || this.isSpaceTight
  }

  /** Simulations may use less than `snapshotThresholdBytes`, because their runs write too little to reach it. */
  private get minLogBytes(): number {
    return buggify('snapshot-policy.small-log') ? smallLogBytes : this.source.snapshotThresholdBytes
  }

  isDue(): boolean {
    const { log, snapshots, state } = this.source
    const newest = snapshots.stored[0]
    const covered: LogIndex = newest?.index ?? 0
    if (state.lastApplied <= covered) return false

    const now = this.context.monotonic()
    if (now < this.retryAt) return false
    if (buggify('snapshot-policy.early')) return true

    // A snapshot in the middle of the replay would delay the start, and would leave most of the log that made it due.
    if (this.isReplaying && !this.mustFinish) return false
    // The first entry of the current term follows all hashes of earlier leaders.
    if (this.hasIgnoredHashes && now >= this.cooldownUntil && this.core.term(state.lastApplied) === this.core.currentTerm)
      return true

    const isCooledDown = now >= (this.isExpedited ? this.takenAt + minCooldownMillis : this.cooldownUntil)
    if (this.isSpaceShort && isCooledDown) {
      cover('snapshotter.frees-space')
      return true
    }

    const bytes = log.spaceFrom(covered + 1)
    if (this.isSpaceTight && bytes > tightLogBytes && (isCooledDown || bytes > (newest?.size ?? 0))) return true

    const maxReplayMillis = Math.max(minReplayMillis, (newest?.size ?? 0) / bytesPerReplayMilli)
    const { latest, most } = this.memory
    const isReplaySlow = state.turn.totalMillis - this.coveredMillis > maxReplayMillis
    const hasShrunk = most - latest > Math.max(latest, minShrunkBytes)
    const slowsRestart = isReplaySlow || hasShrunk
    if (bytes <= this.usualLogBytes && !this.mustFinish && !slowsRestart) return false

    // Postpone the snapshot while a follower catches up, because it still needs the current snapshot and the log after it.
    return this.core.neededFrom === Infinity || bytes > this.catchUpBytes
  }

  /**
   * Bytes of log growth after which a snapshot is normally due: at least `minLogBytes`, and the size of the last snapshot. That
   * keeps write amplification at about two. A smaller state gets a log of several times its size, because writing it again after
   * every few megabytes would take a busy server's time, and such a log is still quick to read.
   */
  private get usualLogBytes(): number {
    const { minLogBytes } = this
    const snapshotBytes = this.source.snapshots.stored[0]?.size ?? 0
    return Math.max(minLogBytes, snapshotBytes, smallStateFactor * Math.min(snapshotBytes, minLogBytes))
  }

  private get catchUpBytes(): number {
    if (buggify('snapshot-policy.impatient')) return 0
    return maxCatchUpFactor * Math.max(this.minLogBytes, this.source.snapshots.stored[0]?.size ?? 0)
  }

  /**
   * The first entry that is kept for followers which catch up, or Infinity. The leader stops retaining entries when they take too
   * much space: a follower with a full disk would never finish, and would fill this disk too. It gets a newer snapshot later.
   */
  get neededFrom(): LogIndex {
    const { neededFrom } = this.core
    if (neededFrom === Infinity) return neededFrom

    const isTooMuch = this.isSpaceShort || this.source.log.spaceFrom(neededFrom) > this.catchUpBytes
    if (isTooMuch) cover('snapshotter.gives-up-on-a-follower')
    return isTooMuch ? Infinity : neededFrom
  }
}
