import type { MemberId } from '@copycat/utils'
import type { Configuration, Incarnation, Server } from '@copycat/raft-types'

// Servers learn of a new configuration at different times. If the cluster went straight from the old voters to the new ones, a
// majority of the old and a majority of the new could each elect a leader. So a change takes three configurations (§4.3):
//
// 1. Marked: each server is marked with what it will become. Joining servers catch up as learners. The old voters still decide.
// 2. Joint: every election and commit needs a majority of the old voters and a majority of the new ones.
// 3. Final: the marks are carried out, and the new voters decide alone.
//
// A leader logs each step only when the one before is committed. The new voters therefore decide alone only after a majority of
// the old ones has stored the joint configuration. That majority refuses its votes to any candidate that lacks it, so the old
// voters can no longer decide alone. The marks are in the log, so any later leader can finish the change.

/** A server as it should be after the change. */
type Wanted = Omit<Server, 'targetRole'>

/**
 * Builds the first configuration of a change to `goal`, in which servers are marked with their `targetRole`. If no voter changes,
 * it is also the final one.
 */
export function markedFor(present: Configuration, goal: readonly Wanted[]): Configuration {
  const staying = present.servers.flatMap((server): Server[] => {
    const wanted = goal.find(({ incarnation, id }) => incarnation === server.incarnation && id === server.id)
    // A learner is part of no majority, so it can be removed at once.
    if (wanted === undefined) return server.role === 'learner' ? [] : [{ ...unmarked(server), targetRole: 'removed' }]
    return [{ ...wanted, role: server.role, ...(wanted.role === server.role ? {} : { targetRole: wanted.role }) }]
  })

  const joiningMembers = goal
    .filter(({ incarnation, id }) => !present.servers.some((server) => server.incarnation === incarnation && server.id === id))
    .map((server): Server => ({ ...server, role: 'learner', ...(server.role === 'voter' ? { targetRole: 'voter' } : {}) }))

  return { ...present, servers: [...staying, ...joiningMembers] }
}

/**
 * The configuration with which `remainingVoter` continues alone when the voter `lost` is gone permanently. All other servers
 * become learners. Those that were to be voters get `isPromotionDeferred`, so that the leader promotes them later.
 */
export function withoutVoter(present: Configuration, lost: MemberId, remainingVoter: Incarnation): Configuration {
  const servers = present.servers
    .filter(({ id }) => id !== lost)
    .map((server): Server => {
      if (server.incarnation === remainingVoter) return { ...unmarked(server), role: 'voter' }

      const isLearner = (server.targetRole ?? server.role) !== 'voter'
      return { ...unmarked(server), role: 'learner', ...(isLearner ? {} : { isPromotionDeferred: true }) }
    })

  return withRemovedIds(present, { servers, settings: present.settings })
}

/** The most removed member ids that a configuration remembers. The oldest are forgotten first. */
const maxRemovedIds = 1_024

/** Returns `next` with updated `removedIds`: every id that `previous` lists or has removed, and that `next` does not list. */
export function withRemovedIds(previous: Configuration, { removedIds: _, ...next }: Configuration): Configuration {
  const former = new Set([...(previous.removedIds ?? []), ...previous.servers.map(({ id }) => id)])
  for (const { id } of next.servers) former.delete(id)
  return former.size === 0 ? next : { ...next, removedIds: [...former].slice(-maxRemovedIds) }
}

/**
 * The servers as they will be once the membership change is finished: each `targetRole` is applied.
 * @experimental
 */
export function finishedServers({ servers }: Pick<Configuration, 'servers'>): Server[] {
  return servers.flatMap((server): Server[] => {
    const { targetRole } = server
    if (targetRole === 'removed') return []
    return [{ ...unmarked(server), role: targetRole ?? server.role }]
  })
}

/**
 * Whether a change is in progress, that is, whether any server is marked to be promoted, demoted or removed.
 * @experimental
 */
export function isChanging({ servers }: Configuration): boolean {
  return servers.some(({ targetRole }) => targetRole !== undefined)
}

/** Whether both configurations have the same servers, with the same `role` and `targetRole`. */
export function isSameMembership({ servers: one }: Configuration, { servers: other }: Configuration): boolean {
  return one.length === other.length && one.every((server) => other.some((each) => isSame(server, each)))
}

function isSame(one: Server, other: Server): boolean {
  return (
    one.id === other.id && one.incarnation === other.incarnation && one.role === other.role && one.targetRole === other.targetRole
  )
}

function unmarked({ targetRole: _, ...server }: Server): Server {
  return server
}
