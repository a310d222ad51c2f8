import { deletion } from '@copycat/core/internal'
import { type Executor, SharedEvent } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'

/** Publishes the deletion to these sessions, once to each and in ascending order. For `onDelete` of state machines. */
export function notifyDeletion(executor: Executor, sessions: Iterable<SessionId>): void {
  const event = new SharedEvent(deletion.of(null))
  for (const id of [...new Set(sessions)].sort((a, b) => a - b)) executor.context.sessions.get(id)?.publish(event)
}
