import { ClosedError, CopycatError, type CopycatErrorOptions, type InstanceTest, type Outcome, shareClass } from '@copycat/utils'

/**
 * The session was not renewed in time. By this client's clock the cluster may have ended it, and may have given what it held to
 * another client. Its code is `COPYCAT_SESSION_SUSPENDED`.
 */
export class SessionSuspendedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'SessionSuspendedError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_SESSION_SUSPENDED', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * The error of a call on a closed client.
 * @param failure what has closed it, unless the application has.
 */
export function closedError(failure: Error | undefined, outcome: Outcome): ClosedError {
  if (failure === undefined) return new ClosedError('the client was closed', { outcome })
  return new ClosedError(`the client was closed because of an error: ${failure.message}`, { outcome, cause: failure })
}
