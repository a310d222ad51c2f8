import { ContextFreeAbortController, type CopycatError, type Listener } from '@copycat/utils'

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
  private readonly addHold: () => Listener
  private controller: AbortController | undefined
  private reason: CopycatError | undefined

  /**
   * @param assess reads the clocks and ends the lease if it has run out.
   * @param addHold starts frequent renewals, which last until the result is closed.
   */
  constructor(assess: () => void, addHold: () => Listener) {
    this.assess = assess
    this.addHold = addHold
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

  /**
   * Declares that something, such as a lock, would be lost with this lease. Until the result is closed, the client renews the
   * session every tenth of its timeout instead of every third, so that the lease survives a longer stall. If the lease ends
   * meanwhile, the next calls may rely on what was lost, so they fail with the session instead of waiting for a new one.
   * A drain waits until the result is closed.
   */
  hold(): Listener {
    return this.addHold()
  }

  /** Ends the lease. Only the session calls this. */
  end(reason: CopycatError): void {
    this.reason ??= reason
    this.controller?.abort(reason)
  }
}
