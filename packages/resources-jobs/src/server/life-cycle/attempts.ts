import type { DatedPosition } from '@copycat/state-machine'
import { cover } from '@copycat/utils/instruments'
import { encodeBorrowed, unlimited } from '../../formats/fields.ts'
import { type Assignment, assignmentField, describeJob, type JobRecord, noSteps, type Step } from '../../formats/job-records.ts'
import { firstStepLimits } from '../../formats/step-records.ts'
import { encodeError } from '../../formats/stored-error.ts'
import { given, released, type Report, type ReportAnswer, type WorkerStop } from '../../formats/worker-operations.ts'
import { backoffAfter, delayAfterInterruption } from './backoff.ts'
import { briefError, briefErrorWithCauses } from '../jobs/failure-history.ts'
import type { JobTransitions } from './job-transitions.ts'
import { move } from './move.ts'
import type { QueueState } from '../queue-state.ts'
import type { HasTime } from '../tables.ts'
import { replayHintsOf } from './replay-hints.ts'
import { restarted } from './rewinds.ts'
import type { WorkerRecord } from '../worker-table.ts'

/** Jobs larger than this many bytes are not sent in the `given` event, because servers buffer only a few megabytes per client. */
// Decides replicated state.
const maxEventBytes = 16 * 1024

/** From revision 4, neither are jobs with more steps. Every member encodes an event, and the worker may have most of them. */
// Decides replicated state.
const maxEventSteps = 16

/** Milliseconds after which a job with many steps is offered again, if its worker has given it back. */
// Decides replicated state.
const unreadableDelay = 5_000

type AttemptEnd = Omit<Report, 'id' | 'token'>

const returned: AttemptEnd = { outcome: 'returned', delay: 0, error: '', result: '' }
const stoppedEnd: AttemptEnd = { ...returned, outcome: 'stopped' }
const stalledEnd: AttemptEnd = { ...returned, outcome: 'stalled' }

// These texts are stored, so they decide replicated state.
const stalledOnce = { name: 'StalledError', message: 'the attempt stalled, and the job is atMostOnce' }
const stoppedOnce = { name: 'StoppedError', message: 'the attempt was stopped, and the job is atMostOnce' }

/**
 * How attempts begin and end. A job starts again only when its worker has reported the end of the handler, or has had its
 * `lockDuration` to stop it.
 */
export class Attempts {
  private readonly state: QueueState
  private readonly transitions: JobTransitions

  constructor(state: QueueState, transitions: JobTransitions) {
    this.state = state
    this.transitions = transitions
  }

  /** Logged time at which {@link runDue} has something to do, or `Infinity`. */
  get nextDue(): number {
    return Math.min(this.state.jobs.deadlines.firstKey, this.state.workers.nextLockEnd)
  }

  /** Assigns ready jobs to workers with free capacity, within the queue's concurrency and rate limits. */
  dispatch(logEntry: DatedPosition, hasTime: HasTime): void {
    const { jobs, ready, workers, window, settings, names } = this.state
    names?.settle(hasTime)
    if (settings.isPaused) return

    while (workers.hasRoom && jobs.count('active') < settings.globalConcurrency && window.remaining('', settings.rateLimit) > 0) {
      if (names !== undefined) {
        const match = names.next(hasTime)
        if (match === undefined) return

        this.start(match.job, match.worker, logEntry)
        names.onStarted(match)
        continue
      }

      const id = ready.first
      const worker = workers.next()
      if (id === undefined || worker === undefined || !hasTime()) return

      const job = jobs.get(id)!
      if (ready.isOverLimit(job.spec.group)) ready.adjust(job.spec.group)
      else if (!ready.yieldTurn(job)) this.start(job, worker, logEntry)
    }
  }

  finish(report: Report, logEntry: DatedPosition): ReportAnswer {
    const { jobs } = this.state
    const active = this.state.activeJob(report)
    if (active !== undefined) this.end(active, report, logEntry)
    else if (report.outcome === 'unrecoverable' && this.state.has('lateSteps')) this.failSuspended(report, logEntry)

    // A resent report, whose response the worker missed. Return the job's state again, unless another attempt has started.
    const job = jobs.get(report.id)
    return job?.token === report.token && job.worker !== 0 ? job.state : 'stale'
  }

