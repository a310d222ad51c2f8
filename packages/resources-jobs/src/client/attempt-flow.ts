import { checkArgumentCount, type HeldLock, heldLocks } from '@copycat/kit'
import type { UnrecoverableError } from '../errors.ts'
import { stepLimits } from '../formats/step-records.ts'
import type { CleanupJob } from '../job-types.ts'
import type { StepKind, StepOptions } from '../workflow-types.ts'
import type { WorkerAssignment } from './assignments.ts'
import { AttemptSteps, type StepCall } from './attempt-steps.ts'
import { derivedNameOf } from './child-batches.ts'
import { checkName } from './job-options.ts'
import { cleanupSpecOf } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepOwner } from './step-owner.ts'
import { stepPolicyOf } from './step-policy.ts'
import type { StepScopes } from './step-scopes.ts'
import { isUnrecoverable } from './thrown-value.ts'
import { StillWaiting, WillRetry } from './unsettled.ts'
import { watchAwaits } from './watched-promise.ts'
import type { WorkerLog } from './worker-log.ts'

const overlapAdvice =
  'a sleep or wait must not overlap a step, sleep or wait. Await each one on its own, between steps. '
  + 'For waits that run side by side, add delayed jobs or children'

/**
 * Why an attempt goes on without its handler.
 * - `wait`: it awaits a sleep or a wait. `retry`: a step with attempts of its own has failed.
 * - `loop`: it keeps catching the errors that tell it to stop.
 */
export type Departure =
  | { readonly kind: 'wait'; readonly delay: number }
  | { readonly kind: 'retry' | 'loop'; readonly error: unknown }

/** What the flow uses of its attempt. */
export interface FlowOwner extends StepOwner {
  /** Undefined unless the attempt has left its handler. */
  readonly departure: Departure | undefined
  /** Goes on without the handler, unless that has ended. */
  leave(departure: Departure): void
  onCallSettled(): void
  /** Fails a job that is already suspended, and returns whether that was still possible. */
  failLate(error: UnrecoverableError): Promise<boolean>
}

interface FlowHost {
  readonly queue: QueueConnection
  readonly log: WorkerLog
  readonly scopes: StepScopes
}

/** A sleep or wait that the handler has called, and that has not settled. */
interface OpenWait {
  readonly name: string
  /** Whether its timeout is 0, so that it may be called under a lock. */
  readonly onlyLooks: boolean
  isAwaited: boolean
  /** Set once it is known not to end in this attempt: the milliseconds for which the job then sleeps. */
  delay: number | undefined
}

/** Decides which calls of a handler may begin, which never settle, and when the attempt goes on without the handler. */
export class AttemptFlow {
  readonly steps: AttemptSteps
  /** Whether the interruption kept a step from running or finishing. */
  hasSkippedStep = false
  private readonly owner: FlowOwner
  private readonly host: FlowHost
  private readonly assignment: WorkerAssignment
  private readonly openWaits = new Set<OpenWait>()
  /** The failure for a call that has overlapped an open wait. */
  private overlap: UnrecoverableError | undefined
  /** Set once a step will be retried. */
  private retried: { readonly error: unknown } | undefined
  private refusals = 0
  /** The locks around the calls that will never settle. Undefined: there is no such call. */
  private stranded: HeldLock[] | undefined

  constructor(owner: FlowOwner, host: FlowHost, assignment: WorkerAssignment) {
    this.owner = owner
    this.host = host
    this.assignment = assignment
    this.steps = new AttemptSteps(owner, host.queue, host.log, host.scopes, assignment)
  }

  /** Whether some code of the handler will never go on. */
  get hasStrandedCode(): boolean {
    return this.stranded !== undefined
  }

