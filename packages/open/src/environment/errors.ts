import { CopycatError } from '@copycat/utils'

/** The token is damaged, or another cluster runs at its addresses. The message never contains any part of it. */
export function invalidToken(problem: string): CopycatError {
  const message = `${problem}. Get a new token from a running member, with \`copycat token\` or joinToken()`
  return new CopycatError('COPYCAT_INVALID_TOKEN', message, { outcome: 'not-applied' })
}

/** The members and a joining machine cannot reach each other at their addresses. */
export function unreachableAddress(message: string): CopycatError {
  return new CopycatError('COPYCAT_UNREACHABLE_ADDRESS', message, { outcome: 'not-applied' })
}
