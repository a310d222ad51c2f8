import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { PreVoteResponse } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { adoptTerm, countGrant } from '../roles.ts'

export function handlePreVoteResponse(state: RaftState, from: Incarnation, message: PreVoteResponse): void {
  if (!message.granted) {
    // A refusal names the term of the server that refused. A grant only repeats the term of the request.
    if (message.term > state.currentTerm) {
      cover('pre-vote.refusal-names-newer-term')
      adoptTerm(state, message.term)
    }
    return
  }

  // Only responses to the current pre-vote round count. A voter that granted an earlier one may have found a leader since.
  if (state.role !== 'preCandidate' || message.round !== state.preVoteRound || message.term !== state.votedThrough + 1) {
    cover('pre-vote.answer-of-abandoned-round')
    return
  }

  countGrant(state, from)
}
