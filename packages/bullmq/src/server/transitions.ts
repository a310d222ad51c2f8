import type { SessionId } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import { ErrorCode, jsonOf, noToken, type StoredJob } from '../formats/records.ts'
import { tokenAfter } from '../formats/tokens.ts'
import type { Fetch, Fetched, FetchSeveral, Report, Reported } from '../formats/worker-commands.ts'
import type { Additions } from './additions.ts'
import type { Clients } from './clients.ts'
import { lengthOfJob } from './store/job-memory.ts'
import type { JobMetrics } from './job-metrics.ts'
import type { Queue } from './store/queue.ts'
import type { RemovalParts, Removals } from './removals.ts'
import { waitingPlace } from './store/store.ts'

/** The parts of the state that a job's state transitions read or update. */
export interface TransitionParts extends RemovalParts {
  readonly additions: Additions
  readonly removals: Removals
  readonly metrics: JobMetrics
  readonly clients: Clients
}

const neverStarted = { attemptsStarted: 0, processedOn: 0, processedBy: '' }

/** Takes jobs from state to state. A method that returns an error code has changed nothing. */
export class Transitions {
  private readonly owner: TransitionParts

  constructor(owner: TransitionParts) {
    this.owner = owner
  }

  /** Locks jobs for the free slots of a worker. While other workers are idle, it gets no more than its share. */
  activateSeveral(queue: Queue, { fetch, count, running }: FetchSeveral, session: SessionId): Fetched[] {
    const { store, clients } = this.owner
    this.promoteDue(queue)
    if (fetch.worker !== 0 && queue.hasWaitingJobs) clients.setIdle({ queue: queue.name, session, request: fetch.worker }, false)

    // Under a rate limit, a job that is fetched ahead would take a start from workers that could use it now.
    const isLimited = (queue.setting('max') ?? fetch.max) > 0
    const share = count === 1 || isLimited ? 1 : this.claimShare(queue, running)

    const answers: Fetched[] = []
    let length = 0
    for (let token: string | undefined = fetch.token; token !== undefined; token = tokenAfter(token)) {
      const answer = this.activate(queue, { ...fetch, token }, session)
      answers.push(answer)

      // BullMQ adds the next job of a scheduler before it asks again, and jobs must not be held back for that long.
      if (answer.job === undefined || answer.job.schedulerId !== '' || answers.length === count) break

      length += lengthOfJob(answer.job)
      // If nothing is left, the next answer says so, which saves the worker a round trip before it starts its jobs.
      if (queue.hasWaitingJobs && (answers.length >= share || length >= limits.pageLength || !store.consumeJobStep())) break
    }

    return answers
  }

  /** The `ErrorCode` with which a report would be refused at this logged time. Read-only, so transaction checks can call it. */
  objection(job: StoredJob | undefined, { to, token }: Report, time: number): number {
    const { store, attachments } = this.owner
    if (job === undefined) return ErrorCode.jobNotFound
    if (to === 'completed' && attachments.has(job, 'unprocessed')) return ErrorCode.pendingChildren
    if ((to === 'completed' || to === 'waiting-children') && attachments.has(job, 'failed')) return ErrorCode.failedChildren

    if (token === noToken) return job.state === 'active' ? ErrorCode.none : ErrorCode.wrongState
    if (!store.isLocked(job, time)) return ErrorCode.lockNotFound
    return job.token === token ? ErrorCode.none : ErrorCode.lockMismatch
  }

  /** Moves an active job to the reported state. If `report.fetch` is set, also locks the worker's next job. */
  report(queue: Queue, report: Report, session: SessionId): Reported {
    const { store, attachments, flows } = this.owner
    const { to, child } = report
    const job = store.job(queue.name, report.id)

    if (to === 'waiting-children' && job !== undefined && !attachments.has(job, 'failed')) {
      const hasToWait = child === undefined ? attachments.has(job, 'unprocessed') : flows.isUnprocessed(job, child)
      if (!hasToWait) return { code: 1, next: undefined }
    }

    const objection = this.objection(job, report, store.time)
    if (objection !== ErrorCode.none) return { code: objection, next: undefined }

    this.leaveActive(queue, job!, report)
    if (report.fetch !== undefined) this.promoteDue(queue)
    const next = report.fetch && this.activate(queue, report.fetch, session)

    const isIdle = !queue.hasWaitingJobs && queue.record.active === 0
    const hasNews = next !== undefined && (next.limitedFor > 0 || queue.record.delayed > 0 || queue.record.isPaused)
    if ((to === 'completed' || to === 'failed') && isIdle && !hasNews) queue.emit('drained')

    return { code: to === 'waiting' ? queue.limiterTtl(store.limiterTime) : ErrorCode.none, next }
  }

