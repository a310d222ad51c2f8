import { type Context, type Timer, withoutAsyncContext } from '@copycat/utils'

/** Milliseconds without a request after which no page counts as open. An open page asks twice a second. */
export const idleTimeout = 10_000

/** Calls `onIdle` when the last request was answered {@link idleTimeout} ago. */
export class IdleTimer {
  private readonly context: Context
  private readonly onIdle: () => void
  private timer: Timer | undefined
  private pending = 0
  private isClosed = false

  constructor(context: Context, onIdle: () => void) {
    this.context = context
    this.onIdle = onIdle
  }

  /** Postpones `onIdle` for as long as `answer` takes, and starts the timeout again after it. */
  async during<T>(answer: Promise<T>): Promise<T> {
    this.timer?.cancel()
    this.pending += 1
    try {
      return await answer
    } finally {
      this.pending -= 1
      if (this.pending === 0) this.start()
    }
  }

  /** Calls `onIdle` now, and leaves no timer that would keep the process alive. */
  close(): void {
    this.isClosed = true
    this.timer?.cancel()
    this.onIdle()
  }

  private start(): void {
    if (this.isClosed) return this.onIdle()

    this.timer = withoutAsyncContext(() => this.context.timer(this.context.monotonic() + idleTimeout, this.onIdle))
  }
}
