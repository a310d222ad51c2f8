import type { Incarnation } from '@copycat/raft-types'
import type { ReceivingReport } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { followLeader } from '../roles.ts'

/**
 * Heartbeats queue after a long message, so its bytes stand in for them. They carry no term and no commit index, so they neither
 * establish a leader nor make this server's state any fresher.
 */
export function handleReceiving(state: RaftState, from: Incarnation): void {
  if (state.role !== 'follower' || state.leader !== from || state.lostWrite !== undefined) return

  followLeader(state, from)
  state.send(from, { type: 'ReceivingReport', term: state.currentTerm }, state.awaitHardState())
}

/** Counts the follower as reachable. The report answers no request, so it must not count for reads, the lease or freshness. */
export function handleReceivingReport(state: RaftState, from: Incarnation, message: ReceivingReport): void {
  if (state.role !== 'leader' || message.term !== state.currentTerm) return

  const follower = state.follower(from)!
  follower.contactAt = state.now
  follower.snapshot?.postponeResend(state.now)
}
