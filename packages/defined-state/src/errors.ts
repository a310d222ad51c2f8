import { CopycatError, type InstanceTest, shareClass } from '@copycat/utils'

/**
 * A handler of a defined resource has exceeded its time limit, or was not run because it did so before. Its code is
 * `COPYCAT_HANDLER_TIMEOUT`.
 */
export class HandlerTimeoutError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'HandlerTimeoutError')

  /** Milliseconds for which a timer or migration should wait before its next attempt. */
  readonly retryAfter: number
  /** False if the handler was held back because of other calls. */
  readonly hasRun: boolean

  constructor(message: string, retryAfter: number, hasRun: boolean) {
    super('COPYCAT_HANDLER_TIMEOUT', message, { outcome: 'not-applied' })
    this.retryAfter = retryAfter
    this.hasRun = hasRun
  }
}
