import type { DatedPosition } from '@copycat/state-machine'
import { byBothClocks } from '../../formats/clock-skew.ts'
import { smallResultBytes } from '../../formats/family-records.ts'
import { limits } from '../../formats/fields.ts'
import {
  hasEnded,
  isPostponed,
  type JobInput,
  type JobRecord,
  type JobSpec,
  sizeOfStep,
  wakeUpStep,
} from '../../formats/job-records.ts'
import type { JobSelector } from '../../formats/operations.ts'
import type { RestoredJob } from '../../formats/restore-operations.ts'
import { droppedDataMark } from '../../formats/step-records.ts'
import { withNameOnly } from '../../formats/stored-error.ts'
import { stopped } from '../../formats/worker-operations.ts'
import type { ChildEnd } from '../../formats/workflow-records.ts'
import type { AddedJob } from '../../job-types.ts'
import { isWrittenOff } from './open-waits.ts'
import { ChildRetries } from './child-retries.ts'
import { dependentsOf } from './deadlocks.ts'
import { move } from './move.ts'
import { forgetLinks, removeJob } from './removal.ts'
import { phaseOf } from './phases.ts'
import type { QueueState } from '../queue-state.ts'
import type { HasTime } from '../tables.ts'
import { withoutHistory } from '../jobs/histories.ts'
import { isHeldCleanup, settleCleanups, startNextCleanup } from './cleanups.ts'
import { rewoundTo, withoutFailedSteps } from './rewinds.ts'
import { closeMailbox, isBeingReplaced } from './unread-messages.ts'
import { awaitsMissedTimers, findWaitEnd, leaveWait, withUnfinishedWait } from './wait-ends.ts'

/** Milliseconds after which a job asks again, if its wait can't time out until the cluster has caught up on its timers. */
// Decides replicated state.
const catchUpDelay = 1_000

/** The error stored in place of the result, when a job completes while its queue is over quota. */
// Decides replicated state.
const resultDropped = 'QuotaError'

/** How jobs are added, wait and end. `Attempts` has the rules for active jobs. */
export class JobTransitions {
  readonly childRetries: ChildRetries
  private readonly state: QueueState

  constructor(state: QueueState) {
    this.state = state
    this.childRetries = new ChildRetries(state)
  }

  add(input: JobInput, logEntry: DatedPosition): AddedJob {
    const { jobs, keys, families, mailboxes } = this.state
    const { key } = input.spec
    if (this.state.has('downtimeCounts')) keys.expireKey(key, logEntry.time)

    const owner = keys.ownerOf(key)
    if (owner !== 0 && !input.replaces) return { id: owner, isNew: false }

    const old = owner === 0 ? undefined : jobs.get(owner)
    // A child is cancelled instead, because its parent must not take the result of other work for the child's. So is a job with
    // messages, which were meant for its data.
    if (old?.token === 0 && families.parentageOf(owner) === undefined && mailboxes.unreadOf(owner) === 0) {
      jobs.steps.remove(old)
      this.begin(owner, input, logEntry)
      return { id: owner, isNew: false }
    }

    // Replacing does not interrupt the old job's active attempt, which may still succeed. The new job runs after it.
    if (old?.state === 'active') keys.free(key, owner)
    else if (old !== undefined && !hasEnded(old)) this.end(old, 'cancelled', logEntry)

    const id = this.nextId(logEntry)
    this.begin(id, input, logEntry)
    return { id, isNew: true }
  }

  /** Adds a job that is delayed until something else makes it wait. @returns its id. */
  addHeld(spec: JobSpec, logEntry: DatedPosition): number {
    return move(this.state, this.newJob(this.nextId(logEntry), spec, 0, logEntry), 'delayed', logEntry).id
  }

