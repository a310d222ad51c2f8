import { LockLostError, type ResourceContext } from '@copycat/core'
import { ClosedError, type Listener, listenerOf, withoutAsyncContext } from '@copycat/utils'

/** All holders that one moment of a drain stops share one error, because capturing a stack for each would take seconds. */
const reasons = new WeakMap<AbortSignal, LockLostError>()

/**
 * Calls `stop` when a drain asks a holder to stop, or at once if it has done so. The holder keeps what it holds meanwhile.
 * @param moment `closing` is the beginning of the drain, and `stopping` is shortly before its deadline.
 */
export function onDrainNotice(
  context: ResourceContext,
  moment: 'closing' | 'stopping',
  stop: (reason: LockLostError) => void,
): Listener {
  const { client } = context
  const signal = client[moment]
  const notify = (): void => {
    // A closed client ends its session, and the holder learns of that loss instead.
    if (client.isClosed) return

    if (moment === 'stopping') client.hasStoppedHolders = true
    stop(reasons.getOrInsertComputed(signal, createReason))
  }

  if (!signal.aborted) return withoutAsyncContext(() => context.onAbort(signal, notify))

  notify()
  return listenerOf(() => undefined)
}

function createReason(): LockLostError {
  const cause = new ClosedError('the client is shutting down', { outcome: 'not-applied' })
  return new LockLostError('the client is shutting down, so this holder must stop and release what it holds', { cause })
}
