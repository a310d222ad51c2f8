import { assert } from '@copycat/utils'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'

export function handleSnapshotSent(state: RaftState, { to, snapshot }: Extract<Input, { type: 'snapshotSent' }>): void {
  const follower = state.follower(to)
  // The follower was removed from the configuration while the driver was sending.
  if (follower === undefined || follower.fill === 'none') return

  assert(
    snapshot === undefined || (snapshot.index <= state.commitIndex && state.log.holds(snapshot.index, snapshot.term)),
    'a snapshot covers committed entries of this log',
  )
  follower.handleSnapshotSent(snapshot)
}
