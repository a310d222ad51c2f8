import type { RaftState, Transfer } from '../raft-state.ts'
import { becomeFollower } from '../roles.ts'
import type { Progress } from '../progress/progress.ts'

/** Whether leadership can be transferred to this follower: it is and stays a voter, and does not need a snapshot. */
export function maySucceed(follower: Progress): boolean {
  return follower.isVoter && follower.willVote && follower.state !== 'snapshot'
}

/** The voter with the highest match index, among those that may succeed and were heard within an election timeout. */
export function bestSuccessor(state: RaftState): Progress | undefined {
  let best: Progress | undefined
  for (const follower of state.followers) {
    if (!maySucceed(follower) || state.now - follower.heardAt >= state.options.electionTimeout) continue
    if (best === undefined || follower.matchIndex > best.matchIndex) best = follower
  }
  return best
}

/**
 * Asks the successor to campaign, once it has the whole log and the leader has applied all of it. Every command in flight has
 * been answered by then, and no voter can refuse the successor for its log. The voters will not wait for the lease
 * to run out, so the leader gives it up before the message leaves.
 */
export function settleTransfer(state: RaftState, transfer: Transfer): void {
  const { lastIndex } = state.log
  const successor = state.follower(transfer.to)
  // The successor may have been removed or demoted meanwhile, or may need a snapshot now.
  if (successor === undefined || !maySucceed(successor)) return abortTransfer(state)
  if (transfer.isOffered || state.lastApplied < lastIndex || successor.matchIndex < lastIndex) return

  transfer.isOffered = true
  state.hasOffered = true
  state.trace?.(`${state.id}: asks ${state.memberOf(transfer.to)} to take over`)
  state.send(transfer.to, { type: 'TimeoutNowRequest', term: state.currentTerm })
}

/** This leader becomes a follower in the same term, and asks the best successor to campaign at once. */
export function resign(state: RaftState): void {
  const successor = bestSuccessor(state)
  if (successor !== undefined) state.send(successor.incarnation, { type: 'TimeoutNowRequest', term: state.currentTerm })
  becomeFollower(state, undefined)
}

/** Aborts the transfer, so that this leader accepts commands again. */
export function abortTransfer(state: RaftState): void {
  state.trace?.(`${state.id}: ${state.memberOf(state.transfer!.to)} did not take over`)
  state.transfer = undefined
}
