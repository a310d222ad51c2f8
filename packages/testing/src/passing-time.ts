import { type Context, SystemContext, TimeoutError } from '@copycat/utils'

/** The clock of a test cluster: real or virtual. */
export interface PassingTime {
  /** The context from which all processes of the cluster get their time. */
  readonly context: Context
  /** Lets this many milliseconds pass. */
  advance(milliseconds: number): Promise<void>
  /**
   * Lets time pass until the promise settles, and settles in the same way.
   * @throws (rejects) {TimeoutError} when it has not settled after this many milliseconds.
   */
  until<T>(promise: PromiseLike<T>, timeout: number): Promise<T>
}

/** The clock of the system. */
export class RealTime implements PassingTime {
  readonly context: Context = new SystemContext()

  advance(milliseconds: number): Promise<void> {
    return new Promise((resolve) => {
      this.context.timer(this.context.monotonic() + milliseconds, resolve)
    })
  }

  async until<T>(promise: PromiseLike<T>, timeout: number): Promise<T> {
    let end: (() => void) | undefined
    const late = new Promise<never>((_, reject) => {
      const timer = this.context.timer(this.context.monotonic() + timeout, () =>
        reject(new TimeoutError(`the promise is still pending after ${timeout} ms`)),
      )
      end = () => timer.cancel()
    })

    try {
      return await Promise.race([promise, late])
    } finally {
      end?.()
    }
  }
}