  stopWorker(request: WorkerStop, logEntry: DatedPosition): void {
    const { jobs, workers } = this.state
    const worker = workers.find(request)
    if (worker === undefined) return

    workers.stop(worker, request.stage === 'interrupted' ? 'interrupted' : 'draining', logEntry.time)
    // A worker has at most 1,000 jobs, as many as one `addBulk` adds, so this loop can run in a single step.
    if (request.stage === 'closed') for (const id of workers.jobsOf(worker)) this.end(jobs.get(id)!, returned, logEntry)
  }

  /** Whether the codec of an assignment can carry all the job's steps. */
  fitsAssignment(job: JobRecord): boolean {
    return job.stepBytes === 0 || this.state.jobs.steps.fits(job, noSteps, firstStepLimits)
  }

  assignmentOf(job: JobRecord, timeOfDay: number, steps: readonly Step[] = this.state.jobs.steps.of(job)): Assignment {
    const { spared } = this.state.tallies.of(job.id)
    const spec = spared === 0 ? job.spec : { ...job.spec, maxAttempts: Math.min(job.spec.maxAttempts + spared, unlimited) }
    return { attempt: job.attempts, timeOfDay, addedAt: job.addedAt, spec, steps }
  }

  /** Handles timeouts and locks that have run out. Only a timer may call it, so that no attempt ends within a transaction. */
  runDue(logEntry: DatedPosition, hasTime: HasTime): void {
    const { jobs, workers } = this.state
    while (workers.nextLockEnd <= logEntry.time && hasTime()) {
      const worker = workers.firstLocked
      const [id] = workers.jobsOf(worker)
      const job = jobs.get(id!)!
      if (worker.session !== 0) this.abandon(job, logEntry)
      else {
        // A timeout that came after the worker had gone says nothing about the job. The crash or the deploy must use no attempt.
        const stop = job.stop === 'timeout' && job.due > worker.lockedUntil ? '' : job.stop
        this.release({ ...job, stop }, worker.stage === 'running' ? stalledEnd : stoppedEnd, logEntry)
      }
    }

    while (jobs.deadlines.firstKey <= logEntry.time && hasTime()) {
      const job = jobs.get(jobs.deadlines.firstValue!)!
      if (job.stop === '') this.transitions.stop(job, 'timeout', logEntry)
      else this.abandon(job, logEntry)
    }
  }

  private start(waiting: JobRecord, worker: WorkerRecord, logEntry: DatedPosition): void {
    const { workers, window, settings, counters, executor } = this.state
    const { index, time, timeOfDay } = logEntry
    const { id, spec } = waiting
    const token = Math.max(counters.lastToken + 1, index)
    counters.lastToken = token

    const assigned = { ...waiting, attempts: waiting.attempts + 1, token, worker: worker.id, output: '' }
    const job = move(this.state, assigned, 'active', logEntry, spec.attemptTimeout === 0 ? 0 : time + spec.attemptTimeout)
    window.add('', settings.rateLimit, time)
    workers.addJob(worker, id, token, job.interruptions > 0)

    const request = worker.number
    const event = this.fitsEvent(job)
      ? { request, id, token, assignment: encodeBorrowed(assignmentField, this.assignmentOf(job, timeOfDay)) }
      : { request, id, token }
    const { due } = waiting
    const dated = due === 0 ? event : { ...event, due }
    const whole = job.stepBytes === 0 ? dated : { ...dated, ...replayHintsOf(this.state, job, 'assignment' in event) }
    executor.context.sessions.get(worker.session)?.publish(given.of(whole))
  }

  private fitsEvent(job: JobRecord): boolean {
    if (job.spec.data.length + job.stepBytes > maxEventBytes) return false
    if (job.stepBytes === 0) return true

    return this.state.has('longWorkflows') ? this.state.jobs.steps.countOf(job) <= maxEventSteps : this.fitsAssignment(job)
  }

  private abandon(job: JobRecord, logEntry: DatedPosition): void {
    const { workers, executor } = this.state
    const { lockDuration, isConnected, session } = workers.get(job.worker)!
    const reason =
      isConnected && session !== 0
        ? `it was still running ${lockDuration} ms after its signal fired`
        : 'its worker has crashed or lost its connection'

    cover('attempts.abandoned')
    executor.warn(`the handler of ${describeJob(job)} was abandoned: ${reason}`)
    this.release(job, stoppedEnd, logEntry)
  }

