import type { OperationClient, ResourceContext } from '@copycat/core'
import { AbortedError } from '@copycat/utils'

/**
 * Maximum concurrent `schedule` calls per client. Even if each computes a new time zone, they block for under 100 ms in total.
 */
const maxConcurrency = 32

/** A semaphore for `schedule` calls: the number of running calls, and the waiting ones in FIFO order. */
interface Slots {
  active: number
  readonly waiting: Set<() => void>
}

/** One semaphore per client, shared by all its queues. */
const slotsByClient = new WeakMap<OperationClient, Slots>()

/**
 * Runs a call of `schedule` when one of the client's slots is free. An application may set thousands of schedules at its start.
 * All at once, they would block the event loop until the session is lost, and overload the cluster.
 * @throws (rejects) {AbortedError} when `signal` ends the wait.
 */
export async function withSlot(
  context: ResourceContext,
  signal: AbortSignal | undefined,
  run: () => Promise<void>,
): Promise<void> {
  const slots = slotsByClient.get(context.client) ?? { active: 0, waiting: new Set() }
  slotsByClient.set(context.client, slots)

  if (slots.active < maxConcurrency) slots.active += 1
  else await waitForSlot(slots, context, signal)

  try {
    await run()
  } finally {
    // Hand the slot directly to the next waiting call, if there is one.
    const [next] = slots.waiting
    if (next === undefined) slots.active -= 1
    else next()
  }
}

function waitForSlot({ waiting }: Slots, context: ResourceContext, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const start = (): void => {
      waiting.delete(start)
      aborting?.close()
      resolve()
    }
    const abort = (): void => {
      waiting.delete(start)
      reject(new AbortedError('the call was aborted', { outcome: 'not-applied', cause: signal?.reason }))
    }

    if (signal?.aborted === true) return abort()
    const aborting = signal && context.onAbort(signal, abort)
    waiting.add(start)
  })
}
