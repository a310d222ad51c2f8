import { CopycatError } from '@copycat/utils'

/** The text of an unexpected error, with its stack and its causes. */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const cause = error.cause === undefined ? '' : `; because of ${errorText(error.cause)}`
  return CopycatError.is(error) ? `${error.code} ${error.message}${cause}` : `${error.stack ?? error.message}${cause}`
}

/** Name and message of an error, without its stack. This is what a client receives. */
export function shortErrorText(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}
