import type { Context, Timer } from './context.ts'
import { AbortedError, TimeoutError } from './errors.ts'

/** The limits of an `open()` call. */
export interface OpeningLimits {
  /** Milliseconds without {@link Opening.progressed progress}; `Infinity` for no limit. */
  readonly openTimeout: number
  readonly signal?: AbortSignal | undefined
}

/** Error messages for an `open()` that times out or is aborted. */
export interface OpeningMessages {
  readonly timedOut: () => string
  readonly aborted: () => string
}

/** Tracks an `open()` call, which ends by success, failure, timeout or abort signal, whichever comes first. */
export class Opening {
  private readonly settle = Promise.withResolvers<void>()
  /** Rejects when the opening has failed. */
  readonly succeeded: Promise<void> = this.settle.promise
  private hasFailed = false
  private readonly context: Context
  private readonly openTimeout: number
  private timer: Timer | undefined
  /** Monotonic time at which the `open()` call times out. */
  private deadline: number
  private readonly timedOut: () => string
  /** Releases the timer and the signal listener. Must always be called. */
  readonly end: () => void

  constructor(context: Context, { openTimeout, signal }: OpeningLimits, messages: OpeningMessages) {
    // A failure may come before any caller waits for it, and must not count as unhandled then.
    this.succeeded.catch(() => undefined)
    const abort = (): void => this.fail(new AbortedError(messages.aborted(), { outcome: 'not-applied', cause: signal?.reason }))

    this.context = context
    this.openTimeout = openTimeout
    this.deadline = context.monotonic() + openTimeout
    this.timedOut = messages.timedOut
    this.wait()

    signal?.addEventListener('abort', abort, { once: true })
    if (signal?.aborted === true) abort()

    this.end = () => {
      this.timer?.cancel()
      signal?.removeEventListener('abort', abort)
    }
  }

  /**
   * Restarts the timeout. Call it during work that grows with the data, such as reading the log, so that a large log cannot make
   * `open()` time out.
   */
  progressed(): void {
    this.deadline = this.context.monotonic() + this.openTimeout
  }

  succeed(): void {
    this.settle.resolve()
  }

  fail(error: unknown): void {
    this.hasFailed = true
    this.settle.reject(error)
  }

  private wait(): void {
    if (this.deadline === Infinity) return

    this.timer = this.context.timer(this.deadline, () => {
      if (this.context.monotonic() < this.deadline) this.wait()
      else this.fail(new TimeoutError(this.timedOut(), { outcome: 'not-applied' }))
    })
  }

  /** Runs one step of the opening. Rejects when the opening has failed: before the step, or while the step still runs. */
  async step<T>(begin: () => Promise<T>): Promise<T> {
    if (this.hasFailed) await this.succeeded

    const work = begin()
    await Promise.race([work, this.succeeded])
    return work
  }
}
