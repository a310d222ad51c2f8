import { LockLostError, type Precondition } from '@copycat/core'
import {
  AbortedError,
  ContextFreeAbortController,
  CopycatError,
  TimeoutError,
  type Timer,
  withoutAsyncContext,
} from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { UnrecoverableError } from '../errors.ts'
import { limits } from '../formats/fields.ts'
import type { Assignment, StopReason } from '../formats/job-records.ts'
import {
  type AttemptId,
  type AttemptOutcome,
  Finish,
  FinishWithResult,
  IsActive,
  type Report,
  type ReportAnswer,
  UpdateProgress,
} from '../formats/worker-operations.ts'
import type { JobHandler } from '../job-types.ts'
import type { JobProcessEnd } from '../jobs-channel.ts'
import { ActiveJob, type JobControls } from './active-job.ts'
import { AttemptSteps, type StepOwner } from './attempt-steps.ts'
import { checkDelay } from './job-options.ts'
import { decodeValue, encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepScopes } from './step-scopes.ts'
import { logDetailsOf, storedErrorOf } from './thrown-value.ts'
import type { Tracing } from './tracing.ts'
import type { WorkerLog } from './worker-log.ts'

/** Milliseconds between two reports of progress. */
const progressInterval = 1_000

/** Milliseconds that a branch which has just woken up may spend between two steps, while a parallel branch sleeps on. */
const wokenBranchPatience = 1_000

/** What an attempt uses of its worker. */
export interface AttemptHost {
  readonly queue: QueueConnection
  readonly log: WorkerLog
  readonly tracing: Tracing
  readonly scopes: StepScopes
  /** Called when a transaction has completed the job of this attempt. */
  completed(attempt: Attempt): void
}

/** What a transaction needs to know of a job. */
export interface JobPrecondition extends Precondition<boolean> {
  readonly attempt: Attempt
}

/** One attempt of a job on a worker, from receiving the job to reporting the outcome to the cluster. */
export class Attempt implements JobControls, StepOwner {
  readonly id: number
  readonly token: number
  /** The job's data, options and steps. Undefined: the worker must first fetch them with `ReadAssignment`. */
  assignment: Assignment | undefined
  /** Set when the handler begins. */
  job: ActiveJob<unknown> | undefined
  /** Whether the handler and all its steps have settled, or the handler will not be called. */
  isOver = false
  /** Whether the cluster has ended the attempt without the worker's report: by a transaction, or after `lockDuration`. */
  isReleased = false
  /** Whether a transaction has tried to complete the job. */
  isCompleting = false
  /** Why the handler should stop: the abort reason of its signal. Undefined while it may continue. */
  interruption: Error | undefined
  /** The job's result: the handler's return value, or the value that it passed to `complete` in a transaction. */
  result: unknown
  /** Why the attempt has failed, if it has. */
  failure: { readonly error: unknown } | undefined
  private readonly host: AttemptHost
  /** The outcome to report if the handler ends because of `interruption`. */
  private interruptedAs: 'stopped' | 'stalled' = 'stopped'
  /** Created lazily when the handler first reads `job.signal`, because many handlers never do. */
  private controller: AbortController | undefined
  /** Set once `snooze` or `sleep` has thrown, with the number of steps that had succeeded by then. */
  private pause: { readonly error: Error; readonly succeededSteps: number } | undefined
  /** The shortest delay that was passed to `snooze`. */
  private snoozeDelay = Infinity
  /** The time of day at which each unfinished sleep ends. */
  private sleeps: Map<string, number> | undefined
  /** Whether any sleep was over, so that its branch went on. */
  private hasWoken = false
  /** Whether the interruption kept a step from running or finishing. */
  private hasSkippedStep = false
  /** What steps have thrown before any pause. A later pause must not hide these failures. */
  private stepErrors: Set<unknown> | undefined
  private isHandlerDone = false
  /** Created by the first step. */
  private steps: AttemptSteps | undefined
  /** The monotonic time at which the handler was called. */
  private startedAt = 0
  private progress = ''
  private progressTimer: Timer | undefined
  private endWork: (() => void) | undefined
  private endTrace: ((end: JobProcessEnd) => void) | undefined