  /**
   * Extends the lock of an active job.
   * @returns false if the lock has expired or belongs to another token.
   */
  extendLock(job: StoredJob | undefined, token: string, duration: number): boolean {
    const { store } = this.owner
    if (job === undefined || !store.isLocked(job) || job.token !== token) return false

    store.update(job, { lockEnd: store.time + duration })
    return true
  }

  /**
   * Moves a stalled job (active, with an expired lock) to the front of the waiting list.
   * @returns whether it was stalled.
   */
  recover(job: StoredJob | undefined, maxStalledCount: number): boolean {
    const { store, schedulers } = this.owner
    if (job?.state !== 'active' || store.isLocked(job)) return false

    const stalledCounter = increased(job.stalledCounter)
    const mustFail = stalledCounter > maxStalledCount && schedulers.get(job.queue, job.schedulerId) === undefined
    const deferredFailure = mustFail ? 'job stalled more than allowable limit' : job.deferredFailure
    store.move(job, { state: 'waiting', isFirst: true }, { stalledCounter, deferredFailure })

    const queue = store.open(job.queue)
    queue.emit('waiting', 'jobId', job.id, 'prev', 'active')
    queue.emit('stalled', 'jobId', job.id)
    return true
  }

  /** Moves a delayed, completed or failed job back to the waiting jobs. */
  requeue(job: StoredJob, lifo: boolean, changes?: Partial<StoredJob>): void {
    const { store, flows } = this.owner
    if (job.state === 'delayed') return store.enqueue(job, 'delayed', false, { delay: 0 })

    const output = job.state === 'failed' ? { failedReason: '' } : { returnValue: '' }
    store.enqueue(job, job.state, lifo && job.priority === 0, { ...output, ...changes, processedOn: 0, finishedOn: 0 })
    flows.onRetried(job)
  }

  /**
   * Calls {@link requeue} for up to `count` jobs of a state with a timestamp up to `through`.
   * @returns whether more remain.
   */
  requeueAll(queue: Queue, state: 'completed' | 'failed' | 'delayed', through: number, count: number): boolean {
    const { store } = this.owner
    for (let moved = 0; ; moved++) {
      const job = store.first(queue, state)
      if (job === undefined || job.score > through) return false
      if (moved === count || !store.consumeJobStep()) return true
      this.requeue(job, false)
    }
  }

  changePriority(job: StoredJob, priority: number, lifo: boolean): void {
    const { store } = this.owner
    if (job.state === 'waiting' || job.state === 'prioritized') store.move(job, waitingPlace(priority, lifo), { priority })
    else store.update(job, { priority })
  }

  /**
   * How many more jobs a worker may take, so that the idle ones get as many. It always gets one, as it would on Redis, because
   * BullMQ takes an empty answer to mean that the queue is drained.
   */
  private claimShare({ name, record }: Queue, running: number): number {
    const { store, clients } = this.owner
    const waiting = record.waiting + record.prioritized
    const share = Math.ceil((waiting + running) / (clients.countIdle(name) + 1)) - running
    if (share < 1 && waiting > 0) clients.awaitIdle(name, store.time)
    return share
  }

