import { ApplicationError } from '@copycat/protocol'
import type { Added } from '../formats/commands.ts'
import { limits } from '../formats/fields.ts'
import { blankJob, ErrorCode, type JobDefinition, type NewJob, type StoredJob } from '../formats/records.ts'
import type { Deduplications } from './deduplications.ts'
import type { Flows } from './flows.ts'
import type { Queue } from './store/queue.ts'
import { copyOf, type Store, waitingPlace } from './store/store.ts'
import { keyOf } from './store/tables.ts'

/** Adds jobs. */
export class Additions {
  private readonly store: Store
  private readonly flows: Flows
  private readonly deduplications: Deduplications

  constructor(store: Store, flows: Flows, deduplications: Deduplications) {
    this.store = store
    this.flows = flows
    this.deduplications = deduplications
  }

  addAll(jobs: readonly NewJob[]): Added[] {
    // BullMQ checks this too. A child that deduplication replaces or drops would leave its parent waiting forever.
    if (jobs.some(({ definition, deduplication }) => deduplication !== undefined && definition.parentId !== ''))
      throw new ApplicationError('a job cannot have both a parent and deduplication options')

    const results = jobs.map((job) => this.add(job))
    if (jobs.every(({ definition }) => definition.parentId === '')) return results

    // A child that already existed may be completed. So check whether a parent can run only after all its children are attached.
    const mayRelease = new Map<string, boolean>()
    for (const [index, { definition }] of jobs.entries()) {
      if (definition.parentId === '') continue
      const key = keyOf(definition.parentQueue, definition.parentId)
      mayRelease.set(key, mayRelease.get(key) !== false && results[index]!.code === ErrorCode.none)
    }

    for (const [key, may] of mayRelease) {
      const parent = may ? this.store.jobAt(key) : undefined
      if (parent !== undefined) this.flows.releaseIfDone(parent)
    }

    return results
  }

  add(job: NewJob): Added {
    const { store } = this
    const parent = this.flows.parentOf(job.definition)
    if (parent === undefined && job.definition.parentId !== '') return { code: ErrorCode.parentNotFound, id: '' }

    const queue = store.open(job.definition.queue)
    queue.exists = true

    // As in Redis, every job increments the id counter, even if it has a custom id or turns out to be a duplicate.
    queue.record.lastJobId += 1
    const number = String(queue.record.lastJobId)
    const definition = job.definition.id === '' ? { ...job.definition, id: number } : job.definition

    const existing = store.job(queue.name, definition.id)
    if (existing !== undefined) return this.handleDuplicate(existing, definition, parent)

    reserveId(queue, definition.id)
    const other = job.deduplication && this.deduplications.claim({ ...job, definition }, job.deduplication)
    if (other !== undefined) return { code: ErrorCode.none, id: other }

    const added = this.insert(queue, definition, job)
    if (parent !== undefined) this.flows.attach(parent, added)
    return { code: ErrorCode.none, id: definition.id }
  }

  private insert(queue: Queue, definition: JobDefinition, { lifo, waitsForChildren }: NewJob): StoredJob {
    const { store } = this
    const { id, name, timestamp, delay, priority } = definition

    const job = Object.assign(copyOf(blankJob), definition)
    job.serial = store.next()
    queue.emit('added', 'jobId', id, 'name', name)

    if (waitsForChildren) {
      queue.emit('waiting-children', 'jobId', id)
      return store.add(job, { state: 'waiting-children', score: timestamp })
    }

    if (delay > 0) {
      queue.emit('delayed', 'jobId', id, 'delay', String(timestamp + delay))
      return store.add(job, { state: 'delayed', score: timestamp + delay })
    }

    queue.emit('waiting', 'jobId', id)
    return store.add(job, waitingPlace(priority, lifo && priority === 0))
  }

  /** Handles an added job whose id already exists. The existing job is kept, but it may be attached to the new parent. */
  private handleDuplicate(
    job: StoredJob,
    { parentQueue, parentId, onFailure }: JobDefinition,
    parent: StoredJob | undefined,
  ): Added {
    if (parent !== undefined) {
      const former = this.flows.parentOf(job)
      if (former !== undefined && former !== parent) return { code: ErrorCode.otherParent, id: '' }
      this.flows.attach(parent, this.store.update(job, { parentQueue, parentId, onFailure }))
    }

    this.store.open(job.queue).emit('duplicated', 'jobId', job.id)
    return { code: ErrorCode.none, id: job.id }
  }
}

/** Moves the id counter past a numeric custom id. Otherwise a later generated id would collide, and that job would be dropped. */
export function reserveId({ record }: Queue, id: string): void {
  const number = Number(id)
  if (number > record.lastJobId && number <= limits.number && String(Math.floor(number)) === id) record.lastJobId = number
}
