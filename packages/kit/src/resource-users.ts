import type { ResourceUser } from '@copycat/protocol'
import type { SessionId } from '@copycat/utils'

/** Maximum sessions that a summary lists per role (holder, waiter and so on). */
const maxUsers = 10

/** Maximum requests scanned per role. One session may have millions, and a summary must be quick. */
const maxRequests = 500

/**
 * Lists the first 10 distinct sessions among `requests`, for `summarize()` of a state machine.
 * @param requests the oldest first. `since` is a wall-clock time.
 * @experimental
 */
export function usersOf(
  role: ResourceUser['role'],
  requests: Iterable<SessionId | { readonly session: SessionId; readonly since?: number }>,
): ResourceUser[] {
  const users = new Map<SessionId, ResourceUser>()
  let seen = 0
  for (const request of requests) {
    const { session, since } = typeof request === 'number' ? { session: request, since: undefined } : request
    if (!users.has(session)) users.set(session, since === undefined ? { session, role } : { session, role, since })

    seen += 1
    if (users.size === maxUsers || seen === maxRequests) break
  }
  return [...users.values()]
}
