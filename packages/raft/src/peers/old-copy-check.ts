import type { RaftCore } from '@copycat/consensus'
import type { LogPosition } from '@copycat/raft-types'
import type { MemberId } from '@copycat/utils'
import type { Hello } from '../wire/hello.ts'

/**
 * Lets a sole voter learn from a hello that its directory is an old copy. Ack reports would come too late, because it elects
 * itself without asking anybody, and overwrites a peer's newer entries as soon as they are connected.
 */
export class OldCopyCheck {
  private readonly core: RaftCore
  private readonly logEndAtStart: LogPosition
  private configuredAt: LogPosition = { index: 0, term: 0 }

  constructor(core: RaftCore) {
    this.core = core
    this.logEndAtStart = { index: core.lastIndex, term: core.lastTerm }
    this.recordConfiguration()
  }

  /** Called when the current configuration changes. */
  recordConfiguration(): void {
    const { core } = this
    const index = core.configurationIndex

    // A committed entry may have been compacted, so the term of the last committed one stands in for its own.
    this.configuredAt = { index, term: core.term(Math.max(index, core.commitIndex)) }
  }

  /** The fields of a hello that the member `to` needs for this check. */
  evidenceFor(to: MemberId): Pick<Hello, 'otherVotersAt' | 'receiverHad'> {
    const { servers } = this.core.configuration
    const hasOtherVoters = servers.some(({ id, role }) => id !== to && role === 'voter')

    const receiver = servers.find(({ id }) => id === to)
    const receiverHad = this.core.acknowledged.find(({ server }) => server === receiver?.incarnation)

    return { ...(hasOtherVoters && { otherVotersAt: this.configuredAt }), ...(receiverHad && { receiverHad }) }
  }

  /** @param isFirstHello whether this server has accepted no hello since its start. */
  showsOldCopy({ listsReceiver, otherVotersAt, receiverHad }: Hello, isFirstHello: boolean): boolean {
    if (!listsReceiver || !this.isOnlyVoter) return false
    if (otherVotersAt !== undefined && this.hasMissedVoters(otherVotersAt)) return true

    return receiverHad !== undefined && this.hasLost(receiverHad, isFirstHello)
  }

  private get isOnlyVoter(): boolean {
    const { configuration, incarnation } = this.core
    const voters = configuration.servers.filter(({ role, targetRole }) => role === 'voter' || targetRole === 'voter')
    return voters.length === 1 && voters[0]!.incarnation === incarnation
  }

  /** Nobody gets a vote unless the only voter has stored that change, so no later configuration can have other voters. */
  private hasMissedVoters({ index, term }: LogPosition): boolean {
    return index > this.configuredAt.index && term >= this.configuredAt.term
  }

  private hasLost({ index, term }: LogPosition, isFirstHello: boolean): boolean {
    // Before this server became the only voter, another leader could replace its entries.
    if (term < this.configuredAt.term) return false
    if (!this.core.holds(index, term)) return true

    // A copy may have written its own entry with that index and term, but no peer can know of it before the first hello.
    const end = this.logEndAtStart
    return isFirstHello && (term > end.term || (term === end.term && index > end.index))
  }
}
