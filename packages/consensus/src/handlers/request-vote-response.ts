import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { RequestVoteResponse } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { adoptTerm, countGrant } from '../roles.ts'

export function handleRequestVoteResponse(state: RaftState, from: Incarnation, message: RequestVoteResponse): void {
  if (message.term > state.currentTerm) return adoptTerm(state, message.term)
  // A vote counts in its own term only, and only for a candidate.
  if (message.term < state.currentTerm) {
    cover('request-vote.answer-of-old-term')
    return
  }
  if (state.role !== 'candidate' || !message.granted) return

  countGrant(state, from)
}
