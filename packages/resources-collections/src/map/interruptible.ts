import type { ResourceContext } from '@copycat/core'
import { ContextFreeAbortController, CopycatError } from '@copycat/utils'

/**
 * Makes a generator that can wait for ever end when its consumer leaves. By itself, a generator queues `return()` and `throw()`
 * behind a pending `next()`. Here they interrupt the wait, and that `next()` reports the end.
 * @param generate gets a signal that fires with `signal`, or when the consumer leaves. It must then throw `AbortedError`.
 */
export function makeInterruptible<T>(
  context: ResourceContext,
  signal: AbortSignal | undefined,
  generate: (signal: AbortSignal) => AsyncGenerator<T, void, undefined>,
): AsyncGenerator<T, void, undefined> {
  const interruption = new ContextFreeAbortController()
  const consumerLeft = Symbol('the consumer has left')

  async function* run(): AsyncGenerator<T, void, undefined> {
    const abort = (): void => interruption.abort(signal?.reason)
    if (signal?.aborted === true) abort()
    const listener = signal === undefined ? undefined : context.onAbort(signal, abort)

    try {
      yield* generate(interruption.signal)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_ABORTED') || error.cause !== consumerLeft) throw error
    } finally {
      listener?.close()
    }
  }

  const generator = run()
  for (const method of ['return', 'throw'] as const) {
    const finish = generator[method].bind(generator)
    generator[method] = (value: undefined) => {
      interruption.abort(consumerLeft)
      return finish(value)
    }
  }

  return generator
}
