import type { Context } from '@copycat/utils'

/** Milliseconds between two readings of the processor time, which cost a system call each. */
const sampleInterval = 5

/**
 * Tells how much of a stretch of work the thread really spent computing. On a busy machine, the wall clock mostly measures the
 * time in which other processes had the processor, and would blame whichever operation happened to be running.
 */
export class CpuMeter {
  private readonly context: Pick<Context, 'cpuTime'>
  private sampledAt = -Infinity
  private sample: number | undefined

  constructor(context: Pick<Context, 'cpuTime'>) {
    this.context = context
  }

  /**
   * Call it before each stretch of work.
   * @param now the monotonic time.
   */
  begin(now: number): void {
    if (now - this.sampledAt < sampleInterval) return

    this.sampledAt = now
    this.sample = this.context.cpuTime?.()
  }

  /**
   * The processor time of the stretch that has just ended, in milliseconds. It may be a few milliseconds too low.
   * @param now the monotonic time.
   * @param millis how long the stretch took by the wall clock. This is the result where the processor time is unknown.
   */
  usedOf(now: number, millis: number): number {
    const current = this.context.cpuTime?.()
    if (current === undefined || this.sample === undefined) return millis

    const beforeStretch = now - millis - this.sampledAt
    return Math.max(0, Math.min(millis, current - this.sample - beforeStretch))
  }
}
