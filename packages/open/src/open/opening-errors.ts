import { ConfigurationError, CopycatError } from '@copycat/utils'
import { withSource } from '../environment/settings.ts'
import type { Request } from './plan.ts'
import { isOutdatedCode } from './standby.ts'

/** Restates an error in terms of the settings that the user gave. Other errors are returned as they are. */
export function explainOpeningError(error: unknown, { placement, settings }: Request): unknown {
  const isListed = placement.kind === 'member' && settings.stored?.hasMembers !== true
  if (isListed && CopycatError.is(error, 'COPYCAT_TRANSPORT_ADDRESS_IN_USE')) {
    const { memberId, members } = settings.sources
    const message =
      `the port of member ${placement.memberId} is in use. Is another process running with `
      + `${memberId}=${placement.memberId}? Each member needs its own id. If not, stop the program that is using the port, `
      + `or choose another port in ${members}. Cause: ${error.message}`
    return new ConfigurationError(memberId, placement.memberId, 'must be a member whose port is free', message)
  }

  if (placement.kind === 'local' && isOutdatedCode(error)) {
    const rule = `must include the code that wrote the data in ${placement.dataDir}`
    const advice =
      'If other applications share that directory, give them all the same resources. '
      + `Otherwise, restore that code, or empty that directory to start over, as \`npx copycat dev --reset\` does`
    return new ConfigurationError('resources', undefined, rule, `option resources ${rule}. ${advice}. Cause: ${error.message}`)
  }

  return withSource(error, settings)
}

/** What the user should check when a client finds no cluster. */
export function adviceForClient({ placement, settings }: Request): string {
  if (placement.kind === 'local' || placement.kind === 'temporary')
    return 'Check that the application hosting the local cluster is running and is not paused in a debugger'
  if (settings.stored?.hasMembers === true)
    return 'Check that a majority of the members are running. If they are gone for good, see "Lost majority" in the manual'

  const { members, secret, clusterId } = settings.sources
  const names = settings.clusterId === undefined ? `${members} and ${secret}` : `${members}, ${secret} and ${clusterId}`
  const advice = `Check that a majority of the members are running, and that ${names} match their settings`
  // A data directory suggests that it was meant to be a member.
  return settings.dataDir === undefined ? advice : `${advice}. This process is a client, because ${placement.reason}`
}
