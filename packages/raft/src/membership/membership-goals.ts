import { finishedServers } from '@copycat/consensus'
import { ConfigurationError, type MemberId } from '@copycat/utils'
import type { Configuration, Server } from '@copycat/raft-types'
import type { RoleRequest } from '../wire/membership.ts'

/**
 * Returns `servers` with the role of member `id` changed, or without that member if the role is `removed`.
 * @throws {ConfigurationError} when there is no such member, or nobody would be left to vote.
 */
export function withRole(servers: readonly Server[], { id, role }: Omit<RoleRequest, 'type'>): readonly Server[] {
  const member = servers.find((server) => server.id === id)
  if (member === undefined) {
    if (role === 'removed') return servers
    throw new ConfigurationError('id', id, `must be a member (${servers.map((server) => server.id).join(', ')})`)
  }

  const others = servers.filter((server) => server !== member)
  const { isPromotionDeferred: _, ...sound } = member
  const changed = role === 'removed' ? others : servers.map((server) => (server === member ? { ...sound, role } : server))
  if (!changed.some((server) => server.role === 'voter'))
    throw lastVoterError(id, others.length === 0 ? 'Add another member first' : 'Promote a learner first')

  return changed
}

function lastVoterError(id: MemberId, advice: string): ConfigurationError {
  const rule = 'must not be the last voter'
  return new ConfigurationError('id', id, rule, `member ${id} is the last voter, and no other member can take over. ${advice}`)
}

/**
 * Returns the servers that remain when member `id` is removed. If it is the only voter, a waiting learner that responds gets its
 * vote in the same change. The core completes that change only once the learner has caught up.
 * @throws {ConfigurationError} when nobody would be left to vote.
 */
export function withoutMember(
  configuration: Configuration,
  id: MemberId,
  responds: (server: Server) => boolean,
): readonly Server[] {
  const servers = finishedServers(configuration)
  const removal = { id, role: 'removed' } as const
  if (votersOf(servers).some((voter) => voter.id !== id)) return withRole(servers, removal)

  // Removing a successor that is still catching up calls the handover off.
  const isSuccessor = configuration.servers.some((server) => server.id === id && isCandidate(server))
  if (isSuccessor && configuration.isJoint !== true) return withRole(withPromotionDeferred(configuration), removal)

  const waiting = servers.filter((server) => server.isPromotionDeferred === true)
  if (waiting.length === 0) return withRole(servers, removal)

  const successor = waiting.find(responds)
  if (successor === undefined)
    throw lastVoterError(id, `Start member ${waiting[0]!.id}, which is not connected or needs a newer release, and try again`)

  return withRole(withRole(servers, { id: successor.id, role: 'voter' }), removal)
}

/**
 * Returns `servers` with the deferred promotions carried out for those learners that respond. None is promoted if that would make
 * two voters: either of them could then stop the cluster, which is worse than one.
 */
export function withPromotions(servers: readonly Server[], responds: (server: Server) => boolean): readonly Server[] {
  const ready = servers.filter((server) => server.isPromotionDeferred === true && responds(server))
  if (votersOf(servers).length + ready.length === 2) return servers

  return ready.reduce((all, { id }) => withRole(all, { id, role: 'voter' }), servers)
}

/**
 * Returns `goal`, but defers a promotion that would add a second voter to the only one in `present`. That happens if one of two
 * learners drops out while they are being promoted together.
 */
export function withoutSecondVoter(goal: readonly Server[], present: readonly Server[]): readonly Server[] {
  const [only, other] = votersOf(present)
  const voters = votersOf(goal)
  const added = voters.filter(({ id }) => id !== only?.id)
  if (other !== undefined || voters.length !== 2 || added.length !== 1) return goal

  return goal.map((server) => (server === added[0] ? { ...server, role: 'learner', isPromotionDeferred: true } : server))
}

export function votersOf(servers: readonly Server[]): readonly Server[] {
  return servers.filter(({ role }) => role === 'voter')
}

/** Whether the server is a learner that waits for its promotion to voter. This is not Raft's candidate role. */
export function isCandidate({ role, targetRole }: Server): boolean {
  return role === 'learner' && targetRole === 'voter'
}

/**
 * Returns the servers that remain when the leader aborts the current membership change. A joining server stays a learner until it
 * reconnects. A server that was to replace a member with the same id is dropped, because that member stays.
 */
export function withPromotionDeferred({ servers }: Configuration): readonly Server[] {
  return servers
    .filter((server) => !isCandidate(server) || servers.every(({ id }, index) => id !== server.id || servers[index] === server))
    .map((server) => {
      const { targetRole: _, ...present } = server
      return isCandidate(server) ? { ...present, isPromotionDeferred: true } : present
    })
}

/** Whether both lists have the same servers in the same roles, in any order. */
export function areSame(one: readonly Server[], other: readonly Server[]): boolean {
  return (
    one.length === other.length
    && one.every(({ incarnation, id, role, isPromotionDeferred }) =>
      other.some(
        (server) =>
          server.incarnation === incarnation
          && server.id === id
          && server.role === role
          && server.isPromotionDeferred === isPromotionDeferred,
      ),
    )
  )
}
