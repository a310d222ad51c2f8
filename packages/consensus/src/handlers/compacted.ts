import { assert } from '@copycat/utils'
import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'

/** Moves the start of the log. At the end of this step, followers whose next entry is gone are switched to a snapshot. */
export function handleCompacted(state: RaftState, { through }: Extract<Input, { type: 'compacted' }>): void {
  assert(through <= state.lastApplied, 'only what a snapshot covers goes from the log')
  // The driver may have moved the start beyond that of its own log, so that followers get a snapshot instead of older entries.
  if (through > state.log.startIndex) state.log.startAfter(through)
}
