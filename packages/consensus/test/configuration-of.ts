import type { MemberId } from '@copycat/utils'
import type { Configuration, Incarnation, Server } from '@copycat/raft-types'

/** A configuration of these voters and learners. */
export function configurationOf(voters: readonly MemberId[], learners: readonly MemberId[] = [], leases = false): Configuration {
  return {
    servers: [...voters.map((id) => serverOf(id, 'voter')), ...learners.map((id) => serverOf(id, 'learner'))],
    settings: { leases },
  }
}

/** The configuration as a server has it that has not met `member`. */
export function without(member: MemberId, { servers, settings }: Configuration): Configuration {
  return { servers: servers.map((server) => (server.id === member ? { ...server, incarnation: '' } : server)), settings }
}

/** The only incarnation of a member in tests that need no other. */
export function incarnationOf(id: MemberId): Incarnation {
  return `s${id}`
}

/** The member of an {@link incarnationOf}. */
export function memberOf(incarnation: Incarnation): MemberId {
  return Number(incarnation.slice(1))
}

function serverOf(id: MemberId, role: Server['role']): Server {
  return { incarnation: incarnationOf(id), id, host: 'localhost', port: 5_000 + id, role }
}
