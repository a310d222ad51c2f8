import { TransportError } from '@copycat/transport'
import { CopycatError } from '@copycat/utils'

/**
 * Returns the errors of a failed connection attempt, one for each address that was tried. If a name has several addresses,
 * Node.js throws an `AggregateError` whose own message is empty.
 */
export function dialErrors(error: Error): readonly Error[] {
  const { errors } = error as Partial<AggregateError>
  return Array.isArray(errors) && errors.length > 0 ? (errors as Error[]) : [error]
}

/** Wraps what a subclass has thrown, unless it is already one of Copycat's errors. */
export function toTransportError(code: TransportError['code'], what: string, cause: unknown): Error {
  if (CopycatError.is(cause)) return cause

  const isError = typeof (cause as Partial<Error> | undefined)?.message === 'string'
  const reasons = isError ? dialErrors(cause as Error).map(({ message }) => message) : [String(cause)]
  return new TransportError(code, `${what}: ${reasons.join(', ')}`, { cause })
}
