import {
  AbortedError,
  checkDuration,
  ContextFreeAbortController,
  CopycatError,
  TimeoutError,
  toMilliseconds,
} from '@copycat/utils'
import type { CallOptions, OperationClient } from '../operation-client.ts'
import { unavailableReasonOf, type ResourceContext } from '../resource-context.ts'
import type { ResourceEvents } from '../events/resource-events.ts'

/**
 * Awaits user code that runs between two calls. Rejects early when the operation's timeout expires or its signal fires.
 * @param reason what a timeout during `work` reports.
 * @default 'the callback has not returned'
 */
export type AwaitWithinLimit = <T>(work: T | Promise<T>, reason?: string) => Promise<T>

/**
 * Applies one timeout and one signal to an operation that consists of several calls and of work of the application between them.
 * @param run receives the options for each of its calls.
 * @param describeDelay the reason for a timeout, if the caller knows it.
 */
export async function withinLimit<O extends CallOptions, R>(
  context: Pick<ResourceContext, 'after' | 'onAbort' | 'unavailableReason'>,
  options: O,
  run: (options: O, meanwhile: AwaitWithinLimit) => Promise<R>,
  describeDelay?: () => string | undefined,
): Promise<R> {
  const { signal } = options
  const timeout = toMilliseconds('timeout', options.timeout)
  if ((timeout ?? Infinity) === Infinity && signal === undefined) return run(options, async (work) => work)
  if (timeout !== undefined && timeout !== Infinity) checkDuration('timeout', timeout)

  const limit = new ContextFreeAbortController()
  const over = new Promise<never>((_, reject) => {
    limit.signal.addEventListener(
      'abort',
      () => reject(new AbortedError('the call was aborted', { outcome: 'not-applied', cause: limit.signal.reason })),
      { once: true },
    )
  })
  over.catch(() => undefined)

  let isLate = false
  let waitingFor: string | undefined
  const end = (): void => {
    isLate = true
    limit.abort()
  }
  const timer = timeout === undefined || timeout === Infinity ? undefined : context.after(timeout, end)
  const aborting = signal === undefined || signal.aborted ? undefined : context.onAbort(signal, () => limit.abort(signal.reason))
  if (signal?.aborted === true) limit.abort(signal.reason)

  const meanwhile: AwaitWithinLimit = async (work, reason = 'the callback has not returned') => {
    waitingFor = reason
    const result = await Promise.race([work, over])
    waitingFor = undefined
    return result
  }

  try {
    const limited = { ...options, signal: limit.signal, ...(timeout === undefined ? {} : { timeout: Infinity }) }
    return await run(limited, meanwhile)
  } catch (error) {
    // The inner call only sees an abort. Report it as the timeout that it was, with the same outcome.
    if (!isLate || !CopycatError.is(error, 'COPYCAT_ABORTED')) throw error

    const reason = describeDelay?.() ?? waitingFor ?? context.unavailableReason
    throw new TimeoutError(`${reason} (no result within ${timeout} ms)`, { outcome: error.outcome, cause: error })
  } finally {
    timer?.cancel()
    aborting?.close()
  }
}

/** What {@link withinLimit} needs, for calls that belong to no resource. */
export function createLimiter(client: OperationClient, events: ResourceEvents): Parameters<typeof withinLimit>[0] {
  return {
    get unavailableReason() {
      return unavailableReasonOf(client)
    },
    after: (milliseconds, callback) => client.after(milliseconds, callback),
    onAbort: (signal, callback) => events.onAbort(signal, callback),
  }
}
