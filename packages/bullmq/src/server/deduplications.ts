import { countField, numberAt, numberKey, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable, VersionedMap } from '@copycat/state-machine'
import type { DeduplicationRule, NewJob, StoredJob } from '../formats/records.ts'
import type { Attachments } from './attachments.ts'
import type { Store } from './store/store.ts'
import { keyOf, textTable } from './store/tables.ts'

/** A deduplication id that is in use. */
export interface Deduplication {
  readonly jobId: string
  /** Logged time plus downtime at which the id expires. 0: it is held until its job has finished. */
  readonly end: number
}

const deduplicationField = recordField<Deduplication>({ jobId: textField, end: countField })

/** The deduplication ids of all queues. Their `ttl` passes in logged time, and while the cluster is off. */
export class Deduplications {
  /** Keyed by queue and deduplication id. */
  readonly table: VersionedMap<Deduplication> = versionedMapOf(deduplicationField)
  /** Milliseconds for which the cluster was off while this state machine had a timer. */
  downtime = 0
  /** The keys in `table` of the ids that have a `ttl`, sorted by expiry time. */
  private readonly ends = textTable()
  private readonly store: Store
  private readonly attachments: Attachments

  constructor(store: Store, attachments: Attachments) {
    this.store = store
    this.attachments = attachments
  }

  get parts(): Snapshottable[] {
    return [this.table, this.ends]
  }

  /** Whether any deduplication id has a `ttl`. */
  get haveEnds(): boolean {
    return this.ends.size > 0
  }

  get(key: string, time: number = this.store.time): Deduplication | undefined {
    const found = this.table.get(key)
    return found !== undefined && (found.end === 0 || found.end > time + this.downtime) ? found : undefined
  }

  endAfter(ttl: number): number {
    return this.store.time + this.downtime + ttl
  }

  set(key: string, deduplication: Deduplication): void {
    this.delete(key)
    this.table.set(key, deduplication)
    if (deduplication.end !== 0) this.ends.set(numberKey(deduplication.end) + key, key)
  }

  delete(key: string): void {
    const end = this.table.get(key)?.end ?? 0
    if (end !== 0) this.ends.delete(numberKey(end) + key)
    this.table.delete(key)
  }

  /**
   * Gives the deduplication id to a new job.
   * @returns the id of another job that keeps it; the new job must not be added then.
   */
  claim(job: NewJob, rule: DeduplicationRule): string | undefined {
    const { store } = this
    const { queue, id, deduplicationId, timestamp, delay } = job.definition
    const key = keyOf(queue, deduplicationId)
    const end = rule.ttl === 0 || rule.keepLastIfActive ? 0 : this.endAfter(rule.ttl)
    const present = this.get(key)
    const holder = present && store.job(queue, present.jobId)

    // The id is free if nobody holds it, or if it has no `ttl` and its job no longer exists.
    if (present === undefined || (present.end === 0 && holder === undefined)) {
      this.set(key, { jobId: id, end })
      return undefined
    }

    const emit = (kept: string, dropped: string): void =>
      store.open(queue).emit('deduplicated', 'jobId', kept, 'deduplicationId', deduplicationId, 'deduplicatedJobId', dropped)

    if (rule.replace && holder?.state === 'delayed') {
      store.delete(holder)
      this.attachments.discard(holder)
      store.open(queue).emit('removed', 'jobId', holder.id, 'prev', 'delayed')
      emit(id, holder.id)
      this.set(key, { jobId: id, end: rule.extend || end === 0 ? end : present.end })
      return undefined
    }

    if (rule.keepLastIfActive && holder?.state === 'active') {
      this.set(key, { jobId: holder.id, end: 0 })
      this.attachments.successors.set(holder.serial, job)
    } else if (rule.replace) return present.jobId
    else if (rule.extend && rule.ttl > 0) this.set(key, { ...present, end })

    emit(present.jobId, id)
    if (rule.reschedule && holder?.state === 'delayed') store.postpone(holder, timestamp, delay)
    return present.jobId
  }

  /**
   * Frees a finished job's deduplication id, unless it has a `ttl`.
   * @returns the job that `keepLastIfActive` saved, to add now. As in Redis, it takes over the id, even if the processor has
   * freed the id and another job holds it by now.
   */
  onFinished(job: StoredJob): NewJob | undefined {
    const successor = this.attachments.successors.delete(job.serial)
    if (successor !== undefined || this.heldBy(job)?.end === 0) this.delete(keyOf(job.queue, job.deduplicationId))
    return successor
  }

  onRemoved(job: StoredJob): void {
    if (this.heldBy(job) !== undefined) this.delete(keyOf(job.queue, job.deduplicationId))
  }

  /** Deletes expired deduplication ids while the command's work budget lasts. */
  collect(): void {
    if (this.ends.size === 0) return
    for (const [position, key] of this.ends) {
      if (numberAt(position, 0) > this.store.time + this.downtime || !this.store.executor.consumeStep()) return
      this.delete(key)
    }
  }

  private heldBy({ queue, id, deduplicationId }: StoredJob): Deduplication | undefined {
    const found = deduplicationId === '' ? undefined : this.get(keyOf(queue, deduplicationId))
    return found?.jobId === id ? found : undefined
  }
}
