import type { Input } from '../inputs.ts'
import type { RaftState } from '../raft-state.ts'

/**
 * Records that clients wait for reads or events on a follower. If that follower lacks the latest commit index, `replicate` sends
 * it at the end of this step.
 */
export function handleClientWaiting(state: RaftState, { server }: Extract<Input, { type: 'clientWaiting' }>): void {
  for (const follower of state.followers) {
    if (server === undefined || server === follower.incarnation) follower.noteClientWaiting(state.now)
  }
}
