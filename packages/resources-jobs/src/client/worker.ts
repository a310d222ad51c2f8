import { type CallOptions, LockLostError, type OperationClient, ResourceDeletedError } from '@copycat/core'
import { decodeField, deletion, redacted } from '@copycat/kit'
import { ForbiddenError } from '@copycat/protocol'
import {
  checkDuration,
  checkOptions,
  ClosedError,
  CopycatError,
  type Listener,
  type Timer,
  toMilliseconds,
  withoutAsyncContext,
} from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { assignmentField, hasEnded } from '../formats/job-records.ts'
import {
  type AttemptId,
  given,
  type HeldAttempt,
  ReadAttempts,
  released,
  type Report,
  type ReportAnswer,
  StartNamedWorker,
  StartWorker,
  stopped,
  type StopStage,
  StopWorker,
  type WorkerName,
} from '../formats/worker-operations.ts'
import type { Job, JobHandler, JobWorker, WorkerCloseOptions, WorkOptions } from '../job-types.ts'
import { hasQueueRule } from '../revisions.ts'
import { readAssignment, type WorkerAssignment } from './assignments.ts'
import { AttemptMap } from './attempt-map.ts'
import { Attempt, type AttemptHost } from './attempt.ts'
import { releaseExitedWorkers } from './exited-workers.ts'
import type { QueueConnection } from './queue-connection.ts'
import { StepCache } from './step-cache.ts'
import { StepScopes } from './step-scopes.ts'
import { withStopReason } from './stop-reasons.ts'
import { StuckHandlers } from './stuck-handlers.ts'
import { Tracing } from './tracing.ts'
import { WorkerLock } from './worker-lock.ts'
import { WorkerLog } from './worker-log.ts'

/** Up to this many abandoned (hung) handlers do not count toward `concurrency`. Further ones do, which bounds their memory. */
const maxAbandoned = 100

/** The handlers' signals fire this many milliseconds before the `timeout` of `close`, so that handlers can still save work. */
const stopNotice = 2_000

/** Milliseconds after which a worker with names looks again whether its client has learned of the cluster's switch. */
const switchCheckInterval = 1_000

/** The options of a worker, with their defaults applied. */
export interface WorkerSettings<T, R> extends Omit<WorkOptions<T, R>, keyof CallOptions> {
  readonly concurrency: number
  readonly lockDuration: number
  /** The names of the jobs that the worker takes. Undefined: it takes every job. */
  readonly names: readonly string[] | undefined
}

/** Receives jobs as session events, runs their handlers, and reports the outcomes. Keeps its jobs when the session changes. */
export class Worker<T, R> implements JobWorker {
  /** Called when the worker begins to close. */
  onClose: (() => void) | undefined
  private readonly queue: QueueConnection
  private readonly client: OperationClient
  private readonly handler: JobHandler<T, R>
  private readonly settings: WorkerSettings<T, R>
  private readonly name: WorkerName
  private readonly host: AttemptHost
  private readonly lock: WorkerLock
  private readonly listeners: Listener[]
  /** The worker's attempts. An attempt is removed once its outcome is reported, or its handler is abandoned. */
  private readonly attempts = new AttemptMap<Attempt>()
  /**
   * Attempts that cannot start yet: the worker's lock is not held, or all `concurrency` slots are in use. The latter happens
   * because a job completed by a transaction frees its slot in the cluster before its handler returns.
   */
  private readonly waiting = new AttemptMap<Attempt>()
  /** Attempts that use a `concurrency` slot. If a transaction may have completed the job, the timer abandons a hung handler. */
  private readonly running = new AttemptMap<Attempt, Timer | undefined>()
  /** Tokens of the attempts whose reports were rejected. Their handlers may have run, so they must not be given back. */
  private readonly unreported = new Set<number>()
  private readonly stepCache = new StepCache()
  private hasWarnedOfUnconfirmed = false
  private abandoned = 0
  /** The value of `abandoned` that was last registered with the cluster. */
  private registeredAbandoned = 0
  private switchCheck: Timer | undefined
  private isSyncing = false
  private needsSync = false
  /** How far closing has progressed. Undefined while the worker is open. */
  private stage: StopStage | undefined
  private closing: Promise<void> | undefined
  /** Set by `drain`. Called when an attempt has ended or the lock is lost, to check whether closing can finish. */
  private checkClosing: (() => void) | undefined

