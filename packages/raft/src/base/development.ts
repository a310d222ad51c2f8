import { DeterminismGuard } from '@copycat/executor'
import { type Context, loggerOf, type LoggerTarget, warningLogger } from '@copycat/utils'

interface GuardOptions {
  readonly checkDeterminism?: boolean | undefined
  readonly context?: Context | undefined
  readonly logger?: LoggerTarget | undefined
}

/**
 * Creates the guard that `checkDeterminism` asks for. By default it only warns, and there is none in production or with a custom
 * context, because a simulation has its own checks.
 */
export function createDeterminismGuard({ checkDeterminism, context, logger }: GuardOptions): DeterminismGuard | undefined {
  if (checkDeterminism === true) return new DeterminismGuard()
  if (checkDeterminism === false || context !== undefined || process.env['NODE_ENV'] === 'production') return undefined

  const log = loggerOf(logger ?? warningLogger(), '')
  return new DeterminismGuard((message) => log.warn(message))
}
