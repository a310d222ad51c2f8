import { withoutAsyncContext } from './async-context.ts'
import { ClosedError, copyError, TimeoutError } from './errors.ts'

/** The lifecycle state of an object. */
export type LifecycleState = 'new' | 'opening' | 'open' | 'closing' | 'closed'

/**
 * Opens and closes an object once, whatever its callers do. Concurrent calls share one promise. A `close()` during `open()` waits
 * for the opening. An object that was closed, or failed to open, is not opened again.
 *
 * `start` and `stop` run in an empty async context, so that the object does not inherit that of the request that opens it.
 */
export class Lifecycle {
  private readonly name: string
  private current: LifecycleState = 'new'
  private opening: Promise<void> | undefined
  private closing: Promise<void> | undefined

  /** @param name of the object, for messages. */
  constructor(name: string) {
    this.name = name
  }

  get state(): LifecycleState {
    return this.current
  }

  get isOpen(): boolean {
    return this.current === 'open'
  }

  /**
   * Runs `start` at the first call.
   * @throws {ClosedError} (as a rejection) when closed before or meanwhile.
   */
  open(start: () => Promise<void>): Promise<void> {
    if (this.current === 'closing' || this.current === 'closed') return Promise.reject(this.closedError())

    this.opening ??= withoutAsyncContext(() => this.runOpen(start))
    return this.opening
  }

  /** Runs `stop` once, after a pending `open()` has succeeded or failed. `stop` does not run if the object was never opened. */
  close(stop: () => Promise<void>): Promise<void> {
    this.closing ??= withoutAsyncContext(() => this.runClose(stop))
    return this.closing
  }

  /** @throws {ClosedError} unless open. */
  assertOpen(): void {
    if (this.current !== 'open') throw this.closedError()
  }

  private async runOpen(start: () => Promise<void>): Promise<void> {
    this.current = 'opening'
    try {
      await start()
    } catch (error) {
      // If close() is waiting, keep the state `closing`: it must still clean up after the failed `start`.
      if ((this.current as LifecycleState) === 'opening') this.current = 'closed'
      // Copy a `TimeoutError`, so that its stack shows the caller of `open()` instead of only the timer.
      throw error instanceof TimeoutError ? copyError(error) : error
    }

    // close() may have come meanwhile; it waits for us and then stops what was started.
    if ((this.current as LifecycleState) !== 'opening') throw this.closedError()
    this.current = 'open'
  }

  private async runClose(stop: () => Promise<void>): Promise<void> {
    const hadStarted = this.opening !== undefined && this.current !== 'closed'
    this.current = 'closing'
    await this.opening?.catch(() => undefined)

    try {
      if (hadStarted) await stop()
    } finally {
      this.current = 'closed'
    }
  }

  private closedError(): ClosedError {
    return new ClosedError(`${this.name} is ${this.current === 'new' ? 'not open yet' : this.current}`, {
      outcome: 'not-applied',
    })
  }
}
