import { Subscribers } from '@copycat/core'
import { decodeField, numberAt, numberKey, versionedMapOf } from '@copycat/core/kit'
import { QuotaError } from '@copycat/protocol'
import {
  type Executor,
  hashNumber,
  hashText,
  mixHash,
  SnapshotList,
  type Snapshottable,
  type VersionedMap,
} from '@copycat/state-machine'
import { ready, readyTopic } from '../formats/queries.ts'
import {
  blankJob,
  type JobState,
  jobStates,
  type MetaField,
  metaField,
  never,
  type StoredJob,
  storedJobField,
} from '../formats/records.ts'
import { EventStreams } from './event-streams.ts'
import { memoryOfJob, wideTextsOf } from './job-memory.ts'
import { Queue, type QueueRecord, queueRecordField } from './queue.ts'
import { keyOf, textTable } from './tables.ts'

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
  readonly queues: VersionedMap<QueueRecord> = versionedMapOf(queueRecordField, { memoryBytes: () => 200 })
  readonly meta: VersionedMap<readonly MetaField[]> = versionedMapOf(metaField)
  /** Ids of jobs, by queue, state, score and order. */
  readonly lists: VersionedMap<string> = textTable()
  executor!: Executor
  /** For the running command: the caller's clock (`now`) and the cluster's logged time (`time`), in milliseconds. */
  now = 0
  time = 0
  /** The logged time at which the last window of any rate limit ends. */
  limitersEnd = 0
  private readonly jobs = versionedMapOf(storedJobField, {
    decode: (bytes) => ({ ...blankJob, ...decodeField(storedJobField, bytes) }),
    hash: hashJob,
    memoryBytes: memoryOfJob,
  })
  private sequence = 0
  /** The queues that the running command has opened. */
  private readonly opened = new Map<string, Queue>()

  get parts(): Snapshottable[] {
    const numbers = new SnapshotList(
      () => [this.sequence, this.limitersEnd],
      ([sequence = 0, limitersEnd = 0]) => void Object.assign(this, { sequence, limitersEnd }),
    )
    return [numbers, this.subscribers, ...this.streams.parts, this.queues, this.meta, this.jobs, this.lists]
  }

  /** The highest number that {@link next} has returned. */
  get latest(): number {
    return this.sequence
  }

  /** Returns the next sequence number, which is higher than all earlier ones. */
  next(): number {
    return ++this.sequence
  }

  /** Whether the command's work budget allows changing one more job. That changes several tables, so it costs two steps. */
  hasTime(): boolean {
    return this.executor.consumeStep() && this.executor.consumeStep()
  }

  /** Charges the command's work budget for work that is already under way. Loops notice it at their next {@link hasTime}. */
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
    if (queue === undefined) this.opened.set(name, (queue = this.read(name)))
    return queue
  }

  /** Creates the queue if needed, for a command that is allowed over quota. @throws {QuotaError} for a new queue over quota. */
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
    if (record.delayed === 0) return never
    const prefix = listPrefix(name, 'delayed')
    return numberAt(this.lists.first(prefix)![0], prefix.length)
  }

  job(queue: string, id: string): StoredJob | undefined {
    return this.jobs.get(keyOf(queue, id))
  }

  jobAt(key: string): StoredJob | undefined {
    return this.jobs.get(key)
  }

  first({ name, record }: Queue, state: JobState): StoredJob | undefined {
    return record[state] === 0 ? undefined : this.job(name, this.lists.first(listPrefix(name, state))![1])
  }

  /** Iterates over the jobs in a state, in order, after the position `after`. The list may change during the iteration. */
  *inState(queue: string, state: JobState, after: string = ''): Generator<StoredJob, void, undefined> {
    for (const [, id] of this.lists.entriesWithPrefix(listPrefix(queue, state), `${after}\0`)) yield this.job(queue, id)!
  }

  /** The position of the last job of a state, if it has any. */
  lastPosition({ name, record }: Queue, state: JobState): string {
    if (record[state] === 0) return ''
    const prefix = listPrefix(name, state)
    return this.lists.entriesBefore(`${prefix}\x7f`).next().value![0].slice(prefix.length)
  }

  isLocked(job: StoredJob, time: number = this.time): boolean {
    return job.state === 'active' && job.lockEnd > time
  }

  /** Stores a new job, and adds it to the list of a state. */
  add(job: StoredJob, place: Place): StoredJob {
    return this.insert({ ...job, wideTexts: wideTextsOf(job, blankJob) }, place)
  }

  /** Moves a job to another state or position, which releases its lock. `job` must be the current record, not a stale copy. */
  move(job: StoredJob, place: Place, changes?: Partial<StoredJob>): StoredJob {
    this.unlist(job)
    return this.insert(job, place, changes)
  }

  /** Changes fields of a job without moving it to another state or position. */
  update(job: StoredJob, changes: Partial<StoredJob>): StoredJob {
    const updated = { ...job, ...changes }
    updated.wideTexts = wideTextsOf(updated, job)
    this.jobs.set(keyOf(job.queue, job.id), updated)
    return updated
  }

  delete(job: StoredJob): void {
    this.unlist(job)
    this.jobs.delete(keyOf(job.queue, job.id))
  }

  /** Moves a job to `waiting`, or to `prioritized` if it has a priority. @param previous its former state, for the event. */
  enqueue(job: StoredJob, previous: JobState, isFirst: boolean, changes?: Partial<StoredJob>): void {
    this.move(job, waitingPlace(job.priority, isFirst), changes)
    this.open(job.queue).emit('waiting', 'jobId', job.id, 'prev', previous)
  }

  /** Moves a job to `delayed`, until `delay` milliseconds after the timestamp `from`. */
  postpone(job: StoredJob, from: number, delay: number, changes?: Partial<StoredJob>): void {
    this.move(job, { state: 'delayed', score: from + delay }, { ...changes, delay })
    this.open(job.queue).emit('delayed', 'jobId', job.id, 'delay', String(from + delay))
  }

  private insert(job: StoredJob, { state, score = 0, isFirst = false }: Place, changes?: Partial<StoredJob>): StoredJob {
    const order = isFirst ? middleOrder - this.next() : middleOrder + this.next()
    const placed = { ...job, token: '', lockEnd: 0, ...changes, state, score: Math.min(score, never), order }
    placed.wideTexts = wideTextsOf(placed, job)
    this.jobs.set(keyOf(job.queue, job.id), placed)
    this.lists.set(listPrefix(job.queue, state) + positionOf(placed), job.id)
    this.open(job.queue).record[state] += 1
    return placed
  }

  private unlist(job: StoredJob): void {
    this.charge((job.id.length + job.parentId.length) / idLengthPerStep)
    this.lists.delete(listPrefix(job.queue, job.state) + positionOf(job))
    this.open(job.queue).record[job.state] -= 1
  }
}

/** The state and position of a job that waits for a worker. Jobs without a priority come before all that have one. */
export function waitingPlace(priority: number, isFirst: boolean): Place {
  return { state: priority === 0 ? 'waiting' : 'prioritized', score: priority, isFirst }
}

export function listPrefix(queue: string, state: JobState): string {
  return keyOf(queue, String(jobStates.indexOf(state)))
}

/** A job's sort key within the list of its state: the last part of its key in `lists`. */
export function positionOf({ score, order }: StoredJob): string {
  return numberKey(score) + numberKey(order)
}

/** Hashes the fields that commands change most. The job's state and position are already covered by the hash of `lists`. */
function hashJob(job: StoredJob): number {
  const counts = job.attemptsMade + 31 * job.attemptsStarted + 961 * job.stalledCounter + job.logEnd + job.priority
  const texts = mixHash(hashText(job.data, 8), mixHash(hashText(job.returnValue, 8), hashText(job.token, 8)))
  return mixHash(mixHash(hashNumber(job.serial), hashNumber(job.lockEnd)), mixHash(hashNumber(counts), texts))
}