  /**
   * Adds a job from a backup. An attempt that was active doesn't count, and its job waits at the front of its group.
   * @param reservedId the id under which the job's links are already restored, if it has any.
   */
  restore({ stored, keyTtl }: RestoredJob, logEntry: DatedPosition, reservedId?: number): void {
    const { jobs, keys, waits, settings, nextNumber } = this.state
    const { spec, state, attempts, token, place, due } = stored.job
    if (!hasEnded(stored.job) && keys.ownerOf(spec.key) !== 0) {
      if (reservedId === undefined) return

      this.tellParent({ ...stored.job, id: reservedId, error: '' }, 'duplicate', logEntry)
      jobs.steps.removeFrom(reservedId, 0)
      return forgetLinks(this.state, { ...stored.job, id: reservedId })
    }

    const id = reservedId ?? this.nextId(logEntry)
    // From revision 4, the steps come before their job.
    const earlierBytes = jobs.steps.from({ id }, 0).reduce((sum, step) => sum + sizeOfStep(step), 0)
    const job: JobRecord = {
      ...stored.job,
      id,
      worker: 0,
      stepBytes: jobs.steps.append({ id, stepBytes: earlierBytes }, stored.steps),
    }
    for (const failure of stored.failures) jobs.failures.add(id, failure)

    if (hasEnded(job)) {
      // With a token of 0, a replacement would take the job for one that is yet to start.
      const ended = move(this.state, { ...job, token: Math.max(1, token) }, state, { time: logEntry.time, timeOfDay: job.since })
      if (state !== 'failed' && job.stepBytes !== 0 && this.state.has('histories')) this.state.histories.keep(ended)
      if (keyTtl > 0) keys.reserve(spec.key, id, logEntry.time + keyTtl)
      settleCleanups(this.state, this, job, logEntry)
      this.endLinks(job, state as ChildEnd, logEntry)
      return
    }

    if (isHeldCleanup(this.state, job)) {
      move(this.state, { ...job, position: 0 }, 'delayed', logEntry)
      return startNextCleanup(this.state, this.state.cleanups.addedAs(id)!.origin, logEntry)
    }

    const wasActive = state === 'active'
    const keepsGroup = spec.group !== '' && (job.keepsGroup || (wasActive && settings.orderedGroups))
    const changes = { keepsGroup, place: place === 0 ? 0 : nextNumber(), attempts: Math.max(0, attempts - Number(wasActive)) }
    if (state === 'delayed' && waits.get(id)?.token === token) return this.park({ ...job, ...changes }, logEntry)

    this.enqueue({ ...job, ...changes }, isPostponed(job) ? Math.min(due, limits.date) : 0, logEntry)
  }

  /** @returns the first of so many ids, which no other job gets. */
  reserveIds(count: number, logEntry: DatedPosition): number {
    const first = this.nextId(logEntry)
    this.state.counters.lastId += count - 1
    return first
  }

  restoreKey(key: string, keyTtl: number, logEntry: DatedPosition): void {
    this.state.keys.reserve(key, this.nextId(logEntry), logEntry.time + keyTtl)
  }

  /** Ends a delay, a backoff or a sleep, as if its time had come. */
  promote(selector: JobSelector, logEntry: DatedPosition): boolean {
    const job = this.state.select(selector)
    if (job === undefined || !isPostponed(job) || phaseOf(this.state, job) === 'parked') return false
    if (isHeldCleanup(this.state, job)) return false

    this.moveToWaiting(job.state === 'delayed' ? this.awakened(job, logEntry) : job, logEntry)
    return true
  }

  cancel(selector: JobSelector, logEntry: DatedPosition): boolean {
    const { keys } = this.state
    const job = this.state.select(selector)
    // The job is gone, but its key may still be reserved by `keyTtl`. Cancelling by key frees it.
    if (job === undefined && selector.id === 0 && selector.position === 0) keys.free(selector.key)
    if (job === undefined) return false

    if (keys.ownerOf(job.spec.key) === job.id) {
      const isActive = job.state === 'active'
      keys.free(job.spec.key, isActive ? job.id : undefined)
      // By the time it ends, other jobs may have taken the key and freed it again.
      if (isActive && this.state.has('histories')) keys.failed.set(job.spec.key, job.id)
    }
    if (hasEnded(job)) return false

    if (job.state === 'active') this.stop(job, 'cancel', logEntry)
    else this.end(job, 'cancelled', logEntry)
    return true
  }

  requeue(selector: JobSelector, logEntry: DatedPosition): boolean {
    const job = this.state.select(selector)
    if (job?.state !== 'active' || job.stop === 'cancel') return false

    this.stop(job, 'requeue', logEntry)
    return true
  }

  /** Like {@link cancel}, but spares a clean-up, which an earlier part of the same bulk change may have caused. */
  cancelInBulk(selector: JobSelector, logEntry: DatedPosition): boolean {
    return this.state.cleanups.addedAs(selector.id) === undefined && this.cancel(selector, logEntry)
  }

