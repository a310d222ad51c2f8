import type { RaftState } from '../raft-state.ts'

/**
 * Whether this server may use a lease: it leads and serves, and the newest configuration of its log enables lease reads and is
 * committed. A configuration that switches leases off ends the lease when it is appended.
 *
 * The leader thus starts late and stops early. Followers do the opposite: they keep their promise not to vote or campaign from
 * when they append the switch to on until they know that the switch to off is committed. A leader that has asked a successor to
 * campaign has no lease for the rest of its term, because voters ignore their promise for that election, and the request may
 * arrive at any time.
 */
export function isLeaseActive(state: RaftState): boolean {
  const { index, configuration } = state.configurations.newest
  return configuration.settings.leases && index <= state.commitIndex && state.isServing && !state.hasOffered
}

/**
 * The time until which no other leader can be elected, so that this one may answer reads without a round (§6.4.1).
 *
 * A follower that hears the leader promises neither to vote nor to campaign for an election timeout. It keeps that promise if
 * the connection closes, and across a restart. Every election needs a member of each majority, so none can succeed while a
 * majority is bound. The leader does not know when a follower received its message, only that it was after the round began. So
 * it counts from the start of the round, never from the arrival of the answer, which may have been delayed.
 *
 * Election timeouts may differ between servers, and a server may restart with a smaller one. So the leader counts on no more than
 * `leaseTimeout`, and every server promises at least that.
 *
 * Unlike the rest of Raft, this relies on clocks. The leader's may run slow and a follower's fast, so the lease is shortened by
 * twice the allowed drift. It is computed for each read, because a timer that ends it could fire late.
 */
export function leaseUntil(state: RaftState): number {
  if (!isLeaseActive(state)) return -Infinity

  const { electionTimeout, leaseTimeout, maxClockDriftRatio } = state.options
  const { index } = state.configurations.newest
  // A voter that has not stored this configuration may not know that leases are on, so its answer is no promise.
  const promisedAt = state.voters.reached(Infinity, ({ matchIndex, confirmedAt }) =>
    matchIndex >= index ? confirmedAt : -Infinity,
  )

  return promisedAt + Math.min(electionTimeout, leaseTimeout) * (1 - 2 * maxClockDriftRatio)
}