  constructor(host: AttemptHost, { id, token }: AttemptId, assignment: Assignment | undefined) {
    this.host = host
    this.id = id
    this.token = token
    this.assignment = assignment
  }

  /** Names the job in messages. */
  get description(): string {
    const { name = '', schedule = '' } = this.assignment?.spec ?? {}
    const label = name === '' ? schedule : name
    return `job ${this.id}${label === '' ? '' : ` (${label})`} in '${this.host.queue.context.path}'`
  }

  // The following members are called by the handler, through its `Job`.

  get signal(): AbortSignal {
    this.controller ??= new ContextFreeAbortController()
    if (this.interruption !== undefined) this.controller.abort(this.interruption)
    return this.controller.signal
  }

  updateProgress(value: unknown): void {
    this.progress = encodeValue(this.host.queue.context, value, 'the progress', limits.progressBytes)
    this.sendProgressSoon()
  }

  snooze(delay: number): never {
    checkDelay('snooze(delay)', delay)
    this.snoozeDelay = Math.min(this.snoozeDelay, Math.max(0, Math.ceil(delay)))
    throw this.pauseFor(this.snoozeDelay)
  }

  async step<V>(name: string, fn: () => V | PromiseLike<V>): Promise<V> {
    const steps = this.openSteps()
    try {
      if (this.interruption !== undefined) throw this.interruption
      // A running step may contain further steps, and must be able to finish whatever has happened to the handler.
      if (!steps.isBusy && this.pause !== undefined) throw this.pause.error
      steps.validate(() => {
        if (!steps.isBusy && this.isHandlerDone)
          throw new LockLostError(`this attempt of ${this.description} is over: is the handler missing an await?`)
      })
      return await steps.run(name, fn)
    } catch (error) {
      if (this.pause === undefined) (this.stepErrors ??= new Set()).add(error)
      // A step's own error counts too, because a shutdown also closes the connections that steps use.
      if (this.interruption !== undefined && !(error instanceof UnrecoverableError)) {
        this.hasSkippedStep = true
        this.host.scopes.refuse(this, error)
      }
      throw error
    }
  }

  async sleep(name: string, delay: number): Promise<void> {
    const steps = this.openSteps()
    steps.validate(() => checkDelay('delay', delay))
    const earlierCalls = steps.enclosingCalls
    const until = Number(await this.step(name, () => new Date(this.timeOfDay + Math.max(0, delay))))
    const left = (): number => Math.min(until - this.timeOfDay, limits.duration)
    if (left() > 0) {
      const sleeps = (this.sleeps ??= new Map()).set(name, until)
      let timer: Timer | undefined
      const elapsed = new Promise<void>((resolve) => (timer = this.host.queue.context.after(left(), resolve)))
      await steps.untilInterrupted(Promise.race([this.otherBranches(name, earlierCalls), elapsed]))
      timer?.cancel()
      if (left() > 0 || this.pause !== undefined) throw this.pauseFor(Math.max(0, left()))
      sleeps.delete(name)
    }
    this.hasWoken = true
  }

  /**
   * Lets the parallel branches of the handler run their steps before a sleep stops them all. A sleep inside a step cannot wait
   * for steps that were already under way, because they may be waiting for it.
   */
  private async otherBranches(sleep: string, earlierCalls: number): Promise<void> {
    const steps = this.openSteps()
    await steps.whenIdle(earlierCalls)
    if (this.hasWoken && steps.wasStored(sleep)) await steps.whenIdle(earlierCalls, wokenBranchPatience)
  }

  private openSteps(): AttemptSteps {
    return (this.steps ??= new AttemptSteps(this, this.host.queue, this.host.log, this.host.scopes, this.assignment!.steps))
  }

  /** @returns the error that stops the handler. */
  private pauseFor(delay: number): Error {
    const error = new AbortedError(`${this.description} is snoozed for ${delay} ms; let this error propagate out of the handler`)
    this.host.scopes.refuse(this, error)
    this.pause ??= { error, succeededSteps: this.steps?.succeeded ?? 0 }
    return error
  }

  /** Milliseconds until the first branch of a paused handler can go on. */
  private get pauseDelay(): number {
    // A step has succeeded since a sleep stopped the handler. Its branch is not asleep, so the next attempt continues it.
    if (this.snoozeDelay === Infinity && this.steps!.succeeded > this.pause!.succeededSteps) return 0
    const firstWakeUp = Math.min(...(this.sleeps?.values() ?? []))
    return Math.max(0, Math.min(this.snoozeDelay, firstWakeUp - this.timeOfDay, limits.duration))
  }

