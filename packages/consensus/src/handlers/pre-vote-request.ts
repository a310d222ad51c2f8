import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { PreVoteRequest } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { isWorseThanBest } from '../lost-write-detection.ts'

/**
 * Tells a pre-candidate whether this server would vote for it (§9.6).
 *
 * A server that is cut off would otherwise raise its term with every attempt, and depose a healthy leader when it returns. A
 * pre-vote is no promise, so it changes neither term, vote nor timer, and needs no write to the disk.
 */
export function handlePreVoteRequest(state: RaftState, from: Incarnation, message: PreVoteRequest): void {
  const granted =
    message.term > state.votedThrough
    && !state.isAbstaining
    // §4.2.3: a server that still hears a leader does not help to replace it.
    && !state.hearsLeader
    && !state.isPromised
    // §3.6.1: an outdated log could not win.
    && state.log.isUpToDate(message.lastLogTerm, message.lastLogIndex)
    && !isWorseThanBest(state, message.lastLogTerm, message.lastLogIndex)
  if (!granted) cover('pre-vote.refused')

  state.send(from, { type: 'PreVoteResponse', term: granted ? message.term : state.votedThrough, granted, round: message.round })
}