  /**
   * Moves a failed job back to `waiting`. It keeps its id and its steps, and its attempt count is reset.
   * @param from the first step to forget. Without one, a job whose clean-up has undone its steps can't be retried.
   * @throws {ApplicationError} if the job can't go on from there.
   */
  retry(selector: JobSelector, logEntry: DatedPosition, from?: string): boolean {
    const { keys, cleanups } = this.state
    const job = this.state.select(selector)
    if (job?.state !== 'failed' || ![0, job.id].includes(keys.ownerOf(job.spec.key))) return false
    if (from === undefined && cleanups.undoneOf(job.id) !== undefined) return false

    const { stepBytes } = withoutFailedSteps(this.state, from === undefined ? job : rewoundTo(this.state, job, from))
    this.moveToWaiting({ ...job, place: 0, attempts: 0, interruptions: 0, worker: 0, stepBytes, error: '', output: '' }, logEntry)
    this.childRetries.onRetried(job)
    return true
  }

  /** Like {@link retry}, but skips a child that its workflow has gone on without. */
  retryInBulk(selector: JobSelector, logEntry: DatedPosition): boolean {
    const job = this.state.select(selector)
    return job !== undefined && !isWrittenOff(this.state, job.id) && this.retry(selector, logEntry)
  }

  /** Removes a job that has ended. Its deduplication key stays reserved until its `keyTtl` is over. */
  remove(selector: JobSelector): boolean {
    const job = this.state.select(selector)
    if (job === undefined || !hasEnded(job)) return false

    removeJob(this.state, job)
    return true
  }

  /** Tells the worker to stop an attempt. The job stays active until the handler has ended, or for `lockDuration`. */
  stop(job: JobRecord, stop: JobRecord['stop'], { time }: DatedPosition): void {
    const { jobs, workers, executor } = this.state
    if (job.stop !== '') return jobs.set({ ...job, stop })

    const { session, number, lockDuration } = workers.get(job.worker)!
    jobs.set({ ...job, stop, due: time + lockDuration })
    executor.context.sessions.get(session)?.publish(stopped.of({ request: number, token: job.token, stop }))
  }

  /**
   * Restarts the backoffs and snoozes that began while the clock was ahead. Otherwise a backoff of a second would last until the
   * clock reaches that time again. Jobs that have never started keep their dates, which the application may have meant.
   */
  adjustDelays({ timeOfDay }: DatedPosition, hasTime: HasTime): void {
    const { jobs, counters } = this.state
    if (counters.unadjustedBefore === 0) return

    for (;;) {
      const job = jobs.lastPostponed(counters.unadjustedBefore)
      if (job === undefined || job.since <= timeOfDay) break
      if (!hasTime()) return

      if (job.token !== 0 && phaseOf(this.state, job) !== 'parked')
        jobs.set({ ...job, since: timeOfDay, due: timeOfDay + job.due - job.since })
      counters.unadjustedBefore = job.position
    }

    counters.unadjustedBefore = 0
  }

  /** Moves the delayed and retrying jobs that are due to `waiting`. */
  promoteDue(logEntry: DatedPosition, hasTime: HasTime): void {
    const { jobs, waits } = this.state
    while (jobs.delays.firstKey <= logEntry.timeOfDay && hasTime()) {
      const id = jobs.delays.firstValue!
      if (waits.isParked(id)) this.resume(id, logEntry)
      else this.moveToWaiting(jobs.get(id)!, logEntry, jobs.delays.firstKey)
    }
  }

  /** Makes a job `delayed` until its wait ends. */
  park(job: JobRecord, logEntry: DatedPosition): void {
    const { families, waits } = this.state
    const wait = waits.get(job.id)!

    // Such children are refused, unless `orderedGroups` was off when they were added. The order then yields to progress.
    // A message may have to come from a child that has inherited the group.
    const mayNeedChildren =
      wait.kind === 'children' || (this.state.has('inheritingChildren') && families.hasChildIn(job.spec.group, job.id))
    const blocksChildren = mayNeedChildren && job.keepsGroup && dependentsOf(this.state, job).isCyclic

    waits.set(job, { ...wait, isParked: true })
    const isHeld = awaitsMissedTimers(this.state, job.id, wait)
    const due = isHeld ? Math.max(wait.deadline, logEntry.timeOfDay + catchUpDelay) : wait.deadline
    move(this.state, blocksChildren ? { ...job, keepsGroup: false } : job, 'delayed', logEntry, due)
    if (!isHeld) this.resume(job.id, logEntry)
  }

