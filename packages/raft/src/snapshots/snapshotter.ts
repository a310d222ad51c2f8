import type { RaftCore } from '@copycat/consensus'
import type { ReplicatedState } from '@copycat/replicated-state'
import type { Log, SnapshotStore, SnapshotWriter, StoredSnapshot } from '@copycat/storage'
import { ClosedError, type Context, type Logger, type LogIndex } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { TimeSlice } from '@copycat/utils/flow'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Driver } from '../replication/driver.ts'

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
 * While a follower catches up, the log may grow to this multiple of the size at which a snapshot is normally due. Compacting
 * earlier would make the follower start again.
 */
const maxCatchUpFactor = 8

/** Chunks are written for `maxSliceMillis` milliseconds at a time. A pause of `pausePart` times that length follows. */
const maxSliceMillis = 4
const pausePart = 2

/**
 * Under load, a slice of snapshot writing lasts as long as was spent applying entries since the previous slice, up to this many
 * milliseconds. Otherwise a busy server would take long to finish, and a restart would have to replay everything that arrived
 * meanwhile.
 */
const maxBusySliceMillis = 16

/** Milliseconds until a snapshot is tried again that could not be written. */
const retryMillis = 10_000

/** Milliseconds between two checks whether a logged hash covers a finished snapshot. */
const confirmationMillis = 50

/**
 * A snapshot that only frees space waits at least `minCooldownMillis` after the last one, and at least `cooldownFactor` times as
 * long as that one took. This keeps the cost low when space stays short for a long time.
 */
const minCooldownMillis = 2_000
const cooldownFactor = 20

/** Why the last snapshot could not be taken. */
export interface SnapshotFailure {
  readonly error: unknown
  /** The monotonic time of the first of the consecutive failures. */
  readonly since: number
}

/** What a {@link Snapshotter} reads and writes. */
export interface SnapshotSource {
  readonly state: ReplicatedState
  readonly log: Log
  readonly snapshots: SnapshotStore
  /** The log's files must grow by this many bytes before a snapshot is worth taking, however small the state is. */
  readonly snapshotThresholdBytes: number
}

/**
 * Takes snapshots while the server goes on serving, and then compacts the log (dissertation §5.1). Each server decides when by
 * itself.
 */
export class Snapshotter {
  private readonly source: SnapshotSource
  private readonly core: RaftCore
  private readonly driver: Driver
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  private readonly logger: Pick<Logger, 'info' | 'warn'>
  /** A snapshot is being written, or old files are being removed. */
  private isBusy = false
  private isStopped = false
  /**
   * The chunks that are left to write. Nothing else may refer to them: even a finished generator keeps its arguments, and so the
   * captured state, in memory.
   */
  private capture: Iterator<Uint8Array> | undefined
  /** Whether the latest snapshot was abandoned. Its file may lack chunks, so it must never be published. */
  private isAbandoned = false
  /** Whether a snapshot is owed. Until it is stored, one is due, and {@link freeMemory} leaves it alone. */
  private mustFinish = false
  /** The total milliseconds spent applying entries when the last snapshot began. Time beyond it estimates a restart's replay. */
  private coveredMillis = 0
  /** Bytes of memory that the state takes, and the most that it has taken since the last snapshot began. */
  private readonly memory = { latest: 0, most: 0 }
  private lastFailure: SnapshotFailure | undefined
  /**
   * Monotonic times: a failed snapshot is not retried before `retryAt`, and none is taken just to free disk space before
   * `cooldownUntil`.
   */
  private retryAt = -Infinity
  private cooldownUntil = -Infinity
  /** Monotonic time at which the last snapshot was finished. */
  private takenAt = -Infinity
  /** Whether {@link expedite} was called since the last snapshot began. */
  private isExpedited = false
  /** Whether the disk is low on space. */
  private isSpaceShort = false
  /** Whether the disk is close to being low on space. */
  private isSpaceTight = false
  /** The oldest snapshot that `removeOld` last left on disk. If it is also the newest, there is nothing left to remove. */
  private lastLeft: StoredSnapshot | undefined
  /** One function for each running pause, with which {@link stop} ends it early. */
  private readonly pauses = new Set<() => void>()

