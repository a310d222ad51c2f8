import { errorForCaller } from '@copycat/client/internal'
import { ForbiddenError, SessionExpiredError } from '@copycat/protocol'
import {
  AbortedError,
  checkDuration,
  ClosedError,
  CopycatError,
  copyError,
  type Duration,
  type Listener,
  TimeoutError,
  type Timer,
  toMilliseconds,
} from '@copycat/utils'
import { deletion } from '../events/deletion.ts'
import { ResourceDeletedError } from '../errors.ts'
import type { EventType } from '../events/event-type.ts'
import { redacted } from '../events/notifications.ts'
import type { CallOptions } from '../operation-client.ts'
import type { ResourceContext } from '../resource-context.ts'

/** A request that is sent as a command and answered by an event, now or later. */
export interface EventRequest<E extends { readonly request: number }, T> {
  /**
   * The name of the method that waits, for errors.
   * @default 'a request'
   */
  readonly operation?: string | undefined
  /** The kind of event that answers the request. */
  readonly type: EventType<E>
  /** Number of the request, from `nextRequest`. The event that answers it has the same number. */
  readonly request: number
  /** Extracts the answer from the event. If it throws, the wait fails. */
  readonly answer: (event: E) => T
  /**
   * Sends the command. Resolves with the answer if the cluster has it at once. Sending the same request again must have no
   * further effect.
   * @param limits signal and timeout of the wait. They replace default options, so that a request is not sent when nobody waits
   * for it any more.
   */
  readonly ask: (limits: CallOptions) => Promise<{ readonly value: T } | undefined>
  /**
   * Asks whether the cluster still has the request. Must use `submitWithRetry`, because a query that fails says nothing about the
   * request.
   */
  readonly isPending: () => Promise<boolean>
  /**
   * Whether the answer gives the application work to do, for example an item of a queue. Such a request is withdrawn when the
   * client begins to drain, and rejects with `ClosedError`. It also waits for a resource that is not created yet.
   * @default false
   */
  readonly isForWork?: boolean | undefined
  /**
   * Whether the cluster keeps the request after answering it, as it keeps a granted lock. If so, the request is resent after lost
   * events to get the answer again. If not, a request that still exists is unanswered.
   * @default true
   */
  readonly isKept?: boolean
  /**
   * Recovers the answer to a request that the cluster no longer has, if that is possible without the event.
   * @default not possible
   */
  readonly recall?: () => Promise<{ readonly value: T } | undefined>
  /**
   * Withdraws the request, whatever its state. Must use `submitRelease`; otherwise the cluster could grant something to a client
   * that does not wait for it.
   */
  readonly withdraw: () => Promise<unknown>
}

/**
 * How long a caller waits for an answer that arrives as an event. Without these options it waits for its turn as long as the
 * session lives, but fails with `TimeoutError` when the cluster cannot be reached, or has no majority, for the client's
 * `callTimeout`.
 */
export interface WaitOptions {
  /**
   * Stops waiting when it fires. The call rejects with `AbortedError`, and the request is withdrawn. If it was granted in the
   * meantime, it is released.
   */
  readonly signal?: AbortSignal | undefined
  /**
   * Milliseconds after which the call stops waiting in the same way, with `TimeoutError`. `Infinity`: never, even while the
   * cluster cannot be reached.
   * @default none while the cluster can be reached; a default timeout of other calls does not apply
   */
  readonly timeout?: Duration | undefined
}

/** Waits for the answer to a request until the session ends or the caller cancels. */
export class EventWait<E extends { readonly request: number }, T> {
  private readonly request: EventRequest<E, T>
  private readonly context: ResourceContext
  private readonly limits: WaitOptions & { readonly timeout: number }
  /** Milliseconds for which the cluster may be unreachable before the wait fails with `TimeoutError`. */
  private readonly responseTimeout: number
  /** Fails the wait after `responseTimeout`. Runs from the end of the session lease until the cluster answers again. */
  private unreachable: Timer | undefined
  /** The timeout or abort error, if the caller cancelled while the command was in flight. */
  private stopped: CopycatError | undefined
  private isOver = false
  /** Whether the cluster has answered the command at least once. */
  private wasAnswered = false
  /** Whether the cluster has certainly not received the request, so that there is nothing to withdraw. */
  private isNone = false
  /** Whether the answer may be among lost events. */
  private isGap = false
  /** Settles when the cluster has answered the most recently sent command of this request. Never rejects. */
  private asked: Promise<void> | undefined
  private leaseEnd: Listener | undefined
  private readonly outcome = Promise.withResolvers<T>()