  /** Ends the wait of a job, if it has one and that is over. A job that isn't parked learns of it when it asks again. */
  resume(id: number, logEntry: DatedPosition): void {
    const { jobs, waits } = this.state
    const wait = waits.get(id)
    const job = jobs.get(id)
    const end = wait && findWaitEnd(this.state, id, wait, logEntry.timeOfDay)
    if (wait === undefined || job === undefined || end === undefined) return

    const resumed = leaveWait(this.state, job, wait, end)
    if (wait.isParked) this.moveToWaiting(resumed, logEntry, end.message === undefined ? wait.deadline : 0)
    else jobs.set(resumed)
  }

  /** Continues to cancel the descendants of cancelled jobs, to forget children that nobody will read, and to mend others. */
  sweepChildren(logEntry: DatedPosition, hasTime: HasTime): void {
    const { families } = this.state
    if (!families.isSweeping) return

    const onMended = (id: number): void => {
      if (this.childRetries.awaitsMending(id)) this.retry({ id, key: '', position: 0 }, logEntry)
    }
    const cancel = (id: number): void => this.cancelChild(id, logEntry)
    families.sweep({ cancel, catchUp: (id) => this.childRetries.catchUp(id), onMended }, hasTime)
  }

  /** Moves a job to `waiting`, or to `delayed` or `retrying` if the time of day `dueAt` is in the future. 0 means at once. */
  enqueue(job: JobRecord, dueAt: number, logEntry: DatedPosition): void {
    if (dueAt <= logEntry.timeOfDay) return this.moveToWaiting(job, logEntry, dueAt)

    // Only a job whose attempt failed or was interrupted still has its place in the line.
    move(this.state, job, job.place === 0 ? 'delayed' : 'retrying', logEntry, dueAt)
  }

  /** Moves a job to a final state. */
  end(ending: JobRecord, state: 'completed' | 'failed' | 'cancelled', logEntry: DatedPosition): void {
    const { jobs, keys, waiters, executor } = this.state
    const job = state === 'cancelled' ? withUnfinishedWait(this.state, ending, logEntry.timeOfDay) : ending
    const { id, spec, error, output } = job
    const hasHistory = state !== 'failed' && job.stepBytes !== 0 && this.state.has('histories')
    // `cancel` has freed the key already. A job that was active or had failed is the last owner only if the table still says so.
    const owner = keys.ownerOf(spec.key)
    const isJustFreed = owner === 0 && spec.key !== '' && job.state !== 'failed' && job.state !== 'active'
    const isLastOwner = owner === id || (isJustFreed && hasHistory)
    if (isLastOwner && (hasHistory || state === 'failed') && this.state.has('workflows')) keys.failed.set(spec.key, id)

    let kept = job
    if (state !== 'failed' && !hasHistory) {
      jobs.steps.remove(job)
      kept = withoutHistory(job, this.state.has('histories') ? droppedDataMark : '')
    }
    // Over quota the result is not stored, but `result` calls that are already waiting still receive it.
    if (state === 'completed' && output !== '' && executor.isOverQuota) kept = { ...kept, error: resultDropped, output: '' }

    const isReplaced = state === 'cancelled' && isBeingReplaced(this.state, job)

    // Clean-ups block the key. That must happen before an active job hands it over, but after a waiting job has left the line.
    const hasCleanups = !this.state.cleanups.isEmpty
    if (hasCleanups && job.state === 'active') settleCleanups(this.state, this, { ...kept, state }, logEntry)
    const stored = move(this.state, kept, state, logEntry)
    if (hasCleanups && job.state !== 'active') settleCleanups(this.state, this, stored, logEntry)

    if (hasHistory) this.state.histories.keep(stored)
    this.state.tallies.onEnded(id)
    waiters.onJobEnded(id, { state, error, output })

    // Copies of larger results would use up the reserve that the parent needs to finish, and only its end frees them.
    const hasRoom = stored.output !== output && output.length <= smallResultBytes && this.state.has('smallResultsStay')
    this.endLinks(hasRoom ? { ...stored, error, output } : stored, state, logEntry, isReplaced)
  }

