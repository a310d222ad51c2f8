import type { ReplicatedState } from '@copycat/replicated-state'
import type { AccountVisitor, MemoryCount } from '@copycat/state-machine/runtime'
import type { Context, Logger } from '@copycat/utils'
import { TimeSlice } from '@copycat/utils/flow'
import type { Snapshotter } from '../snapshots/snapshotter.ts'

/** The most milliseconds per turn of the event loop that are spent on measuring the state's memory. */
const maxSliceMillis = 4

/** After a memory measurement, the meter pauses this many times as long as it took, unless commands wait for the next one. */
const cooldownFactor = 30

/** What a {@link MemoryMeter} needs of its server's options. */
export interface MemoryMeterOptions {
  readonly context: Context
  readonly logger: Logger
}

/** A memory measurement in progress. */
interface RunningCount {
  readonly steps: MemoryCount
  /** The meter's `changedBytes` when this measurement began. Later changes may be missing from its result. */
  readonly through: number
  readonly spareSizes: Map<number, number>
  readonly maxOverlookedBytes: number
  millis: number
}

/**
 * Measures ("counts") the memory of the replicated state incrementally, between other work. It does not use V8's heap statistics,
 * which include garbage and the application's own data.
 */
export class MemoryMeter {
  /** By id, the spare bytes of the resources that had any at the last measurement. */
  spareSizes: ReadonlyMap<number, number> = new Map()
  spareBytes = 0
  /** The part of {@link spareBytes} that {@link usedBytes} leaves out. */
  overlookedBytes = 0
  private readonly state: ReplicatedState
  private readonly snapshotter: Snapshotter
  private readonly options: MemoryMeterOptions
  private readonly onCounted: () => void
  private running: RunningCount | undefined
  private stateBytes = 0
  /** While a snapshot is being written: the peak size of the state, and the size of the data deleted meanwhile, in bytes. */
  private captured: { most: number; deleted: number } | undefined
  private countedThrough = -Infinity
  private cooldownUntil = -Infinity
  private hasWarned = false

  /** @param onCounted called after each memory measurement. */
  constructor(state: ReplicatedState, snapshotter: Snapshotter, options: MemoryMeterOptions, onCounted: () => void) {
    this.state = state
    this.snapshotter = snapshotter
    this.options = options
    this.onCounted = onCounted
  }

  /**
   * Bytes of memory that the state used at the last measurement, without spare memory. Deleted data stays in memory while a
   * snapshot that contains it is being written. Half of that data is included, so that clients can write again at once, but
   * cannot fill the whole quota a second time.
   */
  get usedBytes(): number {
    const { most = 0, deleted = 0 } = this.captured ?? {}
    return this.stateBytes + Math.floor(Math.min(most, deleted) / 2)
  }

  /**
   * Bytes of commands applied since the last memory measurement began, plus an equivalent for timers. Infinity before the first
   * measurement.
   */
  get uncountedBytes(): number {
    return this.changedBytes - this.countedThrough
  }

  /** Whether the pause after the last memory measurement is over. */
  get isCooledDown(): boolean {
    return this.options.context.monotonic() >= this.cooldownUntil
  }

  get isCounting(): boolean {
    return this.running !== undefined
  }

  /**
   * Starts a memory measurement. No other may be running.
   * @param isShort whether memory is low, so that the state should drop its caches.
   * @param visit gets the size of each resource without its spare memory.
   */
  count(isShort: boolean, visit: AccountVisitor, maxOverlookedBytes: number): void {
    const spareSizes = new Map<number, number>()
    const steps = this.state.memory.count(isShort, (account, bytes, spareBytes = 0) => {
      if (spareBytes > 0) spareSizes.set(account.id, spareBytes)
      visit(account, bytes - spareBytes)
    })

    this.running = { steps, through: this.changedBytes, spareSizes, maxOverlookedBytes, millis: 0 }
    this.continueLater(this.running)
  }

  /** Abandons the snapshot that is being written, if only the deleted data in it brings {@link usedBytes} up to `bytes`. */
  keepBelow(bytes: number): void {
    const isSnapshotToBlame = this.stateBytes < bytes && this.usedBytes >= bytes
    if (!isSnapshotToBlame) return

    const wasAbandoned = this.snapshotter.freeMemory()
    if (wasAbandoned) this.captured = undefined
  }

  /** Cancels the measurement in progress, because the server stops or a snapshot replaces the state. */
  reset(): void {
    this.running = undefined
    this.countedThrough = -Infinity
  }

  private get changedBytes(): number {
    return this.state.appliedBytes + this.state.memory.backgroundBytes
  }

  private continueLater(count: RunningCount): void {
    const { context } = this.options
    context.nextTurn(() => {
      if (this.running !== count) return

      const slice = new TimeSlice(context, maxSliceMillis)
      slice.begin()
      const bytes = this.countFor(count.steps, slice)
      slice.measure()
      count.millis += slice.usedMillis

      if (bytes === undefined) this.continueLater(count)
      else this.finish(count, bytes)
    })
  }

  /**
   * Measures until the time slice is used up.
   * @returns the state's size in bytes, or undefined if it is not finished.
   */
  private countFor(steps: MemoryCount, slice: TimeSlice): number | undefined {
    try {
      do {
        const step = steps.next()
        if (step.done === true) return step.value
        slice.measure()
      } while (!slice.isOver)
      return undefined
    } catch (error) {
      // The application's code threw while being measured. Report 0 bytes, so that commands do not wait forever.
      if (!this.hasWarned) this.options.logger.error("the state's memory usage cannot be measured, so it is not limited", error)
      this.hasWarned = true
      return 0
    }
  }

  private finish({ through, spareSizes, maxOverlookedBytes, millis }: RunningCount, totalBytes: number): void {
    this.spareSizes = spareSizes
    this.spareBytes = spareSizes.values().reduce((sum, each) => sum + each, 0)
    this.overlookedBytes = Math.min(this.spareBytes, maxOverlookedBytes, totalBytes)
    const bytes = totalBytes - this.overlookedBytes

    const { most = 0, deleted = 0 } = this.captured ?? {}
    this.captured = this.snapshotter.isWriting
      ? { most: Math.max(most, this.stateBytes), deleted: deleted + Math.max(0, this.stateBytes - bytes) }
      : undefined

    this.stateBytes = bytes
    this.countedThrough = through
    this.cooldownUntil = this.options.context.monotonic() + cooldownFactor * millis
    this.running = undefined

    this.snapshotter.handleMemoryCounted(totalBytes)
    this.onCounted()
  }
}
