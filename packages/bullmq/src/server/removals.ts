import { choiceField, countField, numberKey, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import type { Cleaned, Cleaning, Obliteration } from '../formats/commands.ts'
import { limits } from '../formats/fields.ts'
import { childKinds, ErrorCode, jobStates, type StoredJob } from '../formats/records.ts'
import type { Retention } from '../formats/worker-commands.ts'
import { attachmentPrefix, type Attachments, childKeyOf } from './attachments.ts'
import type { Deduplications } from './deduplications.ts'
import type { Flows } from './flows.ts'
import { positionOf } from './store/job-table.ts'
import type { Queue } from './store/queue.ts'
import type { Schedulers } from './schedulers.ts'
import type { Store } from './store/store.ts'
import { keyOf } from './store/tables.ts'

const scopes = ['children', 'unprocessedChildren', 'parent'] as const

/** Pending removal of the children or the parent of a removed job. A flow can be of any size, so this may span commands. */
interface Task {
  readonly scope: (typeof scopes)[number]
  /** The key prefix of the child records to go through or, for the scope `parent`, the parent's job key. */
  readonly key: string
  /** Where to resume among the child records: the part of the record's key after the prefix. */
  readonly from: string
  /** Only jobs with a serial number up to this are removed, so jobs added after the removal began are kept. */
  readonly maxSerial: number
}

const taskField = recordField<Task>({ scope: choiceField(scopes), key: textField, from: textField, maxSerial: countField })

/** The parts of the state that the removal of a job must update. */
export interface RemovalParts {
  readonly store: Store
  readonly attachments: Attachments
  readonly flows: Flows
  readonly deduplications: Deduplications
  readonly schedulers: Schedulers
}

/** Removes jobs: a single job with its children, old jobs (`clean`, `drain`, retention), or a whole queue (`obliterate`). */
export class Removals {
  /** The pending removals of children and parents, oldest first. */
  private readonly tasks = versionedMapOf(taskField)
  private readonly owner: RemovalParts

  constructor(owner: RemovalParts) {
    this.owner = owner
  }

  get parts(): Snapshottable[] {
    return [this.tasks]
  }

  get hasTasks(): boolean {
    return this.tasks.size > 0
  }

  /** @returns 1 if the job was removed, 0 if it or a descendant is locked, or a negative `ErrorCode`. */
  remove(job: StoredJob, withChildren: boolean): number {
    if (this.owner.schedulers.dependsOn(job)) return ErrorCode.ownedByScheduler
    if (this.owner.store.isLocked(job) || (withChildren && this.hasLockedDescendant(job))) return 0

    if (withChildren) this.removeChildren(job, 'children')
    this.removeWithEvent(job)
    return 1
  }

  removeChildren(job: StoredJob, scope: 'children' | 'unprocessedChildren', maxSerial: number = this.owner.store.latest): void {
    for (const kind of scope === 'children' ? childKinds : (['unprocessed'] as const)) {
      if (this.owner.attachments.has(job, kind)) this.addTask({ scope, key: attachmentPrefix(job, kind), from: '', maxSerial })
    }
  }

  /**
   * Applies `removeOnComplete` or `removeOnFail`. If the work budget runs out, the rest is removed when the next job finishes.
   */
  retain(queue: Queue, finished: StoredJob, { count, age, limit }: Retention): void {
    const { store } = this.owner
    const { state } = finished
    if (count === 0) return this.delete(finished)

    for (let removed = 0; age !== undefined && removed < limit; removed++) {
      const oldest = store.first(queue, state)
      if (oldest === undefined || oldest.score > store.now - age || !store.consumeJobStep()) break
      this.delete(oldest)
    }

    while (queue.record[state] > (count ?? Infinity) && store.consumeJobStep()) this.delete(store.first(queue, state)!)
  }

  /** Removes the next page of matching jobs in one state, for `clean` and `drain`. */
  clean(queue: Queue, { state, olderThan, limit, cursor }: Cleaning): Cleaned {
    const { store, schedulers } = this.owner
    const { through, removed } = cursor ?? { through: store.lastPosition(queue, state), removed: 0 }
    const isFinished = state === 'completed' || state === 'failed'

    const ids: string[] = []
    let after = cursor?.after ?? ''
    for (const job of store.inState(queue.name, state, after)) {
      const touchedAt = job.processedOn > 0 ? job.processedOn : job.timestamp
      const isOld = (isFinished ? job.score : touchedAt) <= (olderThan ?? Infinity)
      if (positionOf(job) > through || ids.length >= limit || (isFinished && !isOld)) break

      if (!store.consumeJobStep())
        return { ids, cursor: { after, through, removed: Math.min(removed + ids.length, limits.number) } }
      after = positionOf(job)
      if (!isOld || store.isLocked(job) || (!isFinished && schedulers.dependsOn(job))) continue

      this.purge(job)
      ids.push(job.id)
    }

    if (olderThan !== undefined) queue.emit('cleaned', 'count', String(removed + ids.length))
    return { ids, cursor: undefined }
  }

  /** Removes as many of a queue's jobs, schedulers, deduplication ids and events as the command's work budget allows. */
  obliterate(queue: Queue, force: boolean): Obliteration {
    const { store, schedulers, deduplications } = this.owner
    if (!queue.exists) return 'done'
    if (!queue.record.isPaused) return 'notPaused'
    if (queue.record.active > 0 && !force) return 'hasActiveJobs'

    for (const state of jobStates) {
      for (const job of store.inState(queue.name, state)) {
        if (!store.consumeJobStep()) return 'more'
        this.purge(job)
      }
    }

    for (const [, { id }] of schedulers.table.entriesWithPrefix(keyOf(queue.name, ''))) {
      if (!store.consumeJobStep()) return 'more'
      schedulers.delete(queue.name, id)
    }

    for (const [key] of deduplications.table.entriesWithPrefix(keyOf(queue.name, ''))) {
      if (!store.consumeJobStep()) return 'more'
      deduplications.delete(key)
    }

    store.streams.trim(queue, 0)
    return queue.record.eventCount > 0 ? 'more' : 'done'
  }

  /**
   * Continues the pending removals while the command's work budget lasts.
   * @returns whether none is left.
   */
  proceed(): boolean {
    const { store, flows } = this.owner
    if (!this.hasTasks) return true

    for (const [position, task] of this.tasks) {
      if (!store.consumeJobStep()) return false

      const parent = task.scope === 'parent' ? store.jobAt(task.key) : undefined
      if (parent !== undefined && parent.serial <= task.maxSerial && flows.isDone(parent)) this.purge(parent)
      if (task.scope !== 'parent' && !this.proceedWithChildren(position, task)) return false
      this.tasks.delete(position)
    }

    return true
  }

  private proceedWithChildren(position: string, task: Task): boolean {
    const { store, attachments } = this.owner
    const scope = task.scope === 'children' ? 'children' : 'unprocessedChildren'

    for (const [key] of attachments.table.entriesWithPrefix(task.key, task.from)) {
      if (!store.consumeJobStep()) {
        this.tasks.set(position, { ...task, from: key.slice(task.key.length) })
        return false
      }

      const child = store.jobAt(childKeyOf(key))
      if (child === undefined || child.serial > task.maxSerial || store.isLocked(child)) continue
      if (scope === 'unprocessedChildren' && child.state === 'failed') continue

      this.removeChildren(child, scope, task.maxSerial)
      this.removeWithEvent(child)
    }

    return true
  }

  /** Checks at most `limits.flow` descendants for locks. In a larger tree, the removal itself skips those that are locked. */
  private hasLockedDescendant(root: StoredJob): boolean {
    const { store, attachments } = this.owner
    const found = [root]
    let visited = 0

    for (const parent of found) {
      for (const [key] of attachments.table.entriesWithPrefix(attachmentPrefix(parent, 'unprocessed'))) {
        const child = store.jobAt(childKeyOf(key))
        if (child !== undefined && store.isLocked(child)) return true

        // Looking up a long key takes as long as looking up several short ones.
        visited += Math.ceil(key.length / 256)
        if (visited >= limits.flow) return false
        if (child !== undefined) found.push(child)
      }
    }

    return false
  }

  private removeWithEvent(job: StoredJob): void {
    this.owner.deduplications.onRemoved(job)
    this.delete(job)
    this.owner.store.open(job.queue).emit('removed', 'jobId', job.id, 'prev', job.state === 'waiting' ? 'wait' : job.state)
  }

  /** Removes a job during a bulk removal. A parent in the same queue that was waiting only for this job is removed too. */
  private purge(job: StoredJob): void {
    this.owner.deduplications.onRemoved(job)
    this.delete(job, job.parentQueue === job.queue)
  }

  private delete(job: StoredJob, withParent: boolean = false): void {
    const { store, attachments, flows } = this.owner
    store.delete(job)
    attachments.discard(job)
    flows.onRemoved(job)

    const parent = flows.detach(job)
    if (parent === undefined || !flows.isDone(parent)) return

    if (withParent) this.addTask({ scope: 'parent', key: keyOf(parent.queue, parent.id), from: '', maxSerial: parent.serial })
    else flows.releaseIfDone(parent)
  }

  private addTask(task: Task): void {
    this.tasks.set(numberKey(this.owner.store.next()), task)
  }
}
