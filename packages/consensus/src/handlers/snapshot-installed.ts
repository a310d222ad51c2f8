import { assert } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'
import { becomeFollower, promiseLeader } from '../roles.ts'

/**
 * Called when the driver drops the state to install a snapshot. This server was a follower when the last chunk came, but it may
 * have campaigned while the file was verified. As a leader without a state it could serve no client, so it steps down.
 */
export function handleSnapshotInstalling(state: RaftState, { index }: Extract<Input, { type: 'snapshotInstalling' }>): void {
  state.installingIndex = index
  if (state.role !== 'follower') becomeFollower(state, undefined)
}

/** Figure 5.3, InstallSnapshot RPC, rules 6 to 8: the snapshot is installed in the state machine, so update the log to match. */
export function handleSnapshotInstalled(state: RaftState, input: Extract<Input, { type: 'snapshotInstalled' }>): void {
  const { position, configuration } = input
  assert(position.index > state.lastApplied, 'a snapshot never takes the state back')
  state.installingIndex = undefined

  if (state.log.holds(position.index, position.term)) {
    // The entries arrived while the snapshot was being installed. Keep the log: later entries may be acknowledged already.
    cover('snapshot-installed.log-goes-on')
    state.commitThrough(position.index)
  } else {
    assert(position.index > state.commitIndex, 'committed entries are the same everywhere')
    state.trace?.(`${state.id}: installs the snapshot at ${position.index}`)
    state.resetTo(position, configuration)
    // The snapshot's configuration may enable lease reads. Then this server must not campaign for an election timeout after it
    // last heard the leader.
    promiseLeader(state)
  }

  // The snapshot's configuration may show that this server is no longer a voter. Then it stops campaigning.
  if (state.role !== 'leader' && !state.mayCampaign) becomeFollower(state, state.leader)

  state.lastApplied = position.index
  state.applyAsked = Math.max(state.applyAsked, position.index)
  state.freshness.handleApplied(position.index)
}
