import type { Context, Timer } from '@copycat/utils'

/** A call with a deadline. It is its own node in the list of {@link CallDeadlines}, which saves an allocation. */
export interface TimedCall {
  deadline: number
  previous: TimedCall | undefined
  next: TimedCall | undefined
  timeOut(timeout: number): void
}

/**
 * Ends calls after the client's `callTimeout`. All of them have the same timeout, so they end in the order in which they began,
 * and one timer is enough for all. A timer for each call would cost more than the rest of a quick call.
 */
export class CallDeadlines {
  /** Milliseconds, or `Infinity`. */
  readonly timeout: number
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  /** Head of a doubly linked list of calls, oldest first. Calls may settle, and leave the list, in any order. */
  private first: TimedCall | undefined
  private last: TimedCall | undefined
  private timer: Timer | undefined

  constructor(context: Pick<Context, 'monotonic' | 'timer'>, timeout: number) {
    this.context = context
    this.timeout = timeout
  }

  /** Starts the timeout of a call. */
  add(operation: TimedCall): void {
    operation.deadline = this.context.monotonic() + this.timeout

    operation.previous = this.last
    if (this.last === undefined) this.first = operation
    else this.last.next = operation
    this.last = operation

    this.timer ??= this.arm(operation.deadline)
  }

  /** Stops the timeout of a call that has settled. */
  remove(operation: TimedCall): void {
    const { previous, next } = operation
    if (previous === undefined) this.first = next
    else previous.next = next
    if (next === undefined) this.last = previous
    else next.previous = previous

    // Unlink the call. Otherwise a reference to it would keep all later calls from being garbage-collected.
    operation.previous = undefined
    operation.next = undefined
  }

  /** Cancels the timer. Called when the client closes, after all calls have settled. */
  stop(): void {
    this.timer?.cancel()
    this.timer = undefined
  }

  /** The timer is not cancelled when a call settles. When it fires, it is set again for the oldest remaining call. */
  private arm(time: number): Timer {
    return this.context.timer(time, () => {
      const now = this.context.monotonic()
      // A call that times out removes itself.
      while (this.first !== undefined && this.first.deadline <= now) this.first.timeOut(this.timeout)
      this.timer = this.first === undefined ? undefined : this.arm(this.first.deadline)
    })
  }
}