  /** Ends an attempt that the worker has not reported, and sends the worker a `released` event. */
  private release(job: JobRecord, end: AttemptEnd, logEntry: DatedPosition): void {
    const { jobs, workers, executor } = this.state
    const { session, number } = workers.get(job.worker)!
    this.end(job, end, logEntry)

    const after = jobs.get(job.id)!
    jobs.set({ ...after, worker: 0 })
    executor.context.sessions.get(session)?.publish(released.of({ request: number, token: job.token, state: after.state }))
  }

  private end(job: JobRecord, end: AttemptEnd, logEntry: DatedPosition): void {
    const { workers, ready, executor } = this.state
    const worker = workers.get(job.worker)!
    workers.removeJob(worker, job.token)

    if (end.outcome === 'stalled')
      executor.warn(`${describeJob(job)} stalled: its worker crashed, or was disconnected or blocked for its lockDuration`)

    this.decide(job, end, worker, logEntry)
    this.transitions.childRetries.refresh(job.id)
    // The slot is given away last, because the job itself, its key's successor or its parent may be next in the group.
    ready.adjust(job.spec.group)
  }

  /** Picks the job's next state. A stop request overrides a reported success, because the handler may have returned early. */
  private decide(job: JobRecord, end: AttemptEnd, worker: WorkerRecord, logEntry: DatedPosition): void {
    const { outcome, delay, error, result } = end
    const { atMostOnce, attemptTimeout } = job.spec
    // A previously interrupted job that started later on the same worker is the likelier cause of a crash.
    const isSpared = worker.lastInterruptedToken > job.token

    if (job.stop === 'cancel') return this.transitions.end(job, 'cancelled', logEntry)
    if (outcome === 'unrecoverable') return this.fail(job, worker, error, true, logEntry)
    if (job.stop === 'timeout' && outcome !== 'returned') {
      // This text is stored, so it decides replicated state.
      const message = `the attempt took longer than its attemptTimeout of ${attemptTimeout} ms`
      const timeout = encodeError({ name: 'TimeoutError', message })
      if (outcome === 'stopped' && !atMostOnce && this.isStepRetry(end))
        return this.retryStep(job, worker, timeout, delay, logEntry)
      return this.fail(job, worker, timeout, false, logEntry)
    }

    const isRequeued = job.stop === 'requeue' && outcome !== 'returned' && outcome !== 'stalled'
    switch (isRequeued ? 'stopped' : outcome) {
      case 'completed':
        if (end.restart !== undefined) return this.runAgain(this.restartedUnlessReplaced(job, end.restart), 0, logEntry)
        return this.transitions.end({ ...job, error: this.transitions.storedError(error), output: result }, 'completed', logEntry)
      case 'failed':
        if (this.isStepRetry(end)) return this.retryStep(job, worker, error, delay, logEntry)
        return this.fail(job, worker, error, false, logEntry)
      case 'snoozed':
        return this.snooze({ ...job, attempts: job.attempts - 1, interruptions: 0 }, delay, logEntry)
      case 'stalled':
        if (atMostOnce) return this.fail(job, worker, encodeError(stalledOnce), true, logEntry)
        if (job.stop !== 'requeue') return this.interrupt(job, worker, !isSpared, logEntry)
        break
      case 'stopped':
        if (atMostOnce) return this.fail(job, worker, encodeError(stoppedOnce), true, logEntry)
        // A drain never fails a job, because deploys must not use up long jobs.
        if (job.stop !== 'requeue') return this.interrupt(job, worker, false, logEntry)
        break
      case 'returned':
        if (!this.fitsAssignment(job) && worker.stage === 'running' && job.stop === '') return this.offerLater(job, logEntry)
    }

    this.runAgain({ ...job, attempts: job.attempts - 1 }, 0, logEntry)
  }

  /** An interruption uses no attempt. The growing delay separates a job that takes its process down from its neighbours. */
  private interrupt(job: JobRecord, worker: WorkerRecord, mayFail: boolean, logEntry: DatedPosition): void {
    const interruptions = job.interruptions + 1
    if (mayFail && interruptions >= job.spec.maxInterruptions) {
      cover('attempts.too-many-interruptions')
      // This text is stored, so it decides replicated state.
      const message =
        `the job stalled, and has now been interrupted ${interruptions} times in a row (maxInterruptions); `
        + 'it may be crashing its worker'
      return this.fail(job, worker, encodeError({ name: 'StalledError', message }), true, logEntry, interruptions)
    }

    if (interruptions > 1) cover('attempts.interrupted-again')
    this.runAgain({ ...job, attempts: job.attempts - 1, interruptions }, delayAfterInterruption(job.id, interruptions), logEntry)
  }

