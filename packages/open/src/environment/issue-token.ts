import { ForbiddenError, type MemberReport } from '@copycat/protocol'
import { ConfigurationError } from '@copycat/utils'
import { encodeJoinToken } from './join-token.ts'
import { memberSecretsOf, type Secrets, variables } from './settings.ts'

/**
 * Makes a join token from the secrets of this process. No member ever sends them, so nobody can ask for them either.
 * @param ask finds out the cluster's id and its current members.
 * @throws (rejects) {ForbiddenError} without the members' secret; {ConfigurationError} if the cluster has no id yet.
 */
export async function issueJoinToken(
  secrets: Secrets | undefined,
  ask: () => Promise<Pick<MemberReport, 'clusterId' | 'members'>>,
): Promise<string> {
  const known = memberSecretsOf(secrets)
  if (known === undefined) throw new ForbiddenError("a join token contains the members' secret, which this process does not have")

  const { clusterId, members } = await ask()
  if (clusterId !== undefined) return encodeJoinToken(clusterId, members, known)

  const message = 'the cluster has no id for a join token until all its initial members have connected. Start them first'
  throw new ConfigurationError(variables.members, undefined, 'must all have been started', message)
}

/** The error for a development cluster, which has no fixed address. */
export function noTokenWithoutAddress(): ConfigurationError {
  const rule = 'must be set for others to join, because a local development cluster cannot grow'
  return new ConfigurationError(variables.address, undefined, rule)
}