  constructor(queue: QueueConnection, handler: JobHandler<T, R>, settings: WorkerSettings<T, R>) {
    const { context, client } = queue
    this.queue = queue
    this.client = client
    this.handler = handler
    this.settings = settings
    this.name = { origin: client.sessionId, number: context.nextRequest() }

    const log = new WorkerLog(context)
    this.host = {
      queue,
      log,
      stuck: new StuckHandlers(context, log, () => this.running.keys()),
      tracing: new Tracing(context),
      scopes: new StepScopes(),
      completed: (attempt) => this.handleCompletion(attempt),
      failedLate: (attempt) => this.notify(attempt, 'failed'),
    }
    this.lock = new WorkerLock(context, settings.lockDuration, { suspended: () => this.sync(), lost: () => this.onLockLost() })

    this.listeners = [
      context.onAnswer(this.name.number, (event) => this.handleEvent(event)),
      context.onGap(() => this.sync()),
      context.onAbort(client.closing, () => void this.close()),
      context.onAbort(client.stopping, () => this.onClientStopping()),
    ]

    // `startWorker` is about to register the worker in this session. Confirm now, because jobs may arrive before the response.
    if (this.canRegister) this.lock.confirm()
    else if (this.awaitsSwitch) this.syncAfterSwitch()
  }

  get isOpen(): boolean {
    return this.stage === undefined && this.client.isOpen
  }

  get names(): readonly string[] | undefined {
    return this.settings.names
  }

  /** Whether the worker has names, and the cluster can't pick jobs by name yet. */
  get awaitsSwitch(): boolean {
    return this.settings.names !== undefined && !hasQueueRule(this.client.revision, 'namedWorkers')
  }

  /** While this is false, the worker stays idle. It then registers by itself. */
  get canRegister(): boolean {
    return !this.queue.context.isCreationPending && !this.awaitsSwitch
  }

  /** The command that registers the worker with its current capacity and number of abandoned handlers. */
  registration(): InstanceType<typeof StartWorker> {
    const { names, lockDuration } = this.settings
    const input = { ...this.name, capacity: this.isOpen ? this.places : 0, lockDuration, abandoned: this.abandoned }
    return names === undefined ? new StartWorker(input) : new StartNamedWorker({ ...input, names })
  }

  /** Called after the cluster has registered the worker, which it may have forgotten in between. */
  onRegistered(): void {
    void withoutAsyncContext(() => releaseExitedWorkers(this.queue, this.name))
  }

  /** Closes the worker when `signal` fires. */
  closeOn(signal: AbortSignal): void {
    if (signal.aborted) void this.close()
    else if (this.stage === undefined) this.listeners.push(this.queue.context.onAbort(signal, () => void this.close()))
  }

