import type { Context } from '@copycat/utils'
import { type ElapsedClock, elapsedClockOf } from '@copycat/utils/internal'

/**
 * Logged time, as a leader stamps it on blocks: the time of the last entry plus the leader's own monotonic time since it
 * started to lead. The wall clock is read once, at bootstrap; time without a leader does not count.
 */
export class LoggedClock {
  private readonly context: Context
  private readonly clock: ElapsedClock
  private base = 0
  private startedAt = 0
  private last = 0

  constructor(context: Context) {
    this.context = context
    this.clock = elapsedClockOf(context)
  }

  /**
   * Called when this server becomes leader.
   * @param lastTime the logged time of the last entry; 0 if the log is empty.
   */
  start(lastTime: number): void {
    this.base = lastTime === 0 ? Math.floor(this.context.wall()) : lastTime
    this.last = this.base
    this.startedAt = this.clock.monotonic()
  }

  /** Logged time now, integer milliseconds; never less than before. */
  now(): number {
    this.last = Math.max(this.last, this.base + Math.floor(this.clock.monotonic() - this.startedAt))
    return this.last
  }
}
