import type { Alarm } from '@copycat/client-service'
import { formatAddress, type Member } from '@copycat/protocol'
import { TransportError } from '@copycat/transport'

/** Without a working majority, a member cannot tell whether it or its peers are at fault. */
const bothCauses =
  'If the secret was changed while this member was down, start it with the new one in COPYCAT_SECRET (option secret). '
  + 'A join token does not replace it, but members with an address keep it in member.json. If the others were reinstalled '
  + 'instead, this member may hold the only copy of the data, so keep its directory and see "Lost majority" in the manual'

/** Only safe while a majority has the data without that peer. */
const peerIsAtFault =
  'If it has missed a change of the secret, start it with the current one in COPYCAT_SECRET (option secret). If it was '
  + 'reinstalled, it has started a second cluster, so stop it, move its data directory aside and let it join again'

/** Reports a peer that rejects this member's secret. */
export function wrongSecretAlarm(peer: Member, isInWorkingMajority: boolean): Alarm {
  const message = `${nameOf(peer)} rejects this member's secret. ${isInWorkingMajority ? peerIsAtFault : bothCauses}`
  return { code: 'COPYCAT_TRANSPORT_AUTHENTICATION', message, key: `cluster of ${peer.id}` }
}

/** The error for a member that cannot open, because these voters are a majority and reject its secret. */
export function wrongSecretError(voters: readonly Member[]): TransportError {
  const message = `a majority of the voters reject this member's secret (${voters.map(nameOf).join(', ')}). ${bothCauses}`
  return new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', message)
}

function nameOf(member: Member): string {
  return `member ${member.id} at ${formatAddress(member)}`
}
