import { finishedServers } from '@copycat/consensus'
import type { Configuration, Server } from '@copycat/raft-types'

/**
 * Whether `counts` holds for a majority of the voters. In a joint configuration, it must hold for both the old and the new
 * voters.
 */
export function hasMajority(configuration: Configuration, counts: (voter: Server) => boolean): boolean {
  const { servers, isJoint = false } = configuration
  return (isJoint ? [servers, finishedServers(configuration)] : [servers]).every((group) => {
    const voters = group.filter(({ role }) => role === 'voter')
    return 2 * voters.filter(counts).length > voters.length
  })
}
