import { Subscribers, versionedMapOf } from '@copycat/kit'
import { QuotaError } from '@copycat/protocol'
import { type Executor, SnapshotList, type Snapshottable, type VersionedMap } from '@copycat/state-machine'
import { ready, readyTopic } from '../../formats/queries.ts'
import { blankJob, type JobState, type MetaField, metaField, never, type StoredJob } from '../../formats/records.ts'
import { EventStreams } from './event-streams.ts'
import { wideTextsOf } from './job-memory.ts'
import { JobTable, placeOf, positionOf } from './job-table.ts'
import { hashQueue, Queue, type QueueRecord, queueRecordField } from './queue.ts'

/** Jobs added at the front of a list get an `order` below this number, and jobs added at the back get one above it. */
const middleOrder = 2 ** 52

/** Moving or removing a job puts its id, or its parent's, into an event. This many characters of them cost one more step. */
const idLengthPerStep = 32

/** A job's target state, and its position in the sorted list of that state. */
export interface Place {
  readonly state: JobState
  readonly score?: number
  /** Whether the job is put before, instead of after, the jobs with the same score. */
  readonly isFirst?: boolean
}

/**
 * All queues with their jobs, and a sorted list for each state. It keeps lists and counts consistent, but has no BullMQ rules.
 */
export class Store {
  readonly subscribers: Subscribers = new Subscribers()
  readonly streams: EventStreams = new EventStreams(this)
  readonly queues: VersionedMap<QueueRecord> = versionedMapOf(queueRecordField, { hash: hashQueue, memoryBytes: () => 200 })
  readonly meta: VersionedMap<readonly MetaField[]> = versionedMapOf(metaField)
  readonly jobs: JobTable = new JobTable()
  executor!: Executor
  /** For the running command: the caller's clock (`now`) and the cluster's logged time (`time`), in milliseconds. */
  now = 0
  time = 0
  /** The {@link limiterTime} at which the last window of any rate limit ends. */
  limitersEnd = 0
  /** Milliseconds for which the cluster was off while a window may have been open. */
  limiterDowntime = 0
  private sequence = 0
  /** The queues that the running command has opened. */
  private readonly opened = new Map<string, Queue>()

  get parts(): Snapshottable[] {
    const numbers = new SnapshotList(
      () => [this.sequence, this.limitersEnd, ...(this.limiterDowntime === 0 ? [] : [this.limiterDowntime])],
      ([sequence = 0, limitersEnd = 0, limiterDowntime = 0]) => {
        this.limiterDowntime = limiterDowntime
        this.sequence = sequence
        this.limitersEnd = limitersEnd
      },
    )
    return [numbers, this.subscribers, ...this.streams.parts, this.queues, this.meta, this.jobs]
  }

  /** The time by which the windows of rate limits run: logged time plus downtime. */
  get limiterTime(): number {
    return this.time + this.limiterDowntime
  }

  /** The highest number that {@link next} has returned. */
  get latest(): number {
    return this.sequence
  }

  /** Returns the next sequence number, which is higher than all earlier ones. */
  next(): number {
    this.sequence += 1
    return this.sequence
  }

  /** Whether the command's work budget allows changing one more job. That changes several tables, so it costs two steps. */
  consumeJobStep(): boolean {
    return this.executor.consumeStep() && this.executor.consumeStep()
  }

  /** Charges the command's work budget for work that is under way. Loops notice it at their next {@link consumeJobStep}. */
  charge(steps: number): void {
    for (let left = steps; left >= 1; left--) this.executor.consumeStep()
  }

  /** Returns a copy of a queue for reading. Changes to the copy are not stored. */
  read(name: string): Queue {
    return new Queue(name, this.queues.get(name), this.meta.get(name))
  }

  /** Returns the running command's working copy of a queue. {@link commit} stores its changes. */
  open(name: string): Queue {
    let queue = this.opened.get(name)
    if (queue === undefined) {
      queue = this.read(name)
      this.opened.set(name, queue)
    }

    return queue
  }

  /**
   * Creates the queue if needed, for a command that is allowed over quota.
   * @throws {QuotaError} for a new queue over quota.
   */
  createUnlessOverQuota(queue: Queue): void {
    if (!queue.exists && this.executor.isOverQuota) throw new QuotaError(`there is no room for the new queue ${queue.name}`)
    queue.exists = true
  }

  /** Ends a command: stores its queues and their events, and wakes workers. */
  commit(): void {
    const { isOverQuota } = this.executor

    // Events come first, because making room for them may change the record of any queue.
    for (const queue of this.opened.values()) this.streams.append(queue, isOverQuota)
    if (isOverQuota) this.streams.shed()

    for (const queue of this.opened.values()) {
      const { name, record } = queue
      const readyAt = this.readyAt(queue)
      if (readyAt !== record.readyAt) this.subscribers.publish(ready.of(readyAt), readyTopic(name))
      record.readyAt = readyAt
      this.limitersEnd = Math.max(this.limitersEnd, record.limiterEnd)

      if (queue.exists) this.queues.set(name, record)
      else this.queues.delete(name)
    }

    this.opened.clear()
  }

  /** The time from which a worker would get a job (0: now) or promote a delayed one. Workers also promote in a paused queue. */
  readyAt(queue: Queue): number {
    const { name, record } = queue
    if (queue.hasWaitingJobs && !record.isPaused && !queue.isMaxed) return 0
    return record.delayed === 0 ? never : this.jobs.list(name, 'delayed')!.firstKey
  }

