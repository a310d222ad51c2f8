import type { Incarnation } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { RaftState } from '../raft-state.ts'
import { sendAckReport } from '../ack-reports.ts'
import { restartStream } from '../replication/replicator.ts'
import { resign } from '../replication/transfer.ts'
import { askForPreVote, askForVote, becomeFollower } from '../roles.ts'

/**
 * Milliseconds after the leader's connection has closed until the first follower campaigns, and between that one and each next.
 * The first wait lets the others notice the closed connection. The second is long enough for a pre-vote.
 */
const firstCampaignMillis = 10
const nextCampaignMillis = 40

/** A stream to the server has opened. Earlier messages may have been lost, so unanswered requests are sent again. */
export function handleConnected(state: RaftState, server: Incarnation): void {
  // Send the ack report first: a server that runs on an old copy of its data directory must find that out before it votes.
  sendAckReport(state, server)
  state.restart?.handleConnected(server, state.now + state.options.electionTimeout)

  if (state.role === 'leader') restartStream(state, server)
  else if (state.voters.has(server) && server !== state.incarnation && !state.granted.has(server)) {
    cover('connection.vote-asked-again')
    if (state.role === 'preCandidate') askForPreVote(state, server)
    else if (state.role === 'candidate') askForVote(state, server)
  }
}

/** A follower whose connections to the leader have closed assumes that the leader has died, and campaigns early. */
export function handleDisconnected(state: RaftState, server: Incarnation): void {
  if (state.role === 'leader') {
    state.follower(server)?.loseStream()
  } else if (state.leader === server && !state.mayLeasesBeOn) {
    // Campaign early only without lease reads. With them, this server has promised to wait a whole election timeout, because the
    // leader may be alive and serving reads.
    cover('connection.leader-closed')
    becomeFollower(state, undefined)

    // All followers get here at once. With short random waits they would often split the vote, which costs an election timeout.
    // So they campaign in the order of their ids. If that fails, the usual random timers follow (§3.4).
    const rank = state.followers.filter(
      ({ id, isVoter, incarnation }) => isVoter && id < state.id && incarnation !== server,
    ).length
    if (state.mayCampaign) state.timer.hasten(state.now + firstCampaignMillis + rank * nextCampaignMillis)
  }
}

/**
 * Called when this server's disk or event loop has stalled, so that it should not lead. A leader asks the best successor to
 * campaign at once, becomes a follower in the same term, and does not campaign for an election timeout. The only voter of a
 * cluster goes on leading.
 */
export function handleUnfit(state: RaftState): void {
  if (state.isAlone) return

  if (state.role === 'leader') {
    cover('unfit.leader-steps-down')
    resign(state)
  } else if (state.role !== 'follower') becomeFollower(state, undefined)

  state.timer.forbidBefore(state.now + state.options.electionTimeout)
}
