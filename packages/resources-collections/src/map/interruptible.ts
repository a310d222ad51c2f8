import { ContextFreeAbortController, CopycatError } from '@copycat/utils'

/**
 * Makes a generator that can wait for ever end when its consumer leaves. By itself, a generator queues `return()` and `throw()`
 * behind a pending `next()`. Here they interrupt the wait, and that `next()` reports the end.
 * @param generate gets a signal that fires with `signal`, or when the consumer leaves. It must then throw `AbortedError`.
 */
export function makeInterruptible<T>(
  signal: AbortSignal | undefined,
  generate: (signal: AbortSignal) => AsyncGenerator<T, void, undefined>,
): AsyncGenerator<T, void, undefined> {
  const interruption = new ContextFreeAbortController()
  const consumerLeft = Symbol('the consumer has left')

  async function* run(): AsyncGenerator<T, void, undefined> {
    const abort = (): void => interruption.abort(signal?.reason)
    if (signal?.aborted === true) abort()
    signal?.addEventListener('abort', abort)

    try {
      yield* generate(interruption.signal)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_ABORTED') || error.cause !== consumerLeft) throw error
    } finally {
      signal?.removeEventListener('abort', abort)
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
