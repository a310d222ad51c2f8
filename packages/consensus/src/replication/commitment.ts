import { cover } from '@copycat/utils/instruments'
import type { RaftState } from '../raft-state.ts'

/**
 * Advances the leader's commit index to the highest entry of its own term that a majority of the voters has on disk.
 *
 * A majority of copies is not enough for an entry of an earlier term (§3.6.2, Figure 3.7). Another server may have a different
 * entry at that index from a term in between. Its log then looks more up to date, so it could be elected and overwrite all the
 * copies. Once a majority has an entry of the current term, no such server can win. That entry is then safe, and so are all
 * before it. Each leader appends a no-op when it is elected, so that older entries need not wait for a client's command.
 *
 * The leader's own copy counts like any other, when it is durable. A majority of followers can commit without it (§10.2.1).
 */
export function advanceCommit(state: RaftState): void {
  if (state.role !== 'leader') return

  const candidate = state.voters.reached(state.log.durableIndex, ({ matchIndex }) => matchIndex)
  // The no-op is the first entry of this term, so comparing with its index tells whether an entry is of this term.
  if (candidate <= state.commitIndex) return
  if (candidate < state.noopIndex) {
    cover('commitment.older-term-waits')
    return
  }

  state.commitThrough(candidate)
}

/** The newest read round that a majority has answered. It uses the same quorum function as commits. */
export function quorumRound(state: RaftState): number {
  return state.voters.reached(state.reads.round, ({ confirmedRound }) => confirmedRound)
}

/** When the leader last had a sign of life from a majority, counting itself. */
export function quorumContactAt(state: RaftState): number {
  return state.voters.reached(state.now, ({ contactAt }) => contactAt)
}

/** When the state of this server was last known to be current. For a leader, that is when a majority last answered. */
export function freshAt(state: RaftState): number {
  if (state.role !== 'leader') return state.freshness.time
  if (!state.isServing || state.lastApplied < state.commitIndex) return -Infinity
  return state.isAlone ? Infinity : state.voters.reached(state.now, ({ heardAt }) => heardAt)
}
