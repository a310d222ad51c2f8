import { ConfigurationError, type CopycatError, type LogIndex, type Logger } from '@copycat/utils'
import type { RaftSession } from './raft-session.ts'

/**
 * What a client does when the cluster has ended its session. `close`: every later call fails. `recover`: the client registers
 * another session. Calls that are in flight or wait fail either way, because they belong to the old session. The exception is
 * a client that was idle and held no lock when its session became overdue: it sends its next calls in the new session.
 * @inline
 */
export type RecoveryAction = 'close' | 'recover'

/**
 * A session that the cluster has ended.
 * @inline
 */
export interface SessionLoss {
  readonly session: RaftSession
  /** Why the cluster ended it. */
  readonly error: CopycatError
}

/**
 * What to do when the cluster has ended the session: an action, or a function that is called for each session that ends. A
 * function that throws or returns anything else means `close`.
 */
export type RecoveryStrategy = RecoveryAction | ((loss: SessionLoss) => RecoveryAction)

/**
 * A client has replaced a session that the cluster had ended. What the old session had is gone: subscriptions, locks, ephemeral
 * entries.
 */
export interface SessionRecovery {
  readonly previous: RaftSession
  readonly session: RaftSession
  /** The client may have missed events from the log entries with `after` < index <= `through`. */
  readonly missed: { readonly after: LogIndex; readonly through: LogIndex }
}

/** @throws {ConfigurationError} */
export function checkRecoveryStrategy(strategy: unknown): void {
  if (strategy === 'close' || strategy === 'recover' || typeof strategy === 'function') return
  throw new ConfigurationError('recovery', strategy, "must be 'close', 'recover' or a function that returns one of them")
}

/** Asks the application, if it has a function for that, what to do after the loss of a session. */
export function decideRecovery(
  { recovery, logger }: { readonly recovery: RecoveryStrategy; readonly logger: Logger },
  loss: SessionLoss,
): RecoveryAction {
  if (typeof recovery !== 'function') return recovery

  try {
    const action: unknown = recovery(loss)
    if (action === 'close' || action === 'recover') return action

    logger.error("the recovery strategy returned neither 'close' nor 'recover'", action)
    // The strategy was an async function by mistake. Prevent an unhandled rejection of its promise.
    if (action instanceof Promise) action.catch(() => undefined)
  } catch (error) {
    logger.error('the recovery strategy threw an error', error)
  }

  return 'close'
}