  constructor(context: ResourceContext, request: EventRequest<E, T>, { signal, timeout }: WaitOptions) {
    this.context = context
    this.request = request
    this.limits = { signal, timeout: toMilliseconds('timeout', timeout ?? Infinity) }
    this.responseTimeout = timeout === Infinity ? Infinity : context.callTimeout
  }

  /**
   * @throws {AbortedError} when the signal fires; {TimeoutError} after the timeout; {SessionExpiredError} when the session ends;
   * {ResourceDeletedError} when the resource is deleted. Then the request is withdrawn, unless it never reached the cluster.
   */
  async run(): Promise<T> {
    const { context, request } = this
    const { signal, timeout } = this.limits

    if (timeout !== Infinity) checkDuration('timeout', timeout)
    if (signal?.aborted === true)
      throw new AbortedError('the signal fired before the request was sent', { outcome: 'not-applied', cause: signal.reason })
    const isForWork = request.isForWork === true
    if (isForWork && context.closing.aborted) throw new ClosedError('the client is closing', { outcome: 'not-applied' })

    const events = context.onAnswer(request.request, (event) => {
      const match = request.type.match(event)
      if (match !== undefined) this.receive(match.value)
      else if (deletion.match(event) !== undefined)
        this.fail(new ResourceDeletedError(context.path, this.isGap ? { outcome: 'unknown' } : {}))
      else if (redacted.match(event) !== undefined)
        this.stop(new ForbiddenError(`this client is not allowed to read '${context.path}', so its request was withdrawn`))
    })
    const gaps = context.onGap(this.askAgain)
    this.leaseEnd = context.onLeaseEnd(this.handleLeaseEnd)
    const aborting = signal === undefined ? undefined : context.onAbort(signal, this.abort)
    const closing = isForWork ? context.onAbort(context.closing, this.end) : undefined
    const timer = timeout === Infinity ? undefined : context.after(timeout, () => this.stop(this.timeoutError(timeout)))

    try {
      this.ask((error) => {
        if (!this.isOver) this.isNone = CopycatError.is(error) && error.outcome === 'not-applied'
        this.fail(error)
      })
      return await this.outcome.promise
    } catch (error) {
      // If the withdrawal fails, the session has ended, and the request with it.
      if (!this.isNone) request.withdraw().catch(() => undefined)
      throw errorForCaller(error, `${request.operation ?? 'a request'} on ${context.path}`)
    } finally {
      this.isOver = true
      events.close()
      gaps.close()
      this.leaseEnd.close()
      aborting?.close()
      closing?.close()
      timer?.cancel()
      this.unreachable?.cancel()
    }
  }

  private ask(onFailure: (error: unknown) => void = this.failWithUnknownOutcome): void {
    const asked = this.request
      .ask(this.callLimits)
      .then((answer) => {
        this.wasAnswered = true
        if (this.stopped !== undefined) this.fail(this.stopped)
        else if (answer !== undefined) this.settle(answer.value)
      }, onFailure)
      .then(() => {
        if (this.asked === asked) this.asked = undefined
      })
    this.asked = asked
  }

  /** Timeout and signal for the command that sends the request. A reachable cluster answers that command at once. */
  private get callLimits(): CallOptions {
    const { signal, timeout } = this.limits
    const limit = { timeout: Math.min(timeout, this.responseTimeout) }
    return signal === undefined ? limit : { ...limit, signal }
  }

