import { CopycatError, copyError } from '@copycat/utils'

/**
 * Prepares an error for the caller. Call it in the rejection handler, so that the stack trace includes the line that awaits the
 * call. The result is a copy, because the calls of one frame may share their error.
 * @param call what the caller has asked for, such as `set on /settings`. The message of a `TimeoutError` begins with it.
 */
export function errorForCaller(error: unknown, call: string): unknown {
  // Overload errors come by the thousand, just when the process can least afford to capture stack traces.
  if (!CopycatError.is(error) || error.code === 'COPYCAT_OVERLOADED') return error
  if (error.code !== 'COPYCAT_TIMEOUT') return copyError(error)

  // Calls may be nested. Replace the inner call's name in the message with the outer one, which the application knows.
  const reason = reasons.get(error) ?? error.message
  const named = copyError(error, { message: `${call}: ${reason}` })
  reasons.set(named, reason)
  return named
}

/** For each timeout error, its message without the prefix that names the call. */
const reasons = new WeakMap<Error, string>()
