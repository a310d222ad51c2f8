import type { Context, SessionId, Timer } from '@copycat/utils'

/** A period in which the event loop of a client's thread was blocked. */
export interface ClientStall {
  readonly type: 'stalled'
  readonly session: SessionId
  readonly milliseconds: number
  /** Whether the session is still certain to be alive. */
  readonly isValid: boolean
}

/** Stalls are reported at most once in this many milliseconds. */
const reportInterval = 1_000

/** Notices when callbacks of this thread run late, because the event loop was blocked or the process was stopped. */
export class StallWatch {
  private readonly context: Context
  private readonly threshold: number
  private readonly interval: number
  private readonly onStall: (milliseconds: number) => void
  private timer: Timer | undefined
  private tickedAt: number
  private reportedAt = -Infinity
  /** The longest stall that is not reported yet; 0: none. */
  private longest = 0

  /**
   * @param interval milliseconds between two checks.
   * @param threshold shortest stall in milliseconds that is reported.
   * @param onStall called with the longest stall since the last report, at most once a second.
   */
  constructor(context: Context, interval: number, threshold: number, onStall: (milliseconds: number) => void) {
    this.context = context
    this.interval = interval
    this.threshold = threshold
    this.onStall = onStall
    this.tickedAt = context.monotonic()
  }

  start(): void {
    this.tickedAt = this.context.monotonic()
    this.wait()
  }

  stop(): void {
    this.timer?.cancel()
  }

  private wait(): void {
    this.timer = this.context.timer(this.tickedAt + this.interval, () => {
      const now = this.context.monotonic()
      const late = now - this.tickedAt - this.interval
      this.tickedAt = now
      this.wait()

      if (late >= this.threshold) this.longest = Math.max(this.longest, late)
      if (this.longest === 0 || now - this.reportedAt < reportInterval) return

      const { longest } = this
      this.longest = 0
      this.reportedAt = now
      this.onStall(longest)
    })
  }
}