  private fail(
    active: JobRecord,
    worker: WorkerRecord,
    error: string,
    isFinal: boolean,
    logEntry: DatedPosition,
    interruptions: number = 0,
  ): void {
    const { id, spec } = active
    const attempts = this.state.tallies.countedOf(active)
    const job = { ...active, interruptions, error: this.transitions.storedError(error) }
    this.remember(job, worker, logEntry)

    if (isFinal || spec.atMostOnce || attempts >= spec.maxAttempts) this.transitions.end(job, 'failed', logEntry)
    else this.runAgain(job, backoffAfter(spec, id, attempts), logEntry)
  }

  /** A worker of 0.13.0 can't read so many steps, and would get the job again at once. */
  private offerLater(job: JobRecord, logEntry: DatedPosition): void {
    this.state.executor.warn(`${describeJob(job)} was given back, because its steps need a worker of 0.14.0 or later`)
    this.runAgain({ ...job, attempts: job.attempts - 1 }, unreadableDelay, logEntry)
  }

  /** A job that has lost its key is about to be cancelled, and keeps its history. */
  private restartedUnlessReplaced(job: JobRecord, data: string): JobRecord {
    return this.state.keys.isSuperseded(job) ? job : restarted(this.state, job, data)
  }

  private isStepRetry({ delay }: AttemptEnd): boolean {
    return delay > 0 && this.state.has('stepAttempts')
  }

  /** A step with attempts of its own has failed, which uses none of the job's. */
  private retryStep(active: JobRecord, worker: WorkerRecord, error: string, delay: number, logEntry: DatedPosition): void {
    const { tallies } = this.state
    const job = { ...active, interruptions: 0, error: this.transitions.storedError(error) }
    this.remember(job, worker, logEntry)

    tallies.change(job.id, { spared: tallies.of(job.id).spared + 1 })
    this.runAgain(job, delay, logEntry)
  }

  /** Fails a job whose handler has gone on after it was suspended, unless another attempt has begun. */
  private failSuspended({ id, token, error }: Report, logEntry: DatedPosition): void {
    const { jobs, waits } = this.state
    const job = jobs.get(id)
    if (job?.token !== token || job.worker === 0 || (job.state !== 'delayed' && job.state !== 'waiting')) return

    if (waits.isParked(id)) waits.set(job, { ...waits.get(id)!, isParked: false })
    this.transitions.end({ ...job, attempts: job.attempts + 1, error: this.transitions.storedError(error) }, 'failed', logEntry)
  }

  private remember({ id, attempts, since, error }: JobRecord, worker: WorkerRecord, { timeOfDay }: DatedPosition): void {
    const { jobs, tallies, executor } = this.state
    if (!this.state.has('failureHistory')) return

    const failure = {
      attempt: tallies.of(id).earlier + attempts,
      startedAt: since,
      duration: Math.max(0, timeOfDay - since),
      session: worker.session === 0 ? worker.origin : worker.session,
      error: this.state.has('failureCauses') ? briefErrorWithCauses(error) : briefError(error),
    }
    jobs.failures.add(id, failure, executor.isOverQuota)
  }

  /** Parks the job if this attempt has begun a wait that is still going on. */
  private snooze(job: JobRecord, delay: number, logEntry: DatedPosition): void {
    const { keys, waits } = this.state
    const place = this.state.has('wokenJobsKeepPlace') ? job.place : 0
    if (waits.get(job.id)?.token === job.token && !keys.isSuperseded(job))
      return this.transitions.park(this.betweenAttempts({ ...job, place }), logEntry)

    this.runAgain({ ...job, place: 0 }, delay, logEntry)
  }

  private runAgain(job: JobRecord, minDelay: number, logEntry: DatedPosition): void {
    if (this.state.keys.isSuperseded(job)) return this.transitions.end(job, 'cancelled', logEntry)

    const delay = Math.max(minDelay, this.state.tallies.backoffOf(job))
    this.transitions.enqueue(this.betweenAttempts(job), delay === 0 ? 0 : logEntry.timeOfDay + delay, logEntry)
  }

  private betweenAttempts(job: JobRecord): JobRecord {
    return { ...job, keepsGroup: this.state.settings.orderedGroups && job.spec.group !== '' }
  }
}
