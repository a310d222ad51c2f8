import { checkCallback, ConfigurationError } from '@copycat/utils'
import { maxWorkerNames } from '../formats/fields.ts'
import type { JobHandler } from '../job-types.ts'
import { checkName } from './job-options.ts'

/** What a worker runs, and for which jobs. */
interface ResolvedHandlers<T, R> {
  readonly handler: JobHandler<T, R>
  /** Undefined: for every job. */
  readonly names: readonly string[] | undefined
}

/**
 * Checks the first argument of `work`, and joins the handlers of several names into one.
 * @throws {ConfigurationError}
 */
export function resolveHandlers<T, R>(given: unknown): ResolvedHandlers<T, R> {
  if (typeof given !== 'object' || given === null) {
    checkCallback('work(handler)', given)
    return { handler: given as JobHandler<T, R>, names: undefined }
  }

  // Nothing tells the handlers of a class from its other methods, and whoever adds jobs could call those by their names.
  const prototype: unknown = Object.getPrototypeOf(given)
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null)
    throw new ConfigurationError('work(handler)', given, 'must be a function, or a plain object with one for each job name')

  const handlers = new Map<string | undefined, JobHandler<T, R>>(Object.entries(given))
  if (handlers.size === 0 || handlers.size > maxWorkerNames)
    throw new ConfigurationError('work(handler)', given, `must have a function for each of 1 to ${maxWorkerNames} job names`)

  for (const [name, handler] of handlers) {
    checkName('a job name in work(handler)', name)
    checkCallback(`work({ ${name} })`, handler)
  }

  return { handler: (job) => handlers.get(job.name)!.call(given, job), names: Object.keys(given) }
}
