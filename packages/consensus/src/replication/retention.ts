import type { LogIndex } from '@copycat/utils'
import type { RaftState } from '../raft-state.ts'

/** The leader retains no entries for a follower that has not responded for this many milliseconds. */
const maxSilence = 30_000

/**
 * The first entry that the log must keep because a follower receives a snapshot, or catches up after one; Infinity when there is
 * none. If the log is compacted anyway, the follower gets another snapshot.
 */
export function neededFrom(state: RaftState): LogIndex {
  if (state.role !== 'leader') return Infinity

  let needed = Infinity
  for (const follower of state.followers) {
    if (state.now - follower.contactAt < maxSilence) needed = Math.min(needed, follower.neededFrom)
  }
  return needed
}
