import type { Context, Timer } from '@copycat/utils'

/** For how many milliseconds the log must be quiet before deferred entries get a sync of their own. */
const quietMillis = 100

/**
 * Holds back entries that nobody waits for, until they can share the sync of another block. If they were logged at once, they
 * would occupy the disk just when the next write of a sequential caller arrives.
 */
export class DeferredEntries {
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  private readonly isCommitting: () => boolean
  private readonly waiting = new Set<() => void>()
  private timer: Timer | undefined

  /** @param isCommitting returns whether the log has entries that are not committed yet. */
  constructor(context: Pick<Context, 'monotonic' | 'timer'>, isCommitting: () => boolean) {
    this.context = context
    this.isCommitting = isCommitting
  }

  /** Calls `append` at the next {@link flush}, or when the log has been quiet for a while, unless the result is cancelled. */
  add(append: () => void): Timer {
    this.waiting.add(append)
    if (this.timer === undefined) this.waitForQuiet()

    return { cancel: () => void this.waiting.delete(append) }
  }

  /** Appends all waiting entries now. */
  flush(): void {
    if (this.timer === undefined) return
    this.cancelTimer()

    // Appending can apply entries, which may defer further ones or end the leadership.
    for (const append of [...this.waiting]) {
      if (this.waiting.delete(append)) append()
    }
  }

  /** Drops all waiting entries. */
  clear(): void {
    this.cancelTimer()
    this.waiting.clear()
  }

  private waitForQuiet(): void {
    // On a slow disk, a commit can outlast the timer, and its caller writes again right afterwards.
    const isQuiet = !this.isCommitting()

    this.timer = this.context.timer(this.context.monotonic() + quietMillis, () => {
      if (isQuiet) this.flush()
      else this.waitForQuiet()
    })
  }

  private cancelTimer(): void {
    this.timer?.cancel()
    this.timer = undefined
  }
}