  constructor(
    source: SnapshotSource,
    core: RaftCore,
    driver: Driver,
    {
      context,
      logger,
    }: { readonly context: Pick<Context, 'monotonic' | 'timer'>; readonly logger: Pick<Logger, 'info' | 'warn'> },
  ) {
    this.source = source
    this.core = core
    this.driver = driver
    this.context = context
    this.logger = logger
  }

  /** Why there is no newer snapshot, if the last attempt failed. */
  get failure(): SnapshotFailure | undefined {
    return this.lastFailure
  }

  /** Whether a snapshot has chunks left to write. Until the last one, it keeps the captured state in memory. */
  get isWriting(): boolean {
    return this.capture !== undefined
  }

  /** Entries were applied: takes a snapshot if the log has grown enough since the last one. */
  takeIfDue(): void {
    if (!this.isBusy && !this.isStopped && this.isDue()) void this.take()
  }

  /** Retries the snapshot that is due after `ignoreHashesBefore` took effect, because an idle cluster applies no entry. */
  coverIgnoredHashes(): void {
    if (this.hasIgnoredHashes) this.takeIfDue()
  }

  /** Called after the state's memory was measured, with its size in bytes. A state that has shrunk may make a snapshot due. */
  handleMemoryCounted(bytes: number): void {
    this.memory.latest = bytes
    this.memory.most = Math.max(this.memory.most, bytes)
    this.takeIfDue()
  }

  /**
   * While space is short, snapshots are taken even if the log has grown little. After a deletion, only a
   * snapshot makes the files smaller and shows how small the state has become.
   * @param isTight whether the disk would be short of space soon. Acting now saves clients from being refused.
   */
  setSpacePressure(isSpaceShort: boolean, isTight: boolean = false): void {
    this.isSpaceShort = isSpaceShort
    // While a follower catches up, it needs the old log and snapshot. Keep them until disk space is actually low.
    this.isSpaceTight = isTight && this.core.neededFrom === Infinity
    if (!this.wantsSpace || this.isBusy || this.isStopped) return

    // Remove older snapshots and log files first, because the next snapshot may not fit on the disk otherwise.
    if (this.source.snapshots.stored[0] !== this.lastLeft && this.isNewestApplied) void this.releaseSpare()
    else this.takeIfDue()
  }

  /** Signals that the next snapshot will free space. If space is low, it then waits only for the minimum cooldown. */
  expedite(): void {
    this.isExpedited = true
  }

  /** Abandons the snapshot that is being written. It would keep the old state in memory while the leader's is installed. */
  stateDropped(): void {
    if (this.isWriting) cover('snapshotter.abandoned')
    this.abandon()
  }

  /**
   * Abandons the snapshot that is being written, because the deleted data in it takes too much memory. It never does so twice in
   * a row, or while the disk is short of space: without snapshots the log would grow without end.
   * @returns whether it did.
   */
  freeMemory(): boolean {
    if (!this.isWriting || this.mustFinish || this.isSpaceShort) return false

    this.mustFinish = true
    this.abandon()
    return true
  }

  stop(): void {
    this.isStopped = true
    for (const end of [...this.pauses]) end()
  }

  /**
   * Resolves with a snapshot that includes the entry at `index`, and takes one if necessary.
   * @throws (rejects) the error that prevented the snapshot.
   */
  async ensureCovering(index: LogIndex): Promise<StoredSnapshot> {
    const { state, snapshots } = this.source
    for (;;) {
      const [newest] = snapshots.stored
      if (newest !== undefined && newest.index >= index) return newest
      if (this.isStopped) throw new ClosedError('the server was closed', { outcome: 'not-applied' })

      if (this.isBusy || state.isInstalling || state.lastApplied < index) await this.pause()
      else {
        await this.take()
        if (this.lastFailure !== undefined) throw this.lastFailure.error
      }
    }
  }

  /** The stored snapshot whose last entry is `index`, unless it has been removed. */
  storedAt(index: LogIndex): StoredSnapshot | undefined {
    return this.source.snapshots.stored.find((snapshot) => snapshot.index === index)
  }

  /** Takes a snapshot to replace the newest one, which is corrupt. Sets {@link failure} if that is not possible. */
  async renew(): Promise<void> {
    await this.take(true)
  }

