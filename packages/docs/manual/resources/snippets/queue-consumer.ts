import { setTimeout as sleep } from 'node:timers/promises'
import { CopycatError, type DistributedQueue } from '@copycat/all'

export async function consume<T>(queue: DistributedQueue<T>, handle: (item: T) => Promise<void>): Promise<void> {
  for (;;) {
    try {
      const item = await queue.take()
      await handle(item)
    } catch (error) {
      // Copycat is shutting down, so every further take() would reject at once.
      if (CopycatError.is(error, 'COPYCAT_CLOSED')) return

      console.error(error)
      await sleep(1_000)
    }
  }
}