  job(queue: string, id: string): StoredJob | undefined {
    return this.jobs.get(queue, id)
  }

  /** @param key what `keyOf` makes of the job's queue and id. */
  jobAt(key: string): StoredJob | undefined {
    const separator = key.indexOf('\0')
    return separator < 0 ? undefined : this.job(key.slice(0, separator), key.slice(separator + 1))
  }

  first({ name, record }: Queue, state: JobState): StoredJob | undefined {
    return record[state] === 0 ? undefined : this.jobs.list(name, state)!.firstValue
  }

  /** Iterates over the jobs in a state, in order, after the position `after`. Jobs may be removed during the iteration. */
  *inState(queue: string, state: JobState, after: string = ''): Generator<StoredJob, void, undefined> {
    for (const { value } of this.jobs.list(queue, state)?.entries(...placeOf(`${after}\0`)) ?? []) yield value
  }

  /** The position of the last job of a state, if it has any. */
  lastPosition({ name }: Queue, state: JobState): string {
    const last = this.jobs.list(name, state)?.lower(Infinity)
    return last === undefined ? '' : positionOf(last.value)
  }

  isLocked(job: StoredJob, time: number = this.time): boolean {
    return job.state === 'active' && job.lockEnd > time
  }

  /** Stores a new job, and adds it to the list of a state. The store takes over `job`, which must be a copy of `blankJob`. */
  add(job: Draft, place: Place): StoredJob {
    job.wideTexts = wideTextsOf(job, blankJob)
    this.jobs.set(this.place(job, place))
    return job
  }

  /** Moves a job to another state or position, which releases its lock. `job` must be the current record, not a stale copy. */
  move(job: StoredJob, place: Place, changes?: Partial<StoredJob>): StoredJob {
    this.leave(job)
    const moved = copyOf(job)
    moved.token = ''
    moved.lockEnd = 0
    return this.replace(job, this.place(moved, place), changes)
  }

  /** Changes fields of a job without moving it to another state or position. */
  update(job: StoredJob, changes: Partial<StoredJob>): StoredJob {
    return this.replace(job, copyOf(job), changes)
  }

  delete(job: StoredJob): void {
    this.leave(job)
    this.jobs.delete(job)
  }

  /**
   * Moves a job to `waiting`, or to `prioritized` if it has a priority.
   * @param previous its former state, for the event.
   */
  enqueue(job: StoredJob, previous: JobState, isFirst: boolean, changes?: Partial<StoredJob>): void {
    this.move(job, waitingPlace(job.priority, isFirst), changes)
    this.open(job.queue).emit('waiting', 'jobId', job.id, 'prev', previous)
  }

  /** Moves a job to `delayed`, until `delay` milliseconds after the timestamp `from`. */
  postpone(job: StoredJob, from: number, delay: number, changes?: Partial<StoredJob>): void {
    this.move(job, { state: 'delayed', score: from + delay }, { ...changes, delay })
    this.open(job.queue).emit('delayed', 'jobId', job.id, 'delay', String(from + delay))
  }

  private replace(job: StoredJob, copy: Draft, changes: Partial<StoredJob> | undefined): StoredJob {
    Object.assign(copy, changes)
    copy.wideTexts = wideTextsOf(copy, job)
    this.jobs.set(copy, job)
    return copy
  }

  private place(job: Draft, { state, score = 0, isFirst = false }: Place): Draft {
    job.state = state
    job.score = Math.min(score, never)
    job.order = isFirst ? middleOrder - this.next() : middleOrder + this.next()
    this.open(job.queue).record[state] += 1
    return job
  }

  private leave(job: StoredJob): void {
    this.charge((job.id.length + job.parentId.length) / idLengthPerStep)
    this.open(job.queue).record[job.state] -= 1
  }
}

/** A job's record before it is stored. Once it is stored it never changes, because a snapshot may be reading it. */
type Draft = { -readonly [Field in keyof StoredJob]: StoredJob[Field] }

/** It is written out, because V8 takes several times as long for a spread of this many fields. */
export function copyOf(job: StoredJob): Draft {
  return {
    queue: job.queue,
    id: job.id,
    name: job.name,
    data: job.data,
    opts: job.opts,
    timestamp: job.timestamp,
    delay: job.delay,
    priority: job.priority,
    schedulerId: job.schedulerId,
    deduplicationId: job.deduplicationId,
    parentQueue: job.parentQueue,
    parentId: job.parentId,
    onFailure: job.onFailure,
    serial: job.serial,
    state: job.state,
    score: job.score,
    order: job.order,
    attemptsMade: job.attemptsMade,
    attemptsStarted: job.attemptsStarted,
    stalledCounter: job.stalledCounter,
    processedOn: job.processedOn,
    finishedOn: job.finishedOn,
    processedBy: job.processedBy,
    token: job.token,
    lockEnd: job.lockEnd,
    progress: job.progress,
    returnValue: job.returnValue,
    failedReason: job.failedReason,
    stacktrace: job.stacktrace,
    deferredFailure: job.deferredFailure,
    logStart: job.logStart,
    logEnd: job.logEnd,
    wideTexts: job.wideTexts,
  }
}

/** The state and position of a job that waits for a worker. Jobs without a priority come before all that have one. */
export function waitingPlace(priority: number, isFirst: boolean): Place {
  return { state: priority === 0 ? 'waiting' : 'prioritized', score: priority, isFirst }
}
