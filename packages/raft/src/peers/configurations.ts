import type { Member } from '@copycat/protocol'
import { decodeConfiguration } from '@copycat/replicated-state'
import type { BootstrapRecord, Log } from '@copycat/storage'
import type { LogIndex } from '@copycat/utils'
import type { Configuration, LoggedConfiguration } from '@copycat/raft-types'

/**
 * The first configuration of a cluster: every initial member is a voter, and lease reads are disabled.
 * @param members supplies the addresses, from this server's options.
 */
export function initialConfiguration(bootstrap: BootstrapRecord, members: readonly Member[]): Configuration {
  const servers = bootstrap.members.map(({ id, incarnation }) => {
    const member = members.find((each) => each.id === id)
    return { incarnation, id, host: member?.host ?? '', port: member?.port ?? 0, role: 'voter' as const }
  })
  return { servers, settings: { leases: false } }
}

/**
 * Decodes the configuration entries after `index` that were found while the log was recovered.
 * @throws {ProtocolError} when one is malformed.
 */
export function loggedConfigurations({ recovery }: Log, index: LogIndex): LoggedConfiguration[] {
  return recovery.configurations
    .filter(({ firstIndex }) => firstIndex > index)
    .map(({ firstIndex, body }) => ({ index: firstIndex, configuration: decodeConfiguration(body) }))
}

/** Describes the membership change in progress. Empty if there is none. */
export function describeChange({ servers }: Configuration): string {
  const parts = servers.flatMap(({ id, targetRole }) => {
    if (targetRole === undefined) return []
    return [targetRole === 'removed' ? `member ${id} is being removed` : `member ${id} is becoming a ${targetRole}`]
  })
  return parts.join(', ')
}
