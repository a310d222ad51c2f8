import { assert } from '@copycat/utils'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'

/** When applying entries was slow, election and check-quorum deadlines are extended by at most this many election timeouts. */
const maxGraceTimeouts = 4

export function handleApplied(state: RaftState, input: Extract<Input, { type: 'applied' }>): void {
  assert(
    input.index >= state.lastApplied && input.index <= state.commitIndex,
    'entries are applied in order, and when they are committed',
  )

  state.lastApplied = input.index
  state.freshness.handleApplied(input.index)
  allowForOthers(state, state.now - (input.startedAt ?? state.now))
}

/**
 * Entries that took long to apply here take long on the other servers too, and those may be slower. So elections and check-quorum
 * are postponed by the same duration. Only liveness depends on this: leases and votes have their own deadlines.
 */
function allowForOthers(state: RaftState, busyMillis: number): void {
  const { heartbeatInterval, electionTimeout } = state.options
  if (busyMillis <= heartbeatInterval) return

  const until = state.now + Math.min(busyMillis, maxGraceTimeouts * electionTimeout)
  if (state.role === 'leader') state.quorumDue = Math.max(state.quorumDue, until)
  else state.timer.forbidBefore(until)
}