  /** Implements `Job.step`. */
  step<V>(...call: [name: string, fn: (signal: AbortSignal) => V | PromiseLike<V>, options?: StepOptions]): Promise<V> {
    const [name, fn, options] = call
    const outcome = this.guard(name, () => {
      const policy = this.steps.validate(() => {
        checkArgumentCount('step(name, fn, options?)', call.length, 0, 3)
        return options === undefined ? undefined : stepPolicyOf(options, this.assignment.spec)
      })
      return this.begin(policy === undefined ? { name, fn: fn as () => V, kind: 'step' } : { name, fn, policy })
    })

    // A stored error comes sooner than the original did, perhaps before the handler awaits the step.
    if (this.steps.replay.isStored(name)) outcome.catch(() => undefined)
    return outcome
  }

  /** Runs one of Copycat's own steps. */
  runStep<V>(name: string, fn: () => V | PromiseLike<V>, kind: StepKind): Promise<V> {
    return this.guard(name, () => this.begin({ name, fn, kind }))
  }

  /** Implements `Job.addCleanup`. */
  addCleanup(name: string, job: CleanupJob<unknown>): Promise<void> {
    return this.guard(name, () => {
      const cleanup = this.steps.validate(() => {
        checkName('addCleanup(step)', name)
        return cleanupSpecOf(this.host.queue.context, job)
      })
      return this.changeCleanups({ name, fn: () => name, kind: 'addCleanup', effects: { cleanup } })
    })
  }

  /** Implements `Job.withdrawCleanup`. */
  withdrawCleanup(step: string): Promise<void> {
    return this.guard(step, () => {
      this.steps.validate(() => checkName('withdrawCleanup(step)', step))
      const name = derivedNameOf(step, 'withdrawn')
      return this.changeCleanups({ name, fn: () => step, kind: 'withdrawCleanup', effects: { withdrawn: step } })
    })
  }

  private async changeCleanups(call: StepCall<string>): Promise<void> {
    this.steps.require('cleanups', 'a job can have clean-ups')
    await this.begin(call)
  }

  /** Runs the step of a sleep or wait. Call it at once from {@link wait}. */
  runAlone<V>(name: string, fn: () => V | PromiseLike<V>, kind: StepKind): Promise<V> {
    const { steps } = this
    this.checkMayBegin(name)
    if (!this.openWaits.values().every(({ onlyLooks }) => onlyLooks)) this.checkHoldsNothing(name)
    if (steps.isBusy || this.openWaits.size > 1) throw this.refuseOverlap(name)

    // The failed step would have ended before this wait began.
    if (this.retried !== undefined) throw new WillRetry(this.retried.error)
    return steps.run({ name, fn, kind })
  }

  /** @param start begins a sleep or wait, and throws {@link StillWaiting} if that goes on. */
  wait<V>(name: string, start: () => Promise<V>, onlyLooks: boolean): Promise<V> {
    const wait: OpenWait = { name, onlyLooks, isAwaited: false, delay: undefined }
    const outcome = this.guard(name, () => this.keepOpen(wait, start))

    return watchAwaits(outcome, () => {
      wait.isAwaited = true
      if (this.openWaits.has(wait)) this.onAwaited(wait)
    })
  }

  /** Fails the job if the handler wants to complete it, but has left a wait behind. */
  checkNoOpenWait(): void {
    const [wait] = this.openWaits
    if (wait !== undefined) this.steps.replay.fail(wait.name, 'was still waiting when the handler ended: is an await missing?')
  }

  /** Called when the attempt is over. */
  releaseStrandedLocks(): void {
    for (const lock of this.stranded?.splice(0) ?? []) lock.giveUp()
  }

  private begin<V>(call: StepCall<V>): Promise<V> {
    const { steps } = this
    this.checkMayBegin(call.name)

    // A replay keeps the order of the stored steps, but not their distance from a wait.
    if (this.openWaits.size > 0 && !steps.replay.isStored(call.name)) throw this.refuseOverlap(call.name)
    return steps.run(call)
  }

  private checkMayBegin(name: string): void {
    const { owner, host } = this
    if (host.scopes.isInside(owner)) {
      const error = this.steps.replay.fail(name, 'was called inside another step. Make the outer one an ordinary function')
      host.scopes.refuse(owner, error)
      throw error
    }
    owner.checkRunning()
  }

  private checkHoldsNothing(name: string): void {
    const [lock] = heldLocks()
    if (lock !== undefined) throw this.failUnderLock(name, lock)
  }