  /** The cluster's time of day. A sleep may end on another machine, so it cannot rely on this one's wall clock. */
  private get timeOfDay(): number {
    return this.assignment!.timeOfDay + Math.floor(this.host.queue.client.monotonic() - this.startedAt)
  }

  precondition(): JobPrecondition {
    if (this.isOver || this.isReleased) throw new LockLostError(`this attempt of ${this.description} is over`)
    const query = new IsActive({ id: this.id, token: this.token })
    return { resource: this.host.queue.resource, query, answer: true, attempt: this }
  }

  // The following members are called by a transaction that completes the job.

  /**
   * The command that completes the job.
   * @throws {TooLargeError} {SerializationError}, or the error with which a step was refused or the job was paused.
   */
  completion(result: unknown): InstanceType<typeof Finish> {
    if (this.hasSkippedStep) throw this.interruption!
    if (this.steps?.failure !== undefined) throw this.steps.failure
    const refusal = this.pause ?? this.steps?.misuse
    if (refusal !== undefined) throw refusal.error
    const report = this.completedWith(result)
    this.isCompleting = true
    return report.result === '' ? new Finish(report) : new FinishWithResult(report)
  }

  committed(): void {
    this.host.completed(this)
  }

  // The following members are called by the worker.

  interrupt(reason: Error, outcome: 'stopped' | 'stalled'): void {
    if (this.interruption !== undefined || this.isOver) return
    this.interruption = reason
    this.interruptedAs = outcome
    this.controller?.abort(reason)
    this.steps?.interrupted()
  }

  lost(): void {
    if (!this.isCompleting) this.interrupt(new LockLostError(`this worker has lost ${this.description}`), 'stalled')
  }

  /** The queue has told the worker to stop this attempt. */
  stop(stop: StopReason): void {
    if (stop === '') return
    const reason =
      stop === 'timeout'
        ? new TimeoutError(`${this.description} exceeded its attemptTimeout`)
        : new AbortedError(`${this.description} was ${stop === 'cancel' ? 'cancelled' : 'requeued'}`)
    if (stop === 'timeout' && this.failure === undefined) this.failed(reason)
    this.interrupt(reason, 'stopped')
  }

  abandon(): void {
    this.progressTimer?.cancel()
    this.endWork?.()
    this.endTrace?.({ outcome: 'abandoned', error: this.interruption })
  }

  /** Runs the handler, and waits for the steps that it has left running. Never rejects. */
  async run<T, R>(handler: JobHandler<T, R>): Promise<Report> {
    const { queue, tracing } = this.host
    const job = (this.job = new ActiveJob<T>(this, this.assignment!))
    this.endWork = queue.client.beginWork(true)
    this.startedAt = queue.client.monotonic()
    let report: Report
    let thrown: unknown
    try {
      job.data = decodeValue(queue.context, this.assignment!.spec.data)
      const result = await withoutAsyncContext(() => {
        if (!tracing.isEnabled) return handler(job)
        const { run, end } = tracing.process(job, () => handler(job))
        this.endTrace = end
        return run()
      })
      report = this.reportAfterReturn(result)
    } catch (error) {
      thrown = error
      report = this.reportAfterThrow(error)
    }
    this.isHandlerDone = true
    // `Promise.all` rejects as soon as one step fails. Reporting now would lose the others, and the retry would run them again.
    if (this.steps?.isBusy === true) {
      cover('attempt-steps.outlive-handler')
      await this.steps.whenIdle()
    }
    report = this.reportAfterSteps(report)
    this.isOver = true
    this.progressTimer?.cancel()
    this.endWork()
    this.endTrace?.(this.traceEndOf(report, thrown))
    return report
  }

  reportOf(outcome: AttemptOutcome, error: string = '', result: string = ''): Report {
    return { id: this.id, token: this.token, outcome, delay: outcome === 'snoozed' ? this.pauseDelay : 0, error, result }
  }