  async close(options: WorkerCloseOptions = {}): Promise<void> {
    checkOptions(
      options,
      { timeout: (option, value) => checkDuration(option, value, { allowInfinity: true, allowZero: true }) },
      'close(options)',
    )

    const timeout = toMilliseconds('timeout', options.timeout ?? Infinity)
    const { context } = this.queue
    this.closing ??= withoutAsyncContext(() => this.drain())
    const closing = this.closing
    if (timeout === Infinity) return closing

    const interrupt = (): void => this.interruptForDrain('the worker is closing, and its timeout is about to expire')
    return new Promise((resolve) => {
      const timers = [context.after(timeout - Math.min(stopNotice, timeout / 2), interrupt), context.after(timeout, resolve)]
      void closing.then(() => {
        for (const timer of timers) timer.cancel()
        resolve()
      })
    })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** How many handlers may run at a time, not counting abandoned handlers. */
  private get places(): number {
    return Math.max(0, this.settings.concurrency - Math.max(0, this.abandoned - maxAbandoned))
  }

  private syncAfterSwitch(): void {
    if (this.awaitsSwitch) this.switchCheck = this.queue.context.after(switchCheckInterval, () => this.syncAfterSwitch())
    else this.sync()
  }

  private handleEvent(event: unknown): void {
    const job = given.match(event)?.value
    if (job !== undefined) {
      const { reached, isOrdered, parallel, retried, due = 0 } = job
      const assignment = job.assignment && decodeField(assignmentField, job.assignment)
      const isReplayed = assignment !== undefined && assignment.steps.length > 0
      return this.accept(job, isReplayed ? { ...assignment, reached, isOrdered, parallel, retried } : assignment, due)
    }

    const { path } = this.queue.context
    const stop = stopped.match(event)?.value
    const release = released.match(event)?.value
    if (stop !== undefined) this.attempts.withToken(stop.token)?.stop(stop.stop)
    else if (release !== undefined) this.handleRelease(this.attempts.withToken(release.token), release.state)
    else if (deletion.match(event) !== undefined) this.handleFailure(new ResourceDeletedError(path))
    else if (redacted.match(event) !== undefined)
      this.handleFailure(new ForbiddenError(`this client is not allowed to read '${path}'`))

    this.startWaiting()
  }

  /** @param due the time of day for which the job has waited, 0 if it has not, or undefined if that is unknown. */
  private accept(id: AttemptId, assignment: WorkerAssignment | undefined, due: number | undefined): void {
    if (this.attempts.withToken(id.token) !== undefined || this.unreported.has(id.token)) return

    // Without a valid lock, the event may be stale. Discard its assignment, so that the worker checks with the cluster first.
    const attempt = new Attempt(this.host, id, this.lock.isHeld ? assignment : undefined, due)
    this.attempts.set(attempt)
    this.waiting.set(attempt)
    this.startWaiting()
  }

  /** Starts the waiting attempts that have a free slot. Gives attempts back to the queue if they can never start. */
  private startWaiting(): void {
    for (const attempt of this.waiting.keys()) {
      if (!this.isOpen || attempt.interruption !== undefined) this.giveBack(attempt)
      else if (this.running.size < this.places && this.lock.isHeld) {
        this.waiting.delete(attempt)
        this.running.set(attempt, undefined)
        if (attempt.assignment === undefined) void this.readAssignment(attempt)
        else if (attempt.millisUntilDue > 0) void this.holdBack(attempt)
        else void this.run(attempt)
      }
    }
  }

  private giveBack(attempt: Attempt): void {
    this.waiting.delete(attempt)

    // This uses no attempt. So with a timeout that is shorter than a round trip, a large job neither runs nor fails.
    if (CopycatError.is(attempt.interruption, 'COPYCAT_TIMEOUT'))
      this.host.log.warn(
        `${attempt.description} was returned to the queue: its attemptTimeout expired before its handler started`,
      )

    void this.report(attempt, attempt.giveBack())
  }

  private async readAssignment(attempt: Attempt): Promise<void> {
    const reading = readAssignment(this.queue, attempt, this.stepCache)
    attempt.assignment = await reading.catch((error: unknown) => void this.handleFailure(error))

    this.running.delete(attempt)
    if (attempt.assignment === undefined) this.giveBack(attempt)
    else this.waiting.set(attempt)
    this.startWaiting()
  }

  /** Keeps the attempt's slot until this process's clock has reached the job's time, which takes at most about a second. */
  private async holdBack(attempt: Attempt): Promise<void> {
    cover('worker.held-back')
    const hasTimeLeft = await attempt.untilDue()

    this.running.delete(attempt)
    if (hasTimeLeft) this.waiting.set(attempt)
    else void this.report(attempt, attempt.giveBack())
    this.startWaiting()
  }

  private async run(attempt: Attempt): Promise<void> {
    const report = await attempt.run(this.handler)
    if (this.leavePlace(attempt)) void this.report(attempt, report)
    else {
      this.abandoned -= 1
      this.sync()
    }

    this.startWaiting()
    this.checkClosing?.()
  }

  /**
   * Frees the attempt's `concurrency` slot.
   * @returns false if it had none, because its handler was abandoned.
   */
  private leavePlace(attempt: Attempt): boolean {
    this.running.get(attempt)?.cancel()
    return this.running.delete(attempt)
  }

  private async report(attempt: Attempt, report: Report): Promise<void> {
    try {
      const answer = attempt.isReleased ? 'stale' : await attempt.send(report)
      // For a released attempt, `handleCompletion` or `handleRelease` has already called `onCompleted` or `onFailed`.
      if (!attempt.isReleased) this.notify(attempt, answer)
    } catch (error) {
      this.unreported.add(attempt.token)
      if (this.client.isClosed && attempt.needsConfirmation) this.warnOfUnconfirmedJobs()
      this.handleFailure(error)
    }

    this.attempts.delete(attempt)
    this.checkClosing?.()
  }

  /** Warns for all jobs when the first report fails. The process may exit before the other reports and handlers have settled. */
  private warnOfUnconfirmedJobs(): void {
    if (this.hasWarnedOfUnconfirmed) return
    this.hasWarnedOfUnconfirmed = true

    const { logger, path } = this.queue.context
    const unconfirmed = [...this.attempts.keys()].filter((attempt) => attempt.needsConfirmation)
    const jobs = unconfirmed.length === 1 ? '1 finished job' : `${unconfirmed.length} finished jobs`

    logger.warn(
      `the client closed before the cluster confirmed ${jobs} in '${path}', which may run again, as may any that are still `
        + 'running. Shut down with a drain, and keep a majority of the members running until it ends',
    )
  }

  /**
   * Calls `onCompleted` or `onFailed`, and forgets the steps of a job that has ended.
   * @param state the job's state after this attempt.
   */
  private notify(attempt: Attempt, state: ReportAnswer): void {
    if (state !== 'stale' && hasEnded({ state })) this.stepCache.delete(attempt.id)

    const { onCompleted, onFailed } = this.settings
    const { failure, interruption, result } = attempt
    const job = attempt.job as Job<T> | undefined
    if (job === undefined) return

    const willRetry = failure !== undefined && (state === 'waiting' || state === 'retrying')
    if (state === 'completed' && onCompleted !== undefined) void this.call('onCompleted', () => onCompleted(job, result as R))
    else if ((state === 'failed' || willRetry) && onFailed !== undefined)
      void this.call('onFailed', () => onFailed(job, failure === undefined ? interruption : failure.error, { willRetry }))
  }

  private async call(name: string, callback: () => unknown): Promise<void> {
    try {
      await withoutAsyncContext(callback)
    } catch (error) {
      this.host.log.warn(`${name} of a worker for '${this.queue.context.path}' threw an error`, error)
    }
  }

  /** Called when a transaction has completed the job. The job's handler may still be running. */
  private handleCompletion(attempt: Attempt): void {
    attempt.onReleased()
    this.notify(attempt, 'completed')
    this.abandonLater(attempt)
  }

  /** Called when the cluster has ended an attempt without a report, because the handler did not stop within `lockDuration`. */
  private handleRelease(attempt: Attempt | undefined, state: ReportAnswer): void {
    if (attempt === undefined || attempt.isReleased) return

    attempt.onReleased()
    this.abandon(attempt)
    this.notify(attempt, state)
  }

  /**
   * Abandons the handler after `lockDuration`. The cluster has no timer for a completed job, so the worker must detect a hang.
   */
  private abandonLater(attempt: Attempt): void {
    if (!this.running.has(attempt) || this.running.get(attempt) !== undefined || this.client.stopping.aborted) return

    const timer = withoutAsyncContext(() => this.queue.context.after(this.settings.lockDuration, () => this.abandon(attempt)))
    this.running.set(attempt, timer)
  }

  /** Stops waiting for a hung handler, and frees its `concurrency` slot. */
  private abandon(attempt: Attempt): void {
    attempt.interrupt(new LockLostError(`this worker no longer holds ${attempt.description}`), 'stalled')
    if (attempt.job === undefined || !this.leavePlace(attempt)) return

    attempt.abandon()
    this.attempts.delete(attempt)
    this.abandoned += 1

    const consequence =
      this.abandoned > maxAbandoned
        ? `with more than ${maxAbandoned} abandoned handlers, it still counts toward concurrency`
        : 'it no longer counts toward concurrency'
    this.host.log.warn(`the handler of ${attempt.description} was abandoned because it did not finish in time; ${consequence}`)

    this.sync()
    this.startWaiting()
    this.checkClosing?.()
  }

  private onLockLost(): void {
    const reason = 'has been unable to reach the cluster for three quarters of its lockDuration'
    for (const attempt of this.attempts.keys())
      if (!attempt.isReleased)
        attempt.interrupt(new LockLostError(`the worker running ${attempt.description} ${reason}`), 'stalled')

    this.startWaiting()
    this.checkClosing?.()
  }

  /** Reconciles the worker's attempts with the cluster: after lost events, in a new session, or after abandoning a handler. */
  private sync(): void {
    if (!this.canRegister) return

    this.needsSync = true
    if (!this.isSyncing) void withoutAsyncContext(() => this.syncUntilDone())
  }

  private async syncUntilDone(): Promise<void> {
    this.isSyncing = true

    while (this.needsSync && this.stage !== 'closed') {
      this.needsSync = false
      try {
        await this.syncOnce()
      } catch (error) {
        this.needsSync = this.queue.isTransient(error)
        if (!this.needsSync) this.handleFailure(error)
      }
      if (this.needsSync) await this.client.backoff()
    }

    this.isSyncing = false
  }

  private async syncOnce(): Promise<void> {
    const { queue, client, name } = this
    const known = [...this.attempts.keys()]
    let held = await queue.submit(new ReadAttempts(name))
    const { sessionId } = client

    if (held === undefined || this.abandoned !== this.registeredAbandoned) {
      // A closing worker without jobs does not need to register again.
      if (this.stage !== undefined && this.attempts.size === 0) return

      if (held === undefined) cover('worker.claimed')
      const registration = this.registration()
      await queue.submit(registration)
      if (held === undefined) this.onRegistered()
      this.registeredAbandoned = registration.input.abandoned
      if (this.stage !== undefined) await queue.submit(new StopWorker({ ...name, stage: this.stage }))

      // Give back jobs that were assigned before the cluster learned that abandoned handlers have reduced the capacity.
      if (this.running.size >= this.places && this.abandoned > maxAbandoned)
        for (const attempt of this.waiting.keys()) this.giveBack(attempt)
      held = await queue.submit(new ReadAttempts(name))
    }

    // If the session has changed meanwhile, stop here: `onGap` fires for the new session and triggers another sync.
    if (client.sessionId !== sessionId || this.stage === 'closed') return

    this.catchUp(known, held ?? [])
    // If another sync is due, as after the lease has ended, unchecked attempts may have arrived. Do not confirm the lock yet.
    if (!this.needsSync) this.lock.confirm()
    this.startWaiting()
  }

  /**
   * @param known the worker's attempts before it sent `ReadAttempts`.
   * @param held the attempts that the cluster returned.
   */
  private catchUp(known: readonly Attempt[], held: readonly HeldAttempt[]): void {
    const tokens = new Set(known.map(({ token }) => token))
    for (const one of held) {
      // A job whose event was missed. Its assignment is fetched first, so an attempt that has ended meanwhile does not run again.
      if (!tokens.delete(one.token) && this.attempts.withToken(one.token) === undefined) {
        cover('worker.missed-job')
        this.accept(one, undefined, undefined)
      }
      this.attempts.withToken(one.token)?.stop(one.stop)
    }

    for (const attempt of known) {
      if (!tokens.has(attempt.token) || attempt.isOver) continue
      if (attempt.isCompleting) this.abandonLater(attempt)
      else this.handleRelease(attempt, 'stale')
    }
  }

  /** Stops taking jobs, waits until all attempts are reported, and unregisters the worker. Never rejects. */
  private async drain(): Promise<void> {
    const { queue, name, lock } = this
    const work = this.client.beginHandler(true)

    this.stage = 'draining'
    this.host.stuck.close()
    this.switchCheck?.cancel()
    this.onClose?.()
    void queue.release(new StopWorker({ ...name, stage: 'draining' }))

    await new Promise<void>((resolve) => {
      this.checkClosing = () => {
        // With the lock lost, the cluster may be unreachable for long. Let `close` resolve; reporting continues in the
        // background.
        if (lock.isLost && this.running.size === 0) resolve()
        if (this.attempts.size > 0 || this.stage === 'closed') return

        this.stage = 'closed'
        lock.close()
        this.stepCache.clear()
        for (const listener of this.listeners) listener.close()

        // `closed` would tell the queue that the worker's remaining jobs never started, and an `atMostOnce` job would run again.
        const stage = this.unreported.size === 0 ? 'closed' : 'interrupted'
        void queue.release(new StopWorker({ ...name, stage })).then(resolve)
      }

      this.startWaiting()
      this.checkClosing()
    })

    work.end()
  }

  /** Called when the client's drain timeout is nearly over, or the client is closed or has lost its session for good. */
  private onClientStopping(): void {
    void this.close()

    // Cancel the timers that abandon hung handlers, because they would keep the process alive.
    for (const attempt of this.running.keys()) this.running.get(attempt)?.cancel()

    this.interruptForDrain(
      this.client.isClosed ? 'the client is closed' : 'the client is draining, and its timeout is about to expire',
    )
  }

  private interruptForDrain(message: string): void {
    this.interruptAll(withStopReason(new ClosedError(message), 'drain'))
  }

  private interruptAll(reason: Error): void {
    if (this.stage !== 'draining') return

    this.stage = 'interrupted'
    void this.queue.release(new StopWorker({ ...this.name, stage: 'interrupted' }))
    for (const attempt of this.attempts.keys()) attempt.interrupt(reason, 'stopped')
  }

  /** Closes the worker after a permanent error: the queue was deleted, or the client is closed or has lost its permission. */
  private handleFailure(error: unknown): void {
    const { logger, path } = this.queue.context
    if (this.isOpen) logger.warn(`a worker for '${path}' is closing: ${String(error)}`)

    if (this.client.isClosed) this.lock.close()
    void this.close()
    if (CopycatError.is(error, 'COPYCAT_RESOURCE_DELETED')) this.interruptAll(error)
  }
}
