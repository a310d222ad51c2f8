import { unreadableResult } from '@copycat/protocol/internal'
import {
  AbortedError,
  checkDuration,
  type Context,
  CopycatError,
  type Duration,
  type Listener,
  TimeoutError,
  type Timer,
  toMilliseconds,
} from '@copycat/utils'
import type { AbortListeners } from '@copycat/utils/internal'
import { cover } from '@copycat/utils/instruments'
import type { CallDeadlines, TimedCall } from './call-deadlines.ts'
import type { OperationScope } from './scope-index.ts'
import type { SettlementQueue } from './settlement-queue.ts'

/** Options for one call. */
export interface SubmitOptions {
  /** Cancels the call when it fires. The outcome is `not-applied` if the operation was not sent yet, else `unknown`. */
  readonly signal?: AbortSignal | undefined
  /**
   * Milliseconds after which the call is cancelled in the same way; `Infinity`: never.
   * @default the client's `callTimeout`
   */
  readonly timeout?: Duration | undefined
  /**
   * Whether the call is accepted while the client drains. For calls that release or finish something.
   * @default false
   */
  readonly whileDraining?: boolean | undefined
}

/** The queue in which an operation waits to be sent. */
export interface OperationQueue {
  /** Called when a queued operation was cancelled or rejected before it was sent. */
  onWithdrawn(): void
}

/** What a client's calls share to implement timeouts, cancellation and the order of their promises. */
export interface CallLimits {
  readonly context: Context
  /** Listens to the signals of callers. */
  readonly aborts: AbortListeners
  /** Times out the calls that have no `timeout` of their own, after the client's `callTimeout`. */
  readonly deadlines: CallDeadlines
  readonly settlements: SettlementQueue
  /** Says why calls get no answer. */
  readonly unavailableReason: () => string
}

/** One operation of the application, from its submission until its promise is settled. */
export class PendingOperation {
  isSettled = false
  /** Whether it was sent to a server, so that it may have an effect. */
  isSent = false
  /** What it reads or changes; undefined if that may be anything. */
  scope: OperationScope | undefined
  /** The queue in which it waits; undefined once it was sent. */
  queue: OperationQueue | undefined
  /** Monotonic time at which `callTimeout` expires; used by {@link CallDeadlines}. */
  deadline: number = Infinity
  previous: TimedCall | undefined
  next: TimedCall | undefined
  private limits: CallLimits | undefined
  private readonly decode: (bytes: Uint8Array | undefined) => unknown
  private readonly resolvePromise: (value: never) => void
  private readonly rejectPromise: (error: unknown) => void
  private timer: Timer | undefined
  private aborting: Listener | undefined

  constructor(
    decode: (bytes: Uint8Array | undefined) => unknown,
    resolve: (value: never) => void,
    reject: (error: unknown) => void,
  ) {
    this.decode = decode
    this.resolvePromise = resolve
    this.rejectPromise = reject
  }

  /** What the caller may conclude if the operation is cancelled now. */
  private get outcome(): 'unknown' | 'not-applied' {
    return this.isSent ? 'unknown' : 'not-applied'
  }

  /** Validates the options, starts the timeout and passes the operation to `add`. Rejects the operation if any of that throws. */
  begin(options: SubmitOptions, limits: CallLimits, add: (operation: PendingOperation) => void): void {
    const { timeout } = options
    try {
      if (timeout !== undefined) checkDuration('timeout', timeout, { allowInfinity: true })
      if (this.watch(options, limits)) add(this)
    } catch (error) {
      // Reject in a later turn of the event loop. Otherwise a caller that retries at once would spin in microtasks, and the
      // responses that drain the queue would never be read.
      if (CopycatError.is(error, 'COPYCAT_OVERLOADED')) limits.context.nextTurn(() => this.reject(error))
      else this.reject(error)
    }
  }

  /**
   * Watches the caller's signal and timeout.
   * @returns false when the signal had fired already and the operation is settled.
   */
  watch(options: SubmitOptions, limits: CallLimits): boolean {
    const { signal } = options
    const timeout = toMilliseconds('timeout', options.timeout)
    const { context, aborts, deadlines } = limits
    this.limits = limits

    if (signal?.aborted === true) {
      this.abort(signal)
      return false
    }
    if (signal !== undefined) this.aborting = aborts.add(signal, () => this.abort(signal))

    const limit = timeout ?? deadlines.timeout
    if (limit === Infinity) return true
    if (timeout === undefined) deadlines.add(this)
    else this.timer = context.timer(context.monotonic() + timeout, () => this.timeOut(timeout))
    return true
  }

  /** Rejects the call because `timeout` milliseconds have passed. */
  timeOut(timeout: number): void {
    if (this.isSent) cover('pending-operation.timed-out-with-unknown-outcome')
    if (!this.isSent) cover('pending-operation.timed-out-before-sent')

    this.reject(
      new TimeoutError(`${this.limits?.unavailableReason()} (no result within ${timeout} ms)`, { outcome: this.outcome }),
    )
  }

  /** The result has arrived. `bytes` is a view. */
  resolve(bytes: Uint8Array | undefined, isWrite: boolean = false): void {
    if (this.isSettled) return

    this.release()
    try {
      this.settle(this.resolvePromise, this.decode(bytes), isWrite)
    } catch (error) {
      this.settle(this.rejectPromise, this.isSent ? unreadableResult(error) : error, false)
    }
  }

  reject(error: unknown): void {
    if (this.isSettled) return

    this.release()
    this.settle(this.rejectPromise, error, false)
  }

  /** Rejects with the error for the operation's outcome: `unknown` if it was sent, else `not-applied`. */
  fail(error: (outcome: 'unknown' | 'not-applied') => CopycatError): void {
    this.reject(error(this.outcome))
  }

  private settle(settle: (value: never) => void, value: unknown, isWrite: boolean): void {
    if (this.limits === undefined) settle(value as never)
    else this.limits.settlements.add(settle, value, isWrite)
  }

  private abort(signal: AbortSignal): void {
    this.reject(new AbortedError('the operation was aborted', { outcome: this.outcome, cause: signal.reason }))
  }

  private release(): void {
    this.isSettled = true
    this.timer?.cancel()
    if (this.deadline !== Infinity) this.limits?.deadlines.remove(this)
    this.aborting?.close()
    this.queue?.onWithdrawn()
  }
}
