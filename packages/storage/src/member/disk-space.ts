import type { Context, Timer } from '@copycat/utils'
import { bytesText } from '@copycat/utils/internal'
import { buggify } from '@copycat/utils/instruments'
import { isOutOfSpace } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import type { LogSpace } from '../log/log-space.ts'
import {
  type DiskPressure,
  type DiskStatus,
  type DiskUse,
  neededBytes,
  nextSnapshotBytes,
  reserveSize,
  segmentSize,
  type SegmentSizes,
  stateBytes,
} from './disk-needs.ts'
import { DiskReserve } from './disk-reserve.ts'

/** Milliseconds between two measurements of the free space. */
const checkInterval = 1_000

/** Milliseconds between two measurements while the log waits for space, because clients are waiting too. */
const urgentInterval = 100

/** Milliseconds after which a released disk reserve is refilled, unless a snapshot is being written by then. */
const loanDuration = 5_000

/** On a full disk, a new segment is at least this fraction of the reserve: 1 MiB by default. */
const smallestPart = 1 / 4

/**
 * Writes wait for several syncs at each new segment. So for `busyMillis` after a segment has filled faster than
 * `busyBytesPerMilli`, new ones are at least `busyFactor` times the minimum size, if the disk has room for `roomySegments`
 * of those beyond its needs.
 */
const busyBytesPerMilli = 4 * 1024
const busyMillis = 5_000
const busyFactor = 4
const roomySegments = 32

/** A smaller segment can fill in a single burst, which says nothing about the load. */
const minTimedBytes = 1024 * 1024

/** Options of {@link DiskSpace}. */
export interface DiskSpaceOptions extends SegmentSizes {
  readonly fileSystem: FileSystem
  readonly directory: string
  readonly context: Context
  /** Whether to keep a disk reserve: ballast files that are deleted when the disk is full. */
  readonly hasReserve: boolean
}

/**
 * Measures the free space every second, and divides it between the log, the snapshots and the reserve. The log must leave space
 * for the next snapshot, because only a snapshot allows the log to shrink. This is the only timer for disk space: the rest of the
 * server reacts to its measurements.
 */
export class DiskSpace implements LogSpace {
  /** Called after each measurement. */
  onMeasured: (() => void) | undefined
  private readonly options: DiskSpaceOptions
  private readonly use: () => DiskUse
  private readonly onChecked: () => Promise<void>
  private readonly reserve: DiskReserve
  /**
   * Free bytes at the last measurement plus the size of the snapshot files then. This sum stays valid while snapshots come and
   * go.
   */
  private freeWithSnapshots = Infinity
  /**
   * Until this time of the monotonic clock, the released reserve is not refilled, so that an upcoming snapshot can use its space.
   */
  private lentUntil = 0
  /** Monotonic times: when the last segment was full, and until when the log counts as busy. */
  private filledAt = -Infinity
  private busyUntil = -Infinity
  private checking: Promise<void> | undefined
  private timer: Timer | undefined
  private isClosed = false
  /** The callers of {@link retry} that are waiting for disk space. */
  private readonly retries: PromiseWithResolvers<void>[] = []

  /** @param onChecked called after each measurement. */
  constructor(options: DiskSpaceOptions, use: () => DiskUse, onChecked: () => Promise<void>) {
    this.options = options
    this.use = use
    this.onChecked = onChecked
    const { fileSystem, directory, context, hasReserve } = options
    this.reserve = new DiskReserve(fileSystem, directory, context, hasReserve ? reserveSize(options) : 0)
  }

  /** Takes over the previous process's reserve and starts measuring. It never rejects: a member can run without a reserve. */
  async open(): Promise<void> {
    await this.reserve.adopt().catch(() => undefined)
    await this.check()
  }

  get status(): DiskStatus {
    const use = this.use()
    const free = this.free(use)
    const needed = neededBytes(this.options, use) + this.reserve.missingBytes

    return {
      pressure: this.pressureWith(use, free >= needed),
      freeBytes: free,
      neededBytes: needed,
      stateBytes: stateBytes(use),
      unwrittenBytes: use.unwrittenBytes,
      // Each byte of the log counts twice: it takes free space now, and again in the next snapshot.
      isTight: free - needed < 2 * use.logBytes,
    }
  }

  get segmentSize(): number {
    const { minSegmentSize, maxSegmentSize } = this.options
    const least = this.wantsLargeSegments ? busyFactor * minSegmentSize : minSegmentSize
    const size = segmentSize({ minSegmentSize: least, maxSegmentSize }, this.use())
    // In simulations the state is too small to make segments grow, so vary the segment size artificially.
    return buggify('disk-space.other-size') ? Math.ceil(size / 2) : size
  }

  handleFullSegment(bytes: number): void {
    const now = this.options.context.monotonic()
    if (bytes >= minTimedBytes && bytes / (now - this.filledAt) > busyBytesPerMilli) this.busyUntil = now + busyMillis
    this.filledAt = now
  }

