import type { AcknowledgedEntry, Incarnation } from '@copycat/raft-types'
import type { RaftState } from './raft-state.ts'

/**
 * With each heartbeat, tells all followers the last entry that each server has acknowledged, if that has changed. Only the leader
 * sees acknowledgements, and it may be down when a server returns with an old copy of its data directory. This way any follower
 * can show that server what it has lost.
 */
export function sendAckReports(state: RaftState): void {
  noteAcknowledged(state)
  if (!state.acknowledged.hasChanged) return

  state.acknowledged.hasChanged = false
  for (const { incarnation } of state.followers) sendAckReport(state, incarnation)
}

export function sendAckReport(state: RaftState, server: Incarnation): void {
  const { currentTerm: term, lostWrite, log } = state
  state.send(server, {
    type: 'AckReport',
    term,
    lastLogIndex: log.lastIndex,
    lastLogTerm: log.lastTerm,
    hasLostWrites: lostWrite !== undefined,
    acknowledged: acknowledgedEntries(state),
  })
}

/** The latest known acknowledgement of each server. A leader first adds those that it has just received. */
export function acknowledgedEntries(state: RaftState): readonly AcknowledgedEntry[] {
  if (state.role === 'leader') noteAcknowledged(state)
  return state.acknowledged.all
}

/**
 * Records what the followers have acknowledged to this leader, and what its own disk has. Only entries of its own term are
 * recorded, because only their acknowledgements can commit anything (§3.6.2).
 */
export function noteAcknowledged({ acknowledged, followers, incarnation, log, noopIndex }: RaftState): void {
  const note = (server: Incarnation, index: number): void => {
    if (index >= noopIndex) acknowledged.learn({ server, index, term: log.lastTerm })
  }

  note(incarnation, log.durableIndex)
  for (const follower of followers) note(follower.incarnation, follower.matchIndex)
}
