import { assert } from '@copycat/utils'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'

export function handleSent(state: RaftState, input: Extract<Input, { type: 'sent' }>): void {
  const follower = state.follower(input.to)
  // The follower was removed from the configuration while the driver was sending.
  if (follower === undefined || follower.fill === 'none') return

  assert(follower.fill === 'stale' || input.through <= state.log.lastIndex, 'only entries of the log are sent')
  follower.handleSent(input.through, input.bytes)
}
