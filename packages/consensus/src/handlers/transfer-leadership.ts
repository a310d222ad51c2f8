import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'
import { bestSuccessor, maySucceed } from '../replication/transfer.ts'

/**
 * Begins a leadership transfer (§3.10). The leader stops taking commands, so that its successor can catch up. `settleTransfer`
 * then asks the successor to campaign.
 */
export function handleTransferLeadership(state: RaftState, input: Extract<Input, { type: 'transferLeadership' }>): void {
  if (state.role !== 'leader') return

  const successor = input.to === undefined ? bestSuccessor(state) : state.followers.find(({ id }) => id === input.to)
  if (successor === undefined || !maySucceed(successor)) return

  state.trace?.(`${state.id}: transfers leadership to ${successor.id}`)
  state.transfer = { to: successor.incarnation, until: state.now + state.options.electionTimeout, isOffered: false }
}