  /**
   * Sends the report, retrying until it is applied. Rejects only if the queue is deleted, or the client is closed or forbidden.
   */
  async send(report: Report): Promise<ReportAnswer> {
    const { queue } = this.host
    if (this.steps !== undefined) await this.steps.saving
    if (report.result === '') return queue.submitWithRetry(new Finish(report))
    try {
      return await queue.submitWithRetry(new FinishWithResult(report), true)
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_QUOTA') && !CopycatError.is(error, 'COPYCAT_TOO_LARGE')) throw error
      return this.send(this.withoutResult(error))
    }
  }

  private reportAfterReturn(result: unknown): Report {
    if (this.isReleased) return this.reportOf('completed')
    if (this.pause !== undefined) return this.reportOf('snoozed')
    // The handler has read its signal, and the signal has fired. It may have returned early, so do not count it as completed.
    if (this.controller?.signal.aborted === true) return this.reportOf(this.interruptedAs)
    try {
      return this.completedWith(result)
    } catch (error) {
      return this.withoutResult(error)
    }
  }

  private reportAfterThrow(error: unknown): Report {
    if (this.pause !== undefined && this.stepErrors?.has(error) !== true) return this.reportOf('snoozed')
    // A handler that wraps every error of a step must not turn a deploy into a permanent failure.
    const isUnrecoverable = error instanceof UnrecoverableError && !this.hasSkippedStep
    if (this.interruption !== undefined && !isUnrecoverable) return this.reportOf(this.interruptedAs)
    if (!this.isReleased) this.failed(error)
    else if (this.interruption === undefined)
      this.host.log.warn(`${this.description} completed, but its handler threw afterwards`, logDetailsOf(error))
    return this.reportOf(isUnrecoverable ? 'unrecoverable' : 'failed', storedErrorOf(error))
  }

  /** A step that was refused, interrupted or not stored decides the outcome, whatever the handler has made of its error. */
  private reportAfterSteps(report: Report): Report {
    if (this.steps === undefined || this.isReleased) return report
    const { failure: error, misuse } = this.steps
    if (error !== undefined) {
      if (this.failure?.error !== error) this.failed(error)
      return this.reportOf('unrecoverable', storedErrorOf(error))
    }
    if (report.outcome !== 'completed' && report.outcome !== 'snoozed') return report
    if (this.hasSkippedStep) return this.reportOf(this.interruptedAs)
    if (this.pause !== undefined) return this.reportOf('snoozed')
    return misuse === undefined ? report : this.reportAfterThrow(misuse.error)
  }

  private failed(error: unknown): void {
    this.failure = { error }
    if (this.job === undefined) return
    const { attempt, maxAttempts } = this.job
    const count = maxAttempts === Infinity ? `attempt ${attempt}` : `attempt ${attempt} of ${maxAttempts}`
    this.host.log.warn(`${this.description} failed (${count})`, logDetailsOf(error))
  }

  private traceEndOf({ outcome }: Report, thrown: unknown): JobProcessEnd {
    if (this.failure !== undefined) return { outcome: 'failed', error: this.failure.error }
    if (outcome === 'completed' || outcome === 'snoozed') return { outcome }
    if (outcome === 'failed' || outcome === 'unrecoverable') return { outcome: 'failed', error: thrown }
    return { outcome: 'stopped', error: this.interruption }
  }

  private completedWith(result: unknown): Report {
    this.result = result
    return this.reportOf('completed', '', encodeValue(this.host.queue.context, result, 'the result', limits.resultBytes))
  }

  /** Reports the job as completed without its result. A result that cannot be stored must not make the job run again. */
  private withoutResult(cause: unknown): Report {
    this.host.log.warn(`${this.description} completed, but its result was lost`, cause)
    const { name, message } = cause instanceof Error ? cause : new Error(String(cause))
    return this.reportOf('completed', storedErrorOf({ name, message }))
  }

  private sendProgressSoon(): void {
    const { queue } = this.host
    if (this.isOver || this.isReleased) return
    this.progressTimer ??= queue.context.after(progressInterval, () => {
      const { id, token, progress } = this
      // Send the next progress update only after this response, so that updates do not pile up during an outage.
      const next = (): void => {
        this.progressTimer = undefined
        if (this.progress !== progress) this.sendProgressSoon()
      }
      queue.submit(new UpdateProgress({ id, token, progress })).then(next, next)
    })
  }
}
