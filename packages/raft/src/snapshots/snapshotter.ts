import type { RaftCore } from '@copycat/consensus'
import type { SnapshotWriter, StoredSnapshot } from '@copycat/storage'
import { ClosedError, type Context, freeBytes, isDisposable, type Logger, type LogIndex } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { TimeSlice } from '@copycat/utils/flow'
import { buggify, cover } from '@copycat/utils/instruments'
import type { Driver } from '../replication/driver.ts'
import { SnapshotPolicy, type SnapshotSource } from './snapshot-policy.ts'

/** Chunks are written for `maxSliceMillis` milliseconds at a time. A pause of `pausePart` times that length follows. */
const maxSliceMillis = 4
const pausePart = 2

/**
 * Under load, a slice of snapshot writing lasts as long as was spent applying entries since the previous slice, up to this many
 * milliseconds. Otherwise a busy server would take long to finish, and a restart would have to replay everything that arrived
 * meanwhile.
 */
const maxBusySliceMillis = 16

/** Milliseconds between two checks whether a logged hash covers a finished snapshot. */
const confirmationMillis = 50

/** Why the last snapshot could not be taken. */
export interface SnapshotFailure {
  readonly error: unknown
  /** The monotonic time of the first of the consecutive failures. */
  readonly since: number
}

/**
 * Takes snapshots while the server goes on serving, and then compacts the log (dissertation §5.1). Each server has its own
 * {@link SnapshotPolicy}.
 */
export class Snapshotter {
  private readonly source: SnapshotSource
  private readonly core: RaftCore
  private readonly policy: SnapshotPolicy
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
  private lastFailure: SnapshotFailure | undefined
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
    this.policy = new SnapshotPolicy(source, core, context)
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
    if (!this.isBusy && !this.isStopped && this.policy.isDue()) void this.take()
  }

  /** Retries the snapshot that is due after `ignoreHashesBefore` took effect, because an idle cluster applies no entry. */
  coverIgnoredHashes(): void {
    if (this.policy.hasIgnoredHashes) this.takeIfDue()
  }

  /** Called after the state's memory was measured, with its size in bytes. A state that has shrunk may make a snapshot due. */
  handleMemoryCounted(bytes: number): void {
    this.policy.recordMemory(bytes)
    this.takeIfDue()
  }

  /**
   * While space is short, snapshots are taken even if the log has grown little. After a deletion, only a
   * snapshot makes the files smaller and shows how small the state has become.
   * @param isTight whether the disk would be short of space soon. Acting now saves clients from being refused.
   */
  setSpacePressure(isSpaceShort: boolean, isTight: boolean = false): void {
    this.policy.setSpacePressure(isSpaceShort, isTight)
    if (!this.policy.wantsSpace || this.isBusy || this.isStopped) return

    // Remove older snapshots and log files first, because the next snapshot may not fit on the disk otherwise.
    if (this.source.snapshots.stored[0] !== this.lastLeft && this.isNewestApplied) void this.releaseSpare()
    else this.takeIfDue()
  }

  /** Signals that the next snapshot will free space. If space is low, it then waits only for the minimum cooldown. */
  expedite(): void {
    this.policy.isExpedited = true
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
    if (!this.isWriting || this.policy.mustFinish || this.policy.isSpaceShort) return false

    this.policy.mustFinish = true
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
    this.policy.recordBegun(isCorrupt)

    const wereHashesIgnored = this.policy.hasIgnoredHashes
    const start = this.context.monotonic()
    try {
      const stored = await this.write({ index: lastApplied, term: this.core.term(lastApplied) }, isCorrupt)
      if (stored === undefined) return

      this.lastFailure = undefined
      const millis = Math.round(this.context.monotonic() - start)
      this.policy.recordTaken(millis)
      this.logger.info(`took a snapshot of ${stored.size} bytes at entry ${stored.index} in ${millis} ms`)

      // A follower that replayed the ignored hashes would stop, unless it had the option too.
      if (wereHashesIgnored && !this.isStopped) this.driver.step({ type: 'compacted', through: stored.index })
      await this.removeOld()
    } catch (error) {
      cover('snapshotter.failed')
      if (this.isStopped) return

      if (this.lastFailure === undefined) this.logger.warn('no snapshot can be taken, so the log keeps growing', error)
      this.policy.recordFailed()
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
      while (!isUrgent && !this.policy.isSpaceShort && !state.hashes.covers(position.index)) {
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
      if (isDisposable(step.value)) freeBytes(step.value)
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
    const { keepsSpare, neededFrom } = this.policy
    if (!this.isNewestApplied) return

    if (neededFrom === Infinity) await snapshots.retain(keepsSpare ? 2 : 1)
    const oldest = snapshots.stored.at(-1)!
    if (neededFrom === Infinity) this.lastLeft = oldest

    const before = log.start.index
    log.compact(Math.min(oldest.index, neededFrom - 1))
    if (log.start.index > before) this.driver.step({ type: 'compacted', through: log.start.index })
  }
}
