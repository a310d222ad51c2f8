import { TimeoutError, type Timer } from '@copycat/utils'
import type { Environment } from './host.ts'

/** Milliseconds for which a closing worker waits for the answer to a call. An election takes less. */
const closeTimeout = 5_000

/** The timeout is counted in this many checks, so that a blocked event loop is not mistaken for an unreachable cluster. */
const checks = 20

interface Wait {
  checksLeft: number
  readonly reject: (error: Error) => void
}

/**
 * Limits a worker's waits for the cluster while it closes or pauses. BullMQ's `close()` waits for every call of its main loop,
 * and those have no timeout. If all members stop together, no answer ever comes. Only the wait ends: the call itself goes on.
 */
export class CloseTimeout {
  /** Whether a wait has timed out since {@link start}. */
  hasExpired = false
  /** Whether the worker is closing or pausing. */
  isStarted = false
  private readonly context: Environment['context']
  private readonly waits = new Set<Wait>()
  private timer: Timer | undefined

  constructor(context: Environment['context']) {
    this.context = context
  }

  /** The worker closes or pauses. BullMQ tells a backend so only by `disconnectBlocking`, before it waits for the jobs. */
  start(): void {
    this.isStarted = true
    this.updateTimer()
  }

  /** The worker has paused or runs again, so it waits as long as it takes. */
  cancel(): void {
    this.isStarted = false
    this.hasExpired = false
    this.updateTimer()
  }

  /**
   * Settles like `call`.
   * @throws (rejects) {TimeoutError} if the worker closes, and `call` has no result in time.
   */
  limit<Result>(call: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const wait = { checksLeft: checks, reject }
      const end = (): void => {
        this.waits.delete(wait)
        this.updateTimer()
      }

      this.waits.add(wait)
      this.updateTimer()
      call.then(resolve, reject)
      call.then(end, end)
    })
  }

  private updateTimer(): void {
    const { context } = this
    if (this.isStarted && this.waits.size > 0) {
      this.timer ??= context.timer(context.monotonic() + closeTimeout / checks, () => this.check())
    } else {
      this.timer?.cancel()
      this.timer = undefined
    }
  }

  private check(): void {
    this.timer = undefined

    for (const wait of this.waits) {
      wait.checksLeft -= 1
      if (wait.checksLeft > 0) continue

      this.waits.delete(wait)
      this.hasExpired = true

      // The message must not name the connection errors: BullMQ repeats a call for ever if its error mentions ECONNREFUSED.
      wait.reject(
        new TimeoutError(`the worker is stopping, and the cluster has not answered for ${closeTimeout} ms`, {
          outcome: 'unknown',
        }),
      )
    }

    this.updateTimer()
  }
}
