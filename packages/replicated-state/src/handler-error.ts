import { ApplicationError } from '@copycat/protocol'
import { stopsServer } from '@copycat/state-machine/runtime'
import { CopycatError, type Outcome } from '@copycat/utils'

/** An error can be sent to a client only if its code has at most this many characters, and its outcome is one of these. */
// Decides replicated state.
const maxCodeLength = 64
const outcomes: ReadonlySet<Outcome> = new Set(['not-applied', 'applied', 'unknown'])

/**
 * Turns what a handler threw into the error that its client receives.
 * @throws the error itself, if it is of a kind that must stop the server.
 */
export function resultOfError(error: unknown): CopycatError {
  if (stopsServer(error)) throw error
  if (CopycatError.is(error) && isWhole(error)) return error
  return ApplicationError.from(error)
}

/**
 * Whether the error can be encoded for the client. Application code can put anything into its fields, and a failure to encode
 * them must not stop the server.
 */
function isWhole(error: CopycatError): boolean {
  try {
    const { code, outcome, message } = error
    return typeof code === 'string' && code.length <= maxCodeLength && outcomes.has(outcome) && typeof message === 'string'
  } catch {
    return false
  }
}
