import type { Scheduler } from '../time/scheduler.ts'

/** The clocks of one machine, in milliseconds. Both drift at the same rate. The wall clock also has an offset and may jump. */
export class SimClock {
  /** Local milliseconds per millisecond of virtual time. */
  private rate = 1
  private base = 1_000
  private since = 0
  /** How far the wall clock is ahead of the true time, in milliseconds. */
  wallOffset = 0
  /** Whether the wall clock was ever wrong. */
  hasJumped = false
  /**
   * The virtual time in microseconds until which the process is busy with simulated CPU work. Its clock already shows that time,
   * because the code itself executes instantly.
   */
  busyUntil = 0
  /** The pending timers. Each is called when the clock gets faster, because it would otherwise fire late. */
  readonly onFaster: Set<() => void> = new Set()
  private readonly scheduler: Scheduler

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  monotonic(): number {
    return this.base + ((this.now - this.since) / 1_000) * this.rate
  }

  wall(): number {
    return 1_700_000_000_000 + this.now / 1_000 + this.wallOffset
  }

  /** Moves the wall clock by this many milliseconds. */
  jump(millis: number): void {
    this.wallOffset += millis
    this.hasJumped = true
  }

  /** Changes the rate from now on; the monotonic clock neither jumps nor goes back. */
  setRate(rate: number): void {
    const isFaster = rate > this.rate
    this.base = this.monotonic()
    this.since = this.now
    this.rate = rate

    if (isFaster) for (const hasten of this.onFaster) hasten()
  }

  /** Virtual microseconds until the monotonic clock shows `at`, if its rate does not change. */
  microsUntil(at: number): number {
    return Math.max(0, ((at - this.monotonic()) * 1_000) / this.rate) + this.now - this.scheduler.now
  }

  private get now(): number {
    return Math.max(this.scheduler.now, this.busyUntil)
  }
}
