import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import { awaitsRepair } from '../lost-write-detection.ts'
import type { TimeoutNowRequest } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { adoptTerm, campaignForTransfer } from '../roles.ts'

/** Campaigns at once because the leader hands over to this server (§3.10). A request from an earlier term is ignored. */
export function handleTimeoutNowRequest(state: RaftState, from: Incarnation, message: TimeoutNowRequest): void {
  if (message.term > state.currentTerm) adoptTerm(state, message.term)

  const isOfOurLeader = message.term === state.currentTerm && (state.leader === undefined || state.leader === from)
  const mayCampaign = (state.role === 'follower' || state.role === 'preCandidate') && state.mayCampaign && !state.isAbstaining
  if (!isOfOurLeader || !mayCampaign || state.installingIndex !== undefined || awaitsRepair(state)) return

  cover('timeout-now.campaigns')
  campaignForTransfer(state)
}
