import { assert, type MemberId, type Term } from '@copycat/utils'
import type { Incarnation } from '@copycat/raft-types'
import { withoutVoter } from './configuration/change.ts'
import type { BlockRange } from './messages.ts'
import type { RaftState } from './raft-state.ts'
import { noteAcknowledged } from './ack-reports.ts'

// Every change of role is in this file, so that one place, `leaveRole`, clears the state of the old role.

/** Adopts a higher term. Only this clears a vote (§3.4: one vote per term). */
export function adoptTerm(state: RaftState, term: Term): void {
  assert(term > state.currentTerm, 'terms only rise')
  state.trace?.(`${state.id}: term ${state.currentTerm} -> ${term}`)

  state.currentTerm = term
  state.votedFor = undefined
  state.isHardStateDirty = true
  becomeFollower(state, undefined)
}

/**
 * Becomes a follower in the current term. A server that is a follower already keeps its election timer running. Otherwise a
 * candidate that cannot win could delay all others by raising the term again and again (§3.4).
 */
export function becomeFollower(state: RaftState, leader: Incarnation | undefined): void {
  if (state.role !== 'follower') {
    state.trace?.(`${state.id}: ${state.role} -> follower in term ${state.currentTerm}`)
    leaveRole(state)
    state.role = 'follower'
    if (state.mayCampaign) state.timer.start(state.now)
  }
  state.leader = leader
}

/** Called for a message from the leader of the current term. Becomes its follower, and restarts the election timer. */
export function followLeader(state: RaftState, leader: Incarnation): void {
  assert(state.role !== 'leader', 'one leader per term')
  assert(state.leader === undefined || state.leader === leader, 'one leader per term')

  becomeFollower(state, leader)
  state.leaderHeardAt = state.now
  state.storingSince = undefined
  state.timer.resetBackoff()

  if (!state.mayCampaign) return
  state.timer.restart(state.now)
  promiseLeader(state)
}

/** Keeps this server from campaigning for an election timeout after it heard the leader, whose lease may depend on that. */
export function promiseLeader(state: RaftState): void {
  if (state.mayLeasesBeOn) state.timer.forbidBefore(state.leaderHeardAt + state.promiseMillis)
}

/** The election timer fired. */
export function campaign(state: RaftState): void {
  assert(state.role !== 'leader' && state.mayCampaign, 'only a voter that does not lead campaigns')
  if (state.isAlone) becomeCandidate(state)
  else becomePreCandidate(state)
}

/** The leader has asked this server to campaign: it does so without a pre-vote and without a wait (§3.10). */
export function campaignForTransfer(state: RaftState): void {
  assert(
    state.role === 'follower' || state.role === 'preCandidate',
    'a server that is asked to campaign does not campaign already',
  )
  becomeCandidate(state, true)
}

/** Campaigns with only this server's own vote, after an operator has declared the other one of two voters lost. */
export function campaignWithout(state: RaftState, lostVoter: MemberId): void {
  becomeCandidate(state)
  state.lostVoter = lostVoter
}

/**
 * Asks the voters whether this server could win, without raising its term or writing to disk (§9.6). It also forgets the
 * leader. Otherwise the servers could go on refusing each other's pre-votes for the sake of a dead leader.
 */
function becomePreCandidate(state: RaftState): void {
  leaveRole(state)
  state.role = 'preCandidate'
  state.leader = undefined

  state.timer.start(state.now)
  // A pre-vote is cheap. If it finds no majority, for instance because a restarted server abstains, it is soon repeated.
  state.timer.hasten(state.now + state.options.heartbeatInterval * (1 + state.options.random()))

  state.preVoteRound++
  state.granted.add(state.incarnation)
  state.trace?.(`${state.id}: pre-vote ${state.preVoteRound} for term ${state.votedThrough + 1}`)
  for (const { isVoter, incarnation } of state.followers) {
    if (isVoter) askForPreVote(state, incarnation)
  }
}

