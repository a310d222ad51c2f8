import { ContextFreeAbortController, type CopycatError } from '@copycat/utils'

/**
 * The session lease: the time for which a client may rely on its session and on what the session holds, such as a lock. By the
 * clock of this process, the lease ends before the cluster can end the session. It ends permanently; a session that turns out to
 * be alive gets a new lease.
 *
 * After a stall of the process the {@link signal} fires late. Code that relies on a lock therefore calls {@link isValid} first,
 * which reads the clock.
 */
export class SessionLease {
  private readonly assess: () => void
  private controller: AbortController | undefined
  private reason: CopycatError | undefined

  /** @param assess reads the clocks and ends the lease if it has run out. */
  constructor(assess: () => void) {
    this.assess = assess
  }

  /** Fires when the lease ends. The reason is the error that {@link assertValid} would throw. */
  get signal(): AbortSignal {
    this.assess()
    this.controller ??= new ContextFreeAbortController()
    if (this.reason !== undefined) this.controller.abort(this.reason)
    return this.controller.signal
  }

  /** Whether the lease is valid at this moment. */
  isValid(): boolean {
    this.assess()
    return this.reason === undefined
  }

  /** @throws {SessionSuspendedError}, {SessionExpiredError} or {ClosedError} when the lease has ended. */
  assertValid(): void {
    this.assess()
    if (this.reason !== undefined) throw this.reason
  }

  /** Ends the lease. Only the session calls this. */
  end(reason: CopycatError): void {
    this.reason ??= reason
    this.controller?.abort(reason)
  }
}