  /**
   * Whether the cluster still has the request. Waits for the answer to the command first: a query can overtake a command, and
   * would then find no request.
   */
  private isPending(): Promise<boolean> {
    const { asked, request } = this
    return asked === undefined ? request.isPending() : asked.then(() => this.isOver || request.isPending())
  }

  private receive(event: E): void {
    if (this.stopped !== undefined) {
      this.fail(this.stopped)
      return
    }

    try {
      this.settle(this.request.answer(event))
    } catch (error) {
      this.fail(error)
    }
  }

  private settle(value: T): void {
    this.isOver = true
    this.outcome.resolve(value)
  }

  private fail(error: unknown): void {
    this.isOver = true
    this.outcome.reject(error)
  }

  /**
   * Fails the wait because a query about the request failed. Its `not-applied` refers to that query only; the request itself may
   * have taken effect.
   */
  private readonly failWithUnknownOutcome = (error: unknown): void => {
    if (!CopycatError.is(error) || error.outcome !== 'not-applied') this.fail(error)
    else if (error.code === 'COPYCAT_RESOURCE_DELETED')
      this.fail(new ResourceDeletedError(this.context.path, { outcome: 'unknown', cause: error }))
    else this.fail(copyError(error, { outcome: 'unknown', cause: error }))
  }

  /**
   * Ends the wait. A command in flight is cancelled by the same limits, and its error is used, because it says whether the
   * command was ever sent.
   */
  private stop(error: CopycatError): void {
    if (this.asked === undefined) this.fail(error)
    else this.stopped ??= error
  }

  private readonly abort = (): void => {
    this.stop(
      new AbortedError(`waiting for '${this.context.path}' was aborted; the request was withdrawn`, {
        outcome: 'unknown',
        cause: this.limits.signal?.reason,
      }),
    )
  }

  private readonly end = (): void => {
    this.stop(
      new ClosedError(`the client is closing; the request to '${this.context.path}' was withdrawn`, { outcome: 'unknown' }),
    )
  }

  private readonly giveUp = (): void => {
    this.fail(this.timeoutError(this.responseTimeout))
  }

  private timeoutError(timeout: number): TimeoutError {
    const reason = this.context.lease.signal.aborted ? this.context.unavailableReason : 'the request is still waiting'
    return new TimeoutError(`${reason} (no result within ${timeout} ms); the request was withdrawn`, { outcome: 'unknown' })
  }

  /** The session lease has ended. Asks the cluster, once it can be reached, whether the session and the request still exist. */
  private readonly handleLeaseEnd = (): void => {
    const { context, responseTimeout } = this
    // Do not count time without acknowledgements from before this call, or during a long outage every call would fail at once.
    // Until the first response, the command's own timeout applies.
    const waited = this.wasAnswered ? context.millisSinceLastAck : 0
    if (responseTimeout !== Infinity && !this.isOver)
      this.unreachable = context.after(Math.max(0, responseTimeout - waited), this.giveUp)

    this.isPending().then((isPending) => {
      this.unreachable?.cancel()
      if (this.isOver) return

      if (isPending) this.leaseEnd = this.context.onLeaseEnd(this.handleLeaseEnd)
      else this.recall()
    }, this.failWithUnknownOutcome)
  }

  /**
   * Events were lost, perhaps with the answer. If the session still has the request, sends it again to get the answer. A new
   * session does not have it.
   */
  private readonly askAgain = (): void => {
    this.isGap = true
    this.isPending().then((isPending) => {
      if (this.isOver) return

      if (!isPending) this.recall()
      else if (this.request.isKept !== false) this.ask()
    }, this.failWithUnknownOutcome)
  }

  /** Tries to recover the answer when the cluster no longer has the request. */
  private recall(): void {
    const { recall = async () => undefined } = this.request
    recall().then((answer) => {
      if (answer === undefined)
        this.fail(
          new SessionExpiredError('the session ended while the call was waiting, or the response was lost', {
            outcome: 'unknown',
          }),
        )
      else this.settle(answer.value)
    }, this.failWithUnknownOutcome)
  }
}
