import type { CopycatError, Logger } from '@copycat/utils'
import type { SessionTracker } from './raft-session.ts'

/** Locks are lost with the lease, even if the session survives or the client never hears from the cluster again. */
export function logLostHolds(logger: Logger, { id, hasLostHolds }: SessionTracker): void {
  if (!hasLostHolds) return

  const lost = 'its locks, permits and leaderships, and possibly its ephemeral values'
  logger.warn(lossText(`session ${id} may have expired`, lost))
}

/** Reports that the cluster has ended the session, unless {@link logLostHolds} has warned of that already. */
export function logExpiry(logger: Logger, session: SessionTracker, error: CopycatError): void {
  const isSuspended = session.state === 'SUSPENDED'
  const hasWarned = isSuspended && session.hasLostHolds
  if (hasWarned) return

  // On a serverless platform, a session expires between any two requests that are far enough apart.
  const level = isSuspended && session.hasOverslept ? 'info' : 'warn'
  logger[level](lossText(error.message, 'any locks, permits, leaderships and ephemeral values that it had'))
}

function lossText(reason: string, lost: string): string {
  const advice = 'Check the work that relied on them, and raise sessionTimeout if sessions often time out'
  return `${reason}. This client has lost ${lost}. ${advice}`
}
