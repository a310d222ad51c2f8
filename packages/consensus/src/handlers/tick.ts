import { cover } from '@copycat/utils/instruments'
import type { RaftState } from '../raft-state.ts'
import { rejectsLogUntil } from '../lost-write-detection.ts'
import { quorumContactAt } from '../replication/commitment.ts'
import { sendHeartbeats } from '../replication/replicator.ts'
import { abortTransfer } from '../replication/transfer.ts'
import { becomeFollower, campaign } from '../roles.ts'

/** The monotonic time by which the driver must give the core its next `tick` input. */
export function nextTick(state: RaftState): number {
  return state.role === 'leader'
    ? Math.min(state.heartbeatDue, state.quorumDue, state.transfer?.until ?? Infinity, readsDue(state))
    : campaignDue(state)
}

function campaignDue(state: RaftState): number {
  if (state.installingIndex !== undefined) return Infinity
  // Another campaign would only queue one more write after the one that the disk still owes.
  if (state.storingSince !== undefined) return Infinity

  return Math.max(state.timer.due, state.abstainsUntil, rejectsLogUntil(state, state.log.lastTerm, state.log.lastIndex))
}

/**
 * When a tick is needed to start the next read round while earlier rounds are in flight. With none in flight, a round starts at
 * once and needs no tick.
 */
function readsDue({ reads }: RaftState): number {
  return reads.isOut ? reads.due : Infinity
}

export function handleTick(state: RaftState): void {
  const { heartbeatInterval } = state.options
  // A very late tick means that this process was paused. Timers run before sockets are read, so the others only seem silent:
  // their messages may be waiting.
  const isStalled = !state.isAlone && state.now > nextTick(state) + heartbeatInterval

  if (state.role === 'leader') {
    if (state.now >= state.quorumDue) checkQuorum(state, isStalled)
    if (state.transfer !== undefined && state.now >= state.transfer.until) abortTransfer(state)
    if (state.role === 'leader' && state.now >= state.heartbeatDue) sendHeartbeats(state)
  } else if (state.now >= campaignDue(state)) {
    if (isStalled && state.timer.grantGrace(state.now + heartbeatInterval)) {
      cover('tick.election-grace')
      return
    }

    campaign(state)
  }
}

/**
 * A leader that hears no majority for an election timeout becomes a follower. It could not serve any client, and its heartbeats
 * would keep other servers from electing a leader (§6.2).
 */
function checkQuorum(state: RaftState, isStalled: boolean): void {
  const due = quorumContactAt(state) + state.options.electionTimeout
  if (due > state.now) {
    state.quorumDue = due
    state.hadQuorumGrace = false
  } else if (isStalled && !state.hadQuorumGrace) {
    cover('tick.quorum-grace')
    state.quorumDue = state.now + state.options.heartbeatInterval
    state.hadQuorumGrace = true
  } else {
    cover('tick.quorum-lost')
    state.trace?.(`${state.id}: no majority heard`)
    becomeFollower(state, undefined)
  }
}