  private failUnderLock(name: string, { path }: HeldLock): UnrecoverableError {
    const problem = `must not wait while the handler holds '${path}', because a lock or permit doesn't last across a wait`
    return this.steps.replay.fail(name, `${problem}. Release it first, or take it inside a step`)
  }

  private refuseOverlap(name: string): UnrecoverableError {
    this.overlap = this.steps.replay.fail(name, `was not run, because ${overlapAdvice}`)
    return this.overlap
  }

  /** Runs a call of the handler, and keeps from it what it must not see. */
  private async guard<V>(name: string, run: () => Promise<V>): Promise<V> {
    const { owner, host, steps } = this
    if (owner.departure !== undefined) return this.refuseLate(name)

    try {
      return await run()
    } catch (error) {
      if (error instanceof WillRetry) {
        this.retried ??= { error: error.cause }
        return this.strand()
      }

      // A step's own error counts too, because a shutdown also closes the connections that steps use.
      if (owner.interruption !== undefined && !isUnrecoverable(error)) {
        this.hasSkippedStep = true
        host.scopes.refuse(owner, error)
      }

      // No job has this many steps, so a loop is catching the errors, and would block the event loop for good.
      const isRefusal = owner.isPaused || (owner.interruption ?? steps.replay.failure ?? steps.replay.misuse) !== undefined
      if (!isRefusal || ++this.refusals <= stepLimits.count) throw error

      owner.leave({ kind: 'loop', error })
      return this.strand()
    } finally {
      owner.onCallSettled()
      if (this.retried !== undefined) void this.leaveWhenIdle(this.retried.error)
    }
  }

  private async keepOpen<V>(wait: OpenWait, start: () => Promise<V>): Promise<V> {
    const wasOverlapped = this.overlap !== undefined || this.steps.isBusy || this.openWaits.size > 0
    this.openWaits.add(wait)
    try {
      const value = await start()
      this.openWaits.delete(wait)
      return value
    } catch (error) {
      // The call that has overlapped this wait has its error. Nobody may be listening here yet, and the process would crash.
      const isBystander = !wasOverlapped && this.overlap !== undefined && error === this.overlap
      if (!(error instanceof StillWaiting) && !isBystander) {
        this.openWaits.delete(wait)
        throw error
      }

      wait.delay = error instanceof StillWaiting ? error.delay : 0
      if (wait.isAwaited) this.owner.leave({ kind: 'wait', delay: wait.delay })
      return this.strand(wait.onlyLooks ? heldLocks() : [])
    }
  }

  private onAwaited({ name, onlyLooks, delay }: OpenWait): void {
    const locks = onlyLooks ? [] : heldLocks()
    if (locks.length > 0) {
      this.failUnderLock(name, locks[0]!)
      void this.strand(locks)
    }
    if (delay !== undefined) this.owner.leave({ kind: 'wait', delay })
  }

  /** The other steps go on first, so that they aren't held up by the backoff. */
  private async leaveWhenIdle(error: unknown): Promise<void> {
    const { steps } = this
    await steps.order.whenIdle()
    if (!steps.isBusy) this.owner.leave({ kind: 'retry', error })
  }

  /** A job that is retried runs the step later. One that waits might wait for ever for something that the step would cause. */
  private async refuseLate(name: string): Promise<never> {
    const { owner, steps } = this
    if (owner.departure!.kind !== 'wait' || steps.replay.isStored(name)) return this.strand()

    const [wait] = this.openWaits
    const error = steps.replay.fail(name, `was called after '${wait!.name}' had suspended the job, but ${overlapAdvice}`)
    if (++this.refusals <= stepLimits.count && (await owner.failLate(error))) throw error
    return this.strand()
  }

  /** Returns a promise that never settles. The locks around it are released with the attempt, as a thrown error would do. */
  private strand(locks: readonly HeldLock[] = heldLocks()): Promise<never> {
    this.stranded ??= []
    this.stranded.push(...locks)
    if (this.owner.isOver) this.releaseStrandedLocks()

    return new Promise(() => undefined)
  }
}
