import type { Timer } from '@copycat/utils'
import type { KeyTicket } from '../key-mutex.ts'
import type { ResourceContext } from '../resource-context.ts'
import type { AwaitWithinLimit } from './call-limit.ts'

/**
 * Milliseconds after which a call lets the next one in its queue begin. Its attempts run code of the application, which may hang,
 * wait for a call that is queued after it, or be too slow ever to win against other clients. The queue only saves work, so
 * overlapping attempts are safe.
 */
const maxTurn = 1_000

/**
 * Repeats an optimistic write until it succeeds. After a conflict, the calls of one client for the same key take turns, because
 * only one of them can win each round. New calls join an existing queue, or they could keep its first call from ever winning.
 * @param attempt resolves with `undefined` after a conflict.
 */
export async function retryInTurns<R>(
  context: ResourceContext,
  key: string,
  meanwhile: AwaitWithinLimit,
  attempt: () => Promise<{ readonly value: R } | undefined>,
): Promise<R> {
  const { turns } = context.events
  const name = `${context.path.length} ${context.path}${key}`
  let turn: KeyTicket | undefined
  let timer: Timer | undefined
  const endTurn = (): void => {
    timer?.cancel()
    turn?.end()
    turn = undefined
  }

  try {
    for (let isRetry = false; ; isRetry = true) {
      if (turn === undefined && (isRetry || turns.has(name))) {
        turn = turns.take(name)
        if (turn.begins !== undefined) await waitForTurn(context, turn.begins, meanwhile)
        timer = context.after(maxTurn, endTurn)
      }

      const result = await attempt()
      if (result !== undefined) return result.value
    }
  } finally {
    endTurn()
  }
}

/** Also stops waiting when the cluster becomes unreachable, so that queued calls time out together and not one after another. */
async function waitForTurn(context: ResourceContext, begins: Promise<void>, meanwhile: AwaitWithinLimit): Promise<void> {
  const { promise: mayProceed, resolve: proceed } = Promise.withResolvers<void>()
  void begins.then(proceed)

  const leaseEnd = context.onLeaseEnd(proceed)
  try {
    await meanwhile(mayProceed, 'earlier updates of the same value have not finished')
  } finally {
    leaseEnd.close()
  }
}
