import type { Incarnation } from '@copycat/raft-types'
import { buggify, cover } from '@copycat/utils/instruments'
import type { BlockRange } from '../messages.ts'
import type { RaftState } from '../raft-state.ts'
import { sendAckReports } from '../ack-reports.ts'
import { quorumRound } from './commitment.ts'
import { isLeaseActive } from './leases.ts'
import type { Progress } from '../progress/progress.ts'

const noBlocks: readonly BlockRange[] = Object.freeze([])

/**
 * Sends an AppendEntriesRequest without entries: a heartbeat, a read round or a new commit index. A follower that needs a
 * snapshot gets `prevLogIndex` 0, which matches every log, because the leader no longer knows the term of the real one.
 */
export function sendEmpty(state: RaftState, follower: Progress, respond: boolean): void {
  const prevLogIndex = follower.nextIndex > state.log.startIndex ? follower.nextIndex - 1 : 0
  follower.sentCommitIndex = state.commitIndex

  state.send(follower.incarnation, {
    type: 'AppendEntriesRequest',
    term: state.currentTerm,
    prevLogIndex,
    prevLogTerm: state.log.term(prevLogIndex),
    blocks: noBlocks,
    commitIndex: state.commitIndex,
    round: state.reads.round,
    respond,
  })
}

/**
 * Sends each follower a chunk of a snapshot or its next entries, if it can take them. Runs at the end of each step of a leader.
 *
 * A new commit index gets a message of its own only if clients wait on that follower. The other followers learn it with the
 * next entries or heartbeat, which saves a message per commit.
 */
export function replicate(state: RaftState): void {
  const { lastIndex, startIndex } = state.log
  for (const follower of state.followers) {
    follower.settle(startIndex, state.commitIndex)
    if (follower.canSendSnapshot) sendSnapshot(state, follower)
    else if (follower.canSend(lastIndex)) {
      follower.ask(state.commitIndex)
      const fromIndex = follower.nextIndex
      state.effects.push({
        type: 'replicate',
        to: follower.incarnation,
        term: state.currentTerm,
        fromIndex,
        prevLogTerm: state.log.term(fromIndex - 1),
        maxBytes: buggify('replicator.one-block') ? 1 : state.options.maxAppendBytes,
        commitIndex: state.commitIndex,
        round: state.reads.round,
      })
    } else if (
      follower.sentCommitIndex < state.commitIndex
      && state.now < follower.clientWaitingUntil
      && follower.state === 'replicate'
      && follower.nextIndex > lastIndex
      && !follower.isBlocked
    ) {
      cover('replicator.commit-told-alone')
      sendEmpty(state, follower, false)
    }
  }
}

function sendSnapshot(state: RaftState, follower: Progress): void {
  follower.askSnapshot(state.now)
  const { lastIndex, offset } = follower.snapshot!
  if (offset === 0) state.trace?.(`${state.id}: sends a snapshot to ${follower.id}`)

  const { incarnation: to } = follower
  state.effects.push({ type: 'sendSnapshot', to, term: state.currentTerm, lastIndex, offset, round: state.reads.round })
}

/** Sends a heartbeat to all followers, learners included. It carries the newest round, which makes up for a lost read round. */
export function sendHeartbeats(state: RaftState): void {
  const { heartbeatInterval } = state.options
  state.heartbeatDue = state.now + (buggify('replicator.early-heartbeat') ? heartbeatInterval / 10 : heartbeatInterval)

  // A lease counts from the start of the answered round, so a heartbeat must start a new round to renew it.
  const { reads } = state
  if (state.isServing && reads.isWaiting && !reads.isFull) reads.start(state.commitIndex, state.now)
  else {
    reads.hasten()
    if (isLeaseActive(state)) reads.beat(state.now)
  }

  // The TimeoutNow request of a leadership transfer may have been lost, so it is repeated with each heartbeat.
  if (state.transfer !== undefined) state.transfer.isOffered = false

  for (const follower of state.followers) {
    follower.isBlocked = false
    follower.snapshot?.beat(follower.heardAt)
    sendEmpty(state, follower, true)
  }

  sendAckReports(state)
}

/** Called when a connection to the follower `server` has opened. Probes its log at once, because messages may have been lost. */
export function restartStream(state: RaftState, server: Incarnation): void {
  const follower = state.follower(server)
  if (follower === undefined) return

  follower.loseStream()
  follower.snapshot?.askAgain()

  // If there are entries to send, `replicate` sends them at the end of this step, and they serve as the probe.
  if (!follower.canSend(state.log.lastIndex)) sendEmpty(state, follower, true)
}

/** Confirms the read rounds that a majority has answered, then starts one for the reads that wait (§6.4). */
export function settleReads(state: RaftState): void {
  const { reads } = state
  if (reads.isOut) reads.confirm(quorumRound(state), state.now)
  if (!reads.isWaiting || !state.isServing) return

  if (state.isAlone || state.transfer !== undefined) reads.hasten()
  if (reads.due > state.now) return

  reads.start(state.commitIndex, state.now)
  for (const follower of state.followers) {
    if (follower.isVoter) sendEmpty(state, follower, true)
  }
  if (state.isAlone) reads.confirm(reads.round, state.now)
}