  /**
   * Takes a snapshot now, and records in {@link failure} if that fails.
   * @param isCorrupt whether the newest snapshot is corrupt, and must be replaced even if nothing was applied since.
   */
  private async take(isCorrupt: boolean = false): Promise<void> {
    const { state, snapshots } = this.source
    const { lastApplied } = state
    if (this.isBusy || state.isInstalling || (!isCorrupt && lastApplied <= (snapshots.stored[0]?.index ?? 0))) return

    this.isBusy = true
    this.mustFinish ||= isCorrupt
    this.coveredMillis = state.turn.totalMillis
    this.memory.most = this.memory.latest
    this.isExpedited = false

    const wereHashesIgnored = this.hasIgnoredHashes
    const start = this.context.monotonic()
    try {
      const stored = await this.write({ index: lastApplied, term: this.core.term(lastApplied) }, isCorrupt)
      if (stored === undefined) return

      this.lastFailure = undefined
      this.mustFinish = false
      const millis = Math.round(this.context.monotonic() - start)
      this.takenAt = this.context.monotonic()
      this.cooldownUntil = this.takenAt + Math.max(minCooldownMillis, cooldownFactor * millis)
      this.logger.info(`took a snapshot of ${stored.size} bytes at entry ${stored.index} in ${millis} ms`)

      // A follower that replayed the ignored hashes would stop, unless it had the option too.
      if (wereHashesIgnored && !this.isStopped) this.driver.step({ type: 'compacted', through: stored.index })
      await this.removeOld()
    } catch (error) {
      cover('snapshotter.failed')
      if (this.isStopped) return

      if (this.lastFailure === undefined) this.logger.warn('no snapshot can be taken, so the log keeps growing', error)
      this.retryAt = this.context.monotonic() + retryMillis
      this.lastFailure = { error, since: this.lastFailure?.since ?? this.context.monotonic() }
    } finally {
      this.isBusy = false
    }
  }

  private abandon(): void {
    this.isAbandoned = true
    this.releaseCapture()
  }

  private releaseCapture(): void {
    this.capture?.return?.()
    this.capture = undefined
  }