  /** Over quota, keeps only the error's name. Reports bypass the quota, so many long errors could multiply the queue's size. */
  storedError(error: string): string {
    return error !== '' && this.state.executor.isOverQuota ? withNameOnly(error) : error
  }

  tellParent({ id, error, output }: Pick<JobRecord, 'id' | 'error' | 'output'>, end: ChildEnd, logEntry: DatedPosition): void {
    const { families, waits } = this.state
    const parent = families.onEnded(id, end, error, output)
    if (waits.get(parent)?.kind === 'children') this.resume(parent, logEntry)
  }

  /** A failed job keeps its messages, its wait and its children for a retry. */
  private endLinks(job: JobRecord, end: ChildEnd, logEntry: DatedPosition, isReplaced: boolean = false): void {
    const { families, waits } = this.state
    this.tellParent(job, end, logEntry)
    this.state.jobs.steps.dropIndexOf(job.id)
    if (end === 'failed') return

    waits.delete(job)
    closeMailbox(this.state, job, isReplaced)
    families.release(job.id, end === 'cancelled')
    if (end === 'cancelled') families.onCancelled(job.id)
  }

  private cancelChild(id: number, logEntry: DatedPosition): void {
    const job = this.state.jobs.get(id)
    const isRetriable = job?.state === 'failed' && this.state.has('failedChildrenCancel')
    if (job === undefined || (hasEnded(job) && !isRetriable)) return

    // Of a failed job, this only frees the key.
    this.cancel({ id, key: '', position: 0 }, logEntry)
    if (!isRetriable) return

    this.end(job, 'cancelled', logEntry)
  }

  /** Ids never fall below the log index. A restore from backup raises that index, so ids keep growing after it. */
  private nextId({ index }: DatedPosition): number {
    const { counters } = this.state
    counters.lastId = Math.max(counters.lastId + 1, index)
    return counters.lastId
  }

  /** A sleep has stored its end as a step, which would send the job back to sleep. A snooze looks the same here. */
  private awakened(job: JobRecord, { timeOfDay }: DatedPosition): JobRecord {
    const { steps } = this.state.jobs
    const last = steps.lastOf(job)
    if (last === undefined || last.name === wakeUpStep.name || !steps.fits(job, [wakeUpStep])) return job

    const note = { kind: 'sleep', startedAt: timeOfDay, endedAt: timeOfDay, attempts: 1, isParallel: false } as const
    return { ...job, stepBytes: steps.append(job, [this.state.has('histories') ? { ...wakeUpStep, note } : wakeUpStep]) }
  }

  private begin(id: number, { spec, delay, runAt, steps }: JobInput, logEntry: DatedPosition): void {
    const stepBytes = steps.length === 0 ? 0 : this.state.jobs.steps.append({ id, stepBytes: 0 }, steps)
    const dueAt = Math.max(this.endOfDelay(delay, runAt, logEntry), Math.min(runAt, limits.date))
    this.enqueue(this.newJob(id, spec, stepBytes, logEntry), dueAt, logEntry)
  }

  private newJob(id: number, spec: JobSpec, stepBytes: number, logEntry: DatedPosition): JobRecord {
    // The fields have the order of `jobField`, so that all jobs have one shape in V8.
    return {
      id,
      spec,
      addedAt: logEntry.timeOfDay,
      state: 'waiting',
      position: 0,
      since: logEntry.timeOfDay,
      place: 0,
      attempts: 0,
      interruptions: 0,
      token: 0,
      worker: 0,
      stop: '',
      keepsGroup: false,
      due: 0,
      stepBytes,
      error: '',
      output: '',
    }
  }

  private endOfDelay(delay: number, runAt: number, { timeOfDay }: DatedPosition): number {
    if (delay === 0) return 0
    return this.state.has('bothClocks') ? byBothClocks(timeOfDay + delay, runAt) : timeOfDay + delay
  }

  /** @param dueAt the time of day for which the job has waited. Its worker's clock may not have reached that yet. */
  private moveToWaiting(job: JobRecord, logEntry: DatedPosition, dueAt: number = 0): void {
    move(this.state, job, 'waiting', logEntry, this.state.has('bothClocks') ? dueAt : 0)
  }
}