export function askForPreVote(state: RaftState, voter: Incarnation): void {
  const { lastIndex, lastTerm } = state.log
  state.send(voter, {
    type: 'PreVoteRequest',
    term: state.votedThrough + 1,
    lastLogIndex: lastIndex,
    lastLogTerm: lastTerm,
    round: state.preVoteRound,
  })
}

/**
 * Starts a new term and votes for itself. The requests leave, and its own vote counts, only when term and vote are durable
 * (§3.8). Otherwise it could win, crash, forget the term, and vote for another candidate in the same term.
 */
function becomeCandidate(state: RaftState, isTransferCampaign = false): void {
  leaveRole(state)
  state.isTransferCampaign = isTransferCampaign
  assert(Number.isSafeInteger(state.votedThrough + 1), 'terms are safe integers')

  state.role = 'candidate'
  state.leader = undefined
  state.currentTerm = state.votedThrough + 1
  state.votedFor = state.incarnation
  state.isHardStateDirty = true

  state.candidacyPersist = state.persist()
  state.timer.startAfterVote(state.now)

  state.trace?.(`${state.id}: campaigns in term ${state.currentTerm}`)
  for (const { isVoter, incarnation } of state.followers) {
    if (isVoter) askForVote(state, incarnation)
  }
}

export function askForVote(state: RaftState, voter: Incarnation): void {
  const { lastIndex, lastTerm } = state.log
  const request = { type: 'RequestVoteRequest', term: state.currentTerm, lastLogIndex: lastIndex, lastLogTerm: lastTerm } as const
  state.send(
    voter,
    state.isTransferCampaign ? { ...request, transfer: true } : request,
    state.log.tail.isDurable(state.candidacyPersist) ? undefined : state.candidacyPersist,
  )
}

/** Counts a vote or pre-vote for the current attempt. With a majority, the server moves on to candidate or leader. */
export function countGrant(state: RaftState, from: Incarnation): void {
  state.granted.add(from)
  if (state.lostVoter === undefined && !state.voters.areEnough(state.granted)) return

  if (state.role === 'preCandidate') becomeCandidate(state)
  else if (state.role === 'candidate') becomeLeader(state)
}

/**
 * Starts to lead, and appends a no-op. A new leader has all committed entries, but does not know which of its entries those
 * are. Committing the no-op commits everything before it, and only then can the leader serve (§3.6.2, §6.4).
 */
function becomeLeader(state: RaftState): void {
  const { lostVoter } = state
  assert(
    state.votedFor === state.incarnation && state.log.tail.isDurable(state.candidacyPersist),
    'a leader has voted for itself, durably',
  )

  leaveRole(state)
  state.acceptLoss()
  state.role = 'leader'
  state.leader = state.incarnation
  state.timer.stop()
  state.timer.resetBackoff()
  for (const follower of state.followers) follower.startTerm(state.log.lastIndex, state.now)

  const noop = { kind: 'noop', firstIndex: state.log.lastIndex + 1, count: 1, term: state.currentTerm } as const
  state.noopIndex = noop.firstIndex
  const blocks: BlockRange[] = [noop]
  if (lostVoter !== undefined) {
    const configuration = withoutVoter(state.configurations.newest.configuration, lostVoter, state.incarnation)
    blocks.push({ kind: 'configuration', firstIndex: noop.firstIndex + 1, count: 1, term: state.currentTerm, configuration })
  }
  for (const block of blocks) state.append(block)
  state.persist(blocks)

  state.heartbeatDue = state.followers.length > 0 ? state.now + state.options.heartbeatInterval : Infinity
  state.quorumDue = state.isAlone ? Infinity : state.now + state.options.electionTimeout
  state.hadQuorumGrace = false
  state.trace?.(`${state.id}: leads term ${state.currentTerm} from ${noop.firstIndex}`)
}

function leaveRole(state: RaftState): void {
  state.granted.clear()
  state.isTransferCampaign = false
  state.lostVoter = undefined
  if (state.role !== 'leader') return

  noteAcknowledged(state)
  state.noopIndex = 0
  state.reads.clear()
  state.transfer = undefined
  state.hasOffered = false
  state.heartbeatDue = Infinity
  state.quorumDue = Infinity
  for (const follower of state.followers) follower.loseStream()
}
