import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { RequestVoteRequest } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { isWorseThanBest } from '../lost-write-detection.ts'
import { adoptTerm } from '../roles.ts'

/**
 * Figure 3.1, RequestVote RPC. Two of Raft's guarantees rest on this function.
 *
 * A term has at most one leader. A server votes for one candidate per term, and any two majorities share a server, so two
 * candidates cannot both win. This must hold across a crash, so the vote is on disk before the answer leaves. A restarted
 * server may even run on an old copy of its disk, so it gives no new vote in a term in which it may have voted before.
 *
 * A leader has every committed entry (§3.6). A majority has stored such an entry, so each winner needs the vote of a server
 * that has it. That server votes only for a log that is at least as up to date as its own. Such a log either ends in the same
 * term and is no shorter, or was written by a later leader, which by the same argument had the entry.
 */
export function handleRequestVoteRequest(state: RaftState, from: Incarnation, message: RequestVoteRequest): void {
  // While a leader may be alive or hold a lease, refuse without adopting the term (§4.2.3). The exception is an election that
  // the leader has asked for, since it gave up its lease first (§3.10). A server that abstains refuses even then.
  if (state.isAbstaining || ((state.hearsLeader || state.isPromised) && message.transfer !== true)) {
    cover('request-vote.leader-may-live')
    return refuse(state, from)
  }

  if (message.term > state.currentTerm) adoptTerm(state, message.term)

  // 1. Reply false if term < currentTerm (§3.3).
  if (message.term < state.currentTerm) {
    cover('request-vote.old-term')
    return refuse(state, from)
  }

  // 2. If votedFor is null or candidateId, and candidate's log is at least as up to date, grant vote (§3.4, §3.6).
  if (state.votedFor !== undefined && state.votedFor !== from) {
    cover('request-vote.voted-for-another')
    return refuse(state, from)
  }
  if (state.votedFor === undefined && state.mayHaveVoted) {
    cover('request-vote.may-have-voted')
    return refuse(state, from)
  }

  const { lastLogTerm, lastLogIndex } = message
  if (!state.log.isUpToDate(lastLogTerm, lastLogIndex) || isWorseThanBest(state, lastLogTerm, lastLogIndex)) {
    cover('request-vote.log-behind')
    return refuse(state, from)
  }

  if (state.votedFor === from) cover('request-vote.repeated')
  if (state.votedFor === undefined) {
    state.votedFor = from
    state.isHardStateDirty = true
    state.persist()

    // Only a voter restarts its election timer. A learner has none, but may be asked to vote by a server whose newer
    // configuration makes it a voter (§4.2.2).
    if (state.mayCampaign) state.timer.startAfterVote(state.now)
    state.trace?.(`${state.id}: votes for ${state.memberOf(from)} in term ${state.currentTerm}`)
  }

  // The answer waits until the vote is on disk (§3.8). A repeated request waits too: the first write may not have ended.
  state.send(from, { type: 'RequestVoteResponse', term: state.currentTerm, granted: true }, state.awaitHardState())
}

function refuse(state: RaftState, from: Incarnation): void {
  state.send(from, { type: 'RequestVoteResponse', term: state.currentTerm, granted: false })
}
