import { CopycatError, type InstanceTest, shareClass } from '@copycat/utils'
import type { JobError, JobReference } from './job-types.ts'

/** Throw this from a handler to signal that a retry would not help. The job fails at once. */
export class UnrecoverableError extends Error {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'UnrecoverableError')

  constructor(message: string = 'a retry would not help', options?: ErrorOptions) {
    super(message, options)
    this.name = 'UnrecoverableError'
  }
}

/**
 * The awaited job failed or was cancelled. Its `cause` is the `JobError` of the last failed attempt. Its code is
 * `COPYCAT_JOB_FAILED`.
 */
export class JobFailedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'JobFailedError')

  readonly id: number
  readonly state: 'failed' | 'cancelled'
  /** The name and message of the last failed attempt's error. Empty if no attempt has failed. */
  readonly reason: string

  constructor(path: string, id: number, state: 'failed' | 'cancelled', error: JobError | undefined) {
    const reason = error === undefined ? '' : textOf(error)
    const what = state === 'failed' ? `failed: ${reason}` : 'was cancelled'
    super('COPYCAT_JOB_FAILED', `job ${id} in '${path}' ${what}`, { outcome: 'applied', ...(error && { cause: error }) })
    this.id = id
    this.state = state
    this.reason = reason
  }
}

/**
 * The queue does not have the result of a job: the job never existed, is no longer kept, or its result was not kept. Its code is
 * `COPYCAT_JOB_NOT_FOUND`.
 */
export class JobNotFoundError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'JobNotFoundError')

  /** Undefined if no job has the key that was asked for. */
  readonly id: number | undefined

  /** @param lostResult why the result of a completed job was not kept. */
  constructor(path: string, job: JobReference, lostResult?: JobError) {
    const what =
      lostResult === undefined
        ? 'never existed, or is no longer kept'
        : `completed, but its result was not kept (${textOf(lostResult)})`
    super(
      'COPYCAT_JOB_NOT_FOUND',
      typeof job === 'number' ? `job ${job} in '${path}' ${what}` : `no job in '${path}' has the key '${job.key}'`,
    )
    this.id = typeof job === 'number' ? job : undefined
  }
}

function textOf({ name, message }: JobError): string {
  return message === '' ? name : `${name}: ${message}`
}