  /** Locks the next job for a worker, unless a limit forbids it. */
  private activate(queue: Queue, fetch: Fetch, session: SessionId): Fetched {
    const { token, workerName, lockDuration, worker } = fetch
    const { store, clients } = this.owner
    const { record } = queue

    const max = queue.setting('max') ?? fetch.max
    const ttl = queue.limiterTtl(store.limiterTime)
    const limitedFor = max > 0 && record.limiterCount >= max ? ttl : 0
    const isBlocked = limitedFor > 0 || record.isPaused || queue.isMaxed

    const next = isBlocked ? undefined : (store.first(queue, 'waiting') ?? store.first(queue, 'prioritized'))
    if (next === undefined) {
      if (worker !== 0 && !store.executor.isOverQuota) clients.setIdle({ queue: queue.name, session, request: worker }, true)
      return { job: undefined, limitedFor, readyAt: store.readyAt(queue) }
    }

    // A job that is fetched only to be failed (`deferredFailure`) is not processed, so it does not count for the rate limit.
    if (max > 0 && next.deferredFailure === '') {
      if (ttl === 0) record.limiterEnd = store.limiterTime + (queue.setting('duration') ?? fetch.duration)
      record.limiterCount = ttl === 0 ? 1 : record.limiterCount + 1
    }

    const job = store.move(
      next,
      { state: 'active' },
      {
        token,
        lockEnd: store.time + lockDuration,
        processedOn: store.now,
        processedBy: workerName === '' || store.executor.isOverQuota ? next.processedBy : workerName,
        attemptsStarted: increased(next.attemptsStarted),
      },
    )

    queue.emit('active', 'jobId', job.id, 'prev', 'waiting')
    return { job, limitedFor: 0, readyAt: 0 }
  }

  private promoteDue(queue: Queue): void {
    this.requeueAll(queue, 'delayed', this.owner.store.now, limits.page)
  }

  private leaveActive(queue: Queue, job: StoredJob, report: Report): void {
    const { store } = this.owner
    // The reason of a failure is copied into an event and into the parent, so a short report must not reuse a stored one.
    const { to, failedReason = to === 'failed' ? '' : job.failedReason, stacktrace = job.stacktrace } = report
    const changes = {
      failedReason,
      stacktrace,
      attemptsMade: report.skipAttempt ? job.attemptsMade : increased(job.attemptsMade),
    }

    switch (to) {
      case 'completed':
      case 'failed':
        return this.finish(queue, job, report, changes)
      case 'delayed':
        return store.postpone(job, store.now, report.delay, changes)
      case 'retry':
        // Promote due delayed jobs first, so that they are ahead of the retried job.
        this.promoteDue(queue)
        return store.enqueue(job, 'active', report.lifo && job.priority === 0, changes)
      case 'waiting':
        return store.enqueue(job, 'active', true)
      case 'unstarted': {
        const attemptsStarted = Math.max(0, job.attemptsStarted - 1)
        return store.enqueue(job, 'active', true, attemptsStarted > 0 ? { attemptsStarted } : neverStarted)
      }
      case 'waiting-children':
        store.move(job, { state: to, score: store.now })
        return queue.emit(to, 'jobId', job.id, 'prev', 'active')
    }
  }

  private finish(queue: Queue, active: StoredJob, report: Report, changes: Partial<StoredJob>): void {
    const { store, deduplications, additions, flows, removals, metrics } = this.owner
    const { now, executor } = store
    const { returnValue, retention, maxDataPoints } = report
    const state = report.to === 'completed' ? 'completed' : 'failed'

    const job = store.move(
      active,
      { state, score: now },
      Object.assign(changes, { returnValue, finishedOn: now, deferredFailure: '' }),
    )

    flows.onFinished(job, report.isResultLost)
    const next = deduplications.onFinished(job)
    if (next !== undefined) additions.add({ ...next, definition: { ...next.definition, timestamp: now } })
    if (retention !== undefined) removals.retain(queue, job, retention)

    if (state === 'completed') queue.emit(state, 'jobId', job.id, 'returnvalue', jsonOf(returnValue), 'prev', 'active')
    else queue.emit(state, 'jobId', job.id, 'failedReason', job.failedReason, 'prev', 'active')
    if (state === 'failed' && job.attemptsMade >= report.attempts)
      queue.emit('retries-exhausted', 'jobId', job.id, 'attemptsMade', String(job.attemptsMade))

    if (maxDataPoints > 0) metrics.count(queue.name, state, now, maxDataPoints, executor)
  }
}

/**
 * Increments a counter up to `limits.number`. A restored job may already be at that limit, and snapshots reject higher values.
 */
function increased(count: number): number {
  return Math.min(count + 1, limits.number)
}