  /** Measures the free space now, and schedules the next measurement. It never rejects, and overlapping calls share one. */
  check(): Promise<void> {
    this.checking ??= this.measure().finally(() => {
      this.checking = undefined
      this.schedule()

      for (const { resolve } of this.retries.splice(0)) resolve()
      if (this.onMeasured !== undefined) this.options.context.execute(this.onMeasured)
    })
    return this.checking
  }

  get isAmple(): boolean {
    return this.status.pressure === 'none'
  }

  async segmentBytes(least: number, wanted: number): Promise<number | undefined> {
    await this.check()

    const forLog = this.forLog(this.use())
    if (forLog >= wanted) return wanted

    const smallest = Math.max(least, Math.min(wanted, this.smallestSegment))
    return forLog >= smallest ? Math.floor(forLog) : undefined
  }

  /** Releases the disk reserve for a snapshot if space is short, because the snapshot then allows the log to be compacted. */
  async freeSpaceForSnapshot(): Promise<void> {
    await this.check()
    if (!this.isAmple) await this.lendReserve()
  }

  /** Frees the reserve. It is refilled after a few seconds, or when a snapshot that is being written by then has finished. */
  async lendReserve(): Promise<void> {
    this.lentUntil = this.options.context.monotonic() + loanDuration
    await this.checking
    await this.reserve.release()
  }

  /** Runs `work`, which needs little disk space. If the disk is full, releases the disk reserve and runs `work` again. */
  async withReserve<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (error) {
      if (!isOutOfSpace(error)) throw error

      await this.lendReserve()
      return work()
    }
  }

  handleChange(): void {
    // A measurement that is in progress may have missed the change.
    const running = this.checking ?? Promise.resolve()
    void running.then(() => (this.isClosed ? undefined : this.check()))
  }

  retry(): Promise<void> {
    if (this.isClosed || this.use().logFreeBytes === undefined) return Promise.reject(this.outOfSpace())

    const retry = Promise.withResolvers<void>()
    this.retries.push(retry)
    return retry.promise
  }

  /** Stops measuring, and fails the callers that wait for space. No measurement runs after the promise has resolved. */
  async close(): Promise<void> {
    this.isClosed = true
    this.timer?.cancel()
    await this.checking
    for (const { reject } of this.retries.splice(0)) reject(this.outOfSpace())
  }

  private get wantsLargeSegments(): boolean {
    const { context, minSegmentSize } = this.options
    if (context.monotonic() >= this.busyUntil) return false

    const { freeBytes, neededBytes: needed } = this.status
    return freeBytes - needed > roomySegments * busyFactor * minSegmentSize
  }

  private get smallestSegment(): number {
    return reserveSize(this.options) * smallestPart
  }

  private pressureWith(use: DiskUse, isNeedMet: boolean): DiskPressure {
    // The reported free space ignores file system quotas, so a log that waits for space means a full disk whatever the report
    // says.
    if (use.isLogWaiting) return 'full'
    if (isNeedMet && this.reserve.isWhole) return 'none'

    const roomForLog = Math.max(0, this.forLog(use)) + (use.logFreeBytes ?? 0)
    return roomForLog >= this.smallestSegment ? 'low-space' : 'full'
  }

  private free(use: DiskUse): number {
    return Math.max(0, this.freeWithSnapshots - use.snapshotFilesBytes)
  }

  /** Free bytes that the log may use: the free space, minus what the next snapshot needs beyond the disk reserve. */
  private forLog(use: DiskUse): number {
    return this.free(use) - Math.max(0, nextSnapshotBytes(this.options, use) - this.reserve.bytes)
  }

  private outOfSpace(): Error {
    const { status } = this
    const sizes = `${bytesText(status.freeBytes)} free, ${bytesText(status.neededBytes)} needed`
    return Object.assign(new Error(`ENOSPC: the disk has no space for another segment of the log (${sizes})`), { code: 'ENOSPC' })
  }

  private schedule(): void {
    const { context } = this.options
    this.timer?.cancel()
    if (this.isClosed) return

    const interval = this.use().isLogWaiting ? urgentInterval : checkInterval
    this.timer = context.timer(context.monotonic() + interval, () => void this.check())
  }

  private async measure(): Promise<void> {
    const { fileSystem, directory, context } = this.options
    try {
      let free = await fileSystem.freeBytes(directory)
      if (!this.reserve.isWhole) {
        const isLent = this.use().isSnapshotInProgress || context.monotonic() < this.lentUntil
        await this.reserve.fill(free, isLent ? nextSnapshotBytes(this.options, this.use()) : 0)
        free = await fileSystem.freeBytes(directory)
      }

      this.freeWithSnapshots = free + this.use().snapshotFilesBytes
      await this.onChecked()
    } catch {
      // Keep the last measurement. If the disk is broken, the next write reports it.
    }
  }
}