  /** Whether the log after the newest snapshot has hashes that were ignored. A restart would still need `ignoreHashesBefore`. */
  private get hasIgnoredHashes(): boolean {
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

  private get wantsSpace(): boolean {
    return this.isSpaceShort || this.isSpaceTight
  }

  /** False while a snapshot of the leader is stored, but not installed yet. The log must stay as it is until then. */
  private get isNewestApplied(): boolean {
    const { snapshots, state } = this.source
    return (snapshots.stored[0]?.index ?? Infinity) <= state.lastApplied
  }

  /**
   * Removes older snapshots and log files. Verifies the newest snapshot first, because it may have been corrupted since it was
   * written.
   */
  private async releaseSpare(): Promise<void> {
    this.isBusy = true
    try {
      await this.source.snapshots.stored[0]!.verify()
      if (!this.isStopped) await this.removeOld()
    } catch (error) {
      if (!this.isStopped) this.logger.info('older snapshots cannot be removed now', error)
    } finally {
      this.isBusy = false
    }

    this.takeIfDue()
  }

  /** Simulations may use less than `snapshotThresholdBytes`, because their runs write too little to reach it. */
  private get minLogBytes(): number {
    return buggify('snapshotter.small-log') ? smallLogBytes : this.source.snapshotThresholdBytes
  }

  private isDue(): boolean {
    const { log, snapshots, state } = this.source
    const newest = snapshots.stored[0]
    const covered: LogIndex = newest?.index ?? 0
    if (state.lastApplied <= covered) return false

    const now = this.context.monotonic()
    if (now < this.retryAt) return false
    if (buggify('snapshotter.early')) return true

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

    const { usualLogBytes } = this
    const bytes = log.spaceFrom(covered + 1)
    if (this.isSpaceTight && bytes > tightLogBytes && (isCooledDown || bytes > (newest?.size ?? 0))) return true

    const maxReplayMillis = Math.max(minReplayMillis, (newest?.size ?? 0) / bytesPerReplayMilli)
    const { latest, most } = this.memory
    const isReplaySlow = state.turn.totalMillis - this.coveredMillis > maxReplayMillis
    const hasShrunk = most - latest > Math.max(latest, minShrunkBytes)
    const slowsRestart = isReplaySlow || hasShrunk
    if (bytes <= usualLogBytes && !this.mustFinish && !slowsRestart) return false

    // Postpone the snapshot while a follower catches up, because it still needs the current snapshot and the log after it.
    return this.core.neededFrom === Infinity || bytes > this.catchUpFactor * usualLogBytes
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

  private get catchUpFactor(): number {
    return buggify('snapshotter.impatient') ? 0 : maxCatchUpFactor
  }

  /**
   * The first entry that is kept for followers which catch up, or Infinity. The leader stops retaining entries when they take too
   * much space: a follower with a full disk would never finish, and would fill this disk too. It gets a newer snapshot later.
   */
  private get neededFrom(): LogIndex {
    const { neededFrom } = this.core
    if (neededFrom === Infinity) return neededFrom

    const isTooMuch = this.isSpaceShort || this.source.log.spaceFrom(neededFrom) > this.catchUpFactor * this.usualLogBytes
    if (isTooMuch) cover('snapshotter.gives-up-on-a-follower')
    return isTooMuch ? Infinity : neededFrom
  }

  /**
   * Writes and publishes a snapshot.
   * @returns undefined if the server stops meanwhile, or the snapshot is abandoned.
   */
  private async write(position: LogPosition, isUrgent: boolean): Promise<StoredSnapshot | undefined> {
    const { state, snapshots } = this.source
    // The chunks are a point-in-time view: entries that are applied from now on do not affect them.
    this.capture = state.snapshot()
    this.isAbandoned = false
    const isOver = (): boolean => this.isStopped || this.isAbandoned

    let writer: SnapshotWriter | undefined
    try {
      writer = await snapshots.create(position)
      if (isOver()) return undefined

      let millis = maxSliceMillis
      while (!this.writeSlice(writer, millis)) {
        const { totalMillis } = state.turn
        await this.pause()
        if (isOver()) return undefined
        millis = Math.max(maxSliceMillis, Math.min(state.turn.totalMillis - totalMillis, maxBusySliceMillis))
      }
      this.releaseCapture()

      // Wait for a matching hash, so that a rollback finds correct files. When space is low or a follower needs the snapshot, do
      // not wait: the hash is a log entry, which might then never commit.
      while (!isUrgent && !this.isSpaceShort && !state.hashes.covers(position.index)) {
        cover('snapshotter.waits-for-hash')
        await this.pause(confirmationMillis)
        if (isOver()) return undefined
      }

      const written = writer
      writer = undefined
      return await written.publish()
    } finally {
      this.releaseCapture()
      await writer?.discard()
    }
  }

  /**
   * Writes snapshot chunks for up to `millis` milliseconds.
   * @returns whether the last chunk is written.
   */
  private writeSlice(writer: SnapshotWriter, millis: number): boolean {
    const slice = new TimeSlice(this.context, buggify('snapshotter.short-slice') ? 0 : millis)
    slice.begin()

    do {
      const step = this.capture!.next()
      if (step.done === true) return true
      writer.append(step.value)
      slice.measure()
    } while (!slice.isOver)
    return false
  }

  private pause(millis: number = pausePart * maxSliceMillis): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        this.pauses.delete(end)
        resolve()
      }

      const timer = this.context.timer(this.context.monotonic() + millis, end)
      this.pauses.add(end)
    })
  }

  /** Removes the snapshots and the part of the log that nobody needs any more. */
  private async removeOld(): Promise<void> {
    const { log, snapshots } = this.source
    const [, older] = snapshots.stored
    // A single voter always prefers to keep a spare, because no other voter could replace a corrupt snapshot.
    const isAlone = this.core.configuration.servers.filter(({ role }) => role === 'voter').length === 1
    const isSpare =
      older !== undefined
      && !this.wantsSpace
      && (isAlone
        || log.spaceFrom(older.index + 1) <= spareLogs * Math.min(this.usualLogBytes, smallStateFactor * this.minLogBytes))

    const { neededFrom } = this
    if (!this.isNewestApplied) return

    if (neededFrom === Infinity) await snapshots.retain(isSpare ? 2 : 1)
    const oldest = snapshots.stored.at(-1)!
    if (neededFrom === Infinity) this.lastLeft = oldest

    const before = log.start.index
    log.compact(Math.min(oldest.index, neededFrom - 1))
    if (log.start.index > before) this.driver.step({ type: 'compacted', through: log.start.index })
  }
}
