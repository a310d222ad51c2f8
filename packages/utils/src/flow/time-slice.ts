import type { Context } from '../context.ts'

/** The clock is read at least once in this many operations. One reading takes about a tenth of a fast operation's CPU time. */
const maxMeasureEvery = 32

/** The result of one clock reading of a {@link TimeSlice}. */
export interface SliceMeasurement {
  /** Operations since the previous reading. */
  readonly operations: number
  /** Milliseconds that they took together. */
  readonly millis: number
}

/**
 * Signals when work has run long enough in one turn of the event loop and should yield. It reads the clock after every operation
 * while they are slow, and less often while they are fast.
 * @experimental
 */
export class TimeSlice {
  /** Monotonic time of the last {@link begin}. */
  startedAt = 0
  /** Monotonic time of the last clock reading. */
  measuredAt = 0
  /** Milliseconds of work in this slice, and in all slices so far. */
  usedMillis = 0
  totalMillis = 0
  private readonly context: Pick<Context, 'monotonic'>
  private readonly maxMillis: number
  /** After how many operations the clock is read again, and how many have run since it was last read. */
  private measureEvery = 1
  private operations = 0
  private readonly measurement = { operations: 0, millis: 0 }

  /** @param maxMillis length of a slice in milliseconds. */
  constructor(context: Pick<Context, 'monotonic'>, maxMillis: number) {
    this.context = context
    this.maxMillis = maxMillis
  }

  /** Whether the slice was used up at the last clock reading. */
  get isOver(): boolean {
    return this.usedMillis >= this.maxMillis
  }

  /** Begins a new time slice, and starts measuring work at once. */
  begin(): void {
    this.reset()
    this.resume()
    this.startedAt = this.measuredAt
  }

  /** Begins a new time slice without starting to measure. Call {@link resume} when work starts. */
  reset(): void {
    this.usedMillis = 0
  }

  /** Continues the same slice after a pause. The time since the last clock reading does not count. */
  resume(): void {
    this.measuredAt = this.context.monotonic()
    this.operations = 0
  }

  /** Counts milliseconds of work that the caller has measured itself. */
  charge(millis: number): void {
    this.usedMillis += millis
    this.totalMillis += millis
  }

  /**
   * Reads the clock, and counts the time since the previous reading as work.
   * @returns that time in milliseconds.
   */
  measure(): number {
    const before = this.measuredAt
    this.resume()
    const millis = this.measuredAt - before
    this.charge(millis)
    return millis
  }

  /**
   * Counts one operation. Reads the clock after every `measureEvery` operations, or at once if `mustMeasure` is set.
   * @returns the measurement, or undefined if the clock was not read. The object is reused by the next call.
   */
  count(mustMeasure: boolean = false): SliceMeasurement | undefined {
    this.operations += 1
    if (this.operations < this.measureEvery && !mustMeasure) return undefined

    const { measurement } = this
    measurement.operations = this.operations
    measurement.millis = this.measure()
    this.measureEvery = measurement.millis > 1 ? 1 : Math.min(2 * this.measureEvery, maxMeasureEvery)
    return measurement
  }
}
