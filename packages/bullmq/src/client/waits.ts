import type { Context } from '@copycat/utils'

/** Sleeps that end after their timeout, or earlier when `wakeAll` is called. */
export class Waits {
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  private readonly pending = new Set<() => void>()

  constructor(context: Pick<Context, 'monotonic' | 'timer'>) {
    this.context = context
  }

  sleep(milliseconds: number): Promise<void> {
    const { context, pending } = this
    return new Promise((resolve) => {
      const end = (): void => {
        pending.delete(end)
        timer.cancel()
        resolve()
      }

      const timer = context.timer(context.monotonic() + milliseconds, end)
      pending.add(end)
    })
  }

  wakeAll(): void {
    for (const end of this.pending) end()
  }
}
