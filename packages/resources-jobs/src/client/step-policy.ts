import { checkOptions, type OptionRules } from '@copycat/utils'
import type { JobSpec } from '../formats/job-records.ts'
import type { Backoff } from '../server/life-cycle/backoff.ts'
import type { StepOptions } from '../workflow-types.ts'
import { runRules, specOf } from './job-options.ts'

/** The options of a step that has attempts of its own. */
export interface StepPolicy {
  /** Undefined: as many as the job has. */
  readonly attempts: number | undefined
  readonly backoff: Backoff
  /** Milliseconds. 0: none. */
  readonly timeout: number
}

const stepRules: OptionRules<StepOptions> = {
  attempts: runRules.attempts,
  backoff: runRules.backoff,
  timeout: runRules.attemptTimeout,
}

/**
 * @param job has the defaults.
 * @throws {ConfigurationError}
 */
export function stepPolicyOf(options: StepOptions, job: JobSpec): StepPolicy {
  checkOptions(options, stepRules, 'step(options)')

  const { attempts, backoff, timeout } = options
  const own = specOf('', { attempts, backoff, attemptTimeout: timeout })
  return {
    attempts: attempts === undefined ? undefined : own.maxAttempts,
    backoff: backoff === undefined ? job : own,
    timeout: own.attemptTimeout,
  }
}
