import { type ChildKind, childKinds, ErrorCode, type JobDefinition, type StoredJob } from '../formats/records.ts'
import { attachmentPrefix, type Attachments, childKeyOf } from './attachments.ts'
import type { Store } from './store/store.ts'
import { keyOf } from './store/tables.ts'

/**
 * The value of a `processed` record whose child still exists and holds the result. A copy would let a short command, which names
 * completed jobs as children, double their memory. No JSON text looks like this.
 */
const heldByChild = '\0'

/** Parents and their children. A parent has one record for each child, and waits while any of them is `unprocessed`. */
export class Flows {
  private readonly store: Store
  private readonly attachments: Attachments

  constructor(store: Store, attachments: Attachments) {
    this.store = store
    this.attachments = attachments
  }

  /** Returns a job's parent, but never the job itself. So updating the parent cannot make the caller's child record stale. */
  parentOf({ queue, id, parentQueue, parentId }: JobDefinition): StoredJob | undefined {
    return parentId === '' || (parentId === id && parentQueue === queue) ? undefined : this.store.job(parentQueue, parentId)
  }

  isUnprocessed(parent: StoredJob, child: { readonly queue: string; readonly id: string }): boolean {
    return this.attachments.table.has(recordKey(parent, 'unprocessed', child))
  }

  /** Records a job as a child of `parent`: as `processed` if it is already completed, and otherwise as `unprocessed`. */
  attach(parent: StoredJob, child: StoredJob): void {
    const { attachments } = this
    for (const kind of childKinds) attachments.delete(recordKey(parent, kind, child))
    if (child.state === 'completed') attachments.set(recordKey(parent, 'processed', child), heldByChild)
    else attachments.set(recordKey(parent, 'unprocessed', child), '')
  }

  /** What a `processed` record, with this key and stored value, says that the child has returned. */
  resultOf(key: string, value: string): string {
    return value === heldByChild ? (this.store.jobAt(childKeyOf(key))?.returnValue ?? '') : value
  }

  /** Called when a job is removed. If it is a completed child, its parent takes over its result. */
  onRemoved(child: StoredJob): void {
    const parent = child.state === 'completed' ? this.parentOf(child) : undefined
    if (parent === undefined) return

    const key = recordKey(parent, 'processed', child)
    if (this.attachments.table.get(key) === heldByChild) this.attachments.set(key, child.returnValue)
  }

  /** Called when a finished child is retried. If its parent still has a record of it, the parent waits for it again. */
  onRetried(child: StoredJob): void {
    const parent = this.parentOf(child)
    if (parent === undefined || !childKinds.some((kind) => this.attachments.table.has(recordKey(parent, kind, child)))) return
    this.attach(parent, { ...child, state: 'waiting' })
  }

  /**
   * Updates the parent of a child that has just completed or failed.
   * @param isResultLost the child's result was dropped, so the parent fails instead of reading it as `null`.
   */
  onFinished(child: StoredJob, isResultLost: boolean): void {
    const parent = this.parentOf(child)
    const rule = child.state === 'completed' ? 'completed' : child.onFailure
    const { table } = this.attachments
    if (parent === undefined || rule === 'wait') return

    const wasUnprocessed = table.delete(recordKey(parent, 'unprocessed', child))
    if (!wasUnprocessed) return

    switch (rule) {
      case 'completed':
        table.set(recordKey(parent, 'processed', child), heldByChild)
        return isResultLost ? this.fail(parent, 'the result of a child was not stored') : this.releaseIfDone(parent)
      case 'failParent':
        table.set(recordKey(parent, 'failed', child), '')
        return this.fail(parent, this.store.executor.isOverQuota ? 'a child failed' : `child ${child.queue}:${child.id} failed`)
      case 'continueParent':
        table.set(recordKey(parent, 'ignored', child), child.failedReason)
        return this.release(parent)
      case 'ignoreDependency':
        table.set(recordKey(parent, 'ignored', child), child.failedReason)
        return this.releaseIfDone(parent)
      case 'removeDependency':
        return this.releaseIfDone(parent)
    }
  }

  /**
   * Removes a child from those that its parent waits for.
   * @returns the parent if it was waiting for this child; the caller may have to release it.
   */
  detach(child: StoredJob): StoredJob | undefined {
    const parent = this.parentOf(child)
    if (parent === undefined) return undefined

    const wasUnprocessed = this.attachments.table.delete(recordKey(parent, 'unprocessed', child))
    return wasUnprocessed ? parent : undefined
  }

  removeDependency(child: StoredJob): number {
    if (this.parentOf(child) === undefined) return ErrorCode.parentNotFound

    const parent = this.detach(child)
    if (parent === undefined) return 0

    this.store.update(child, { parentQueue: '', parentId: '' })
    this.releaseIfDone(parent)
    return 1
  }

  /** Whether a job waits for children, and has none left to wait for. */
  isDone(parent: StoredJob): boolean {
    return parent.state === 'waiting-children' && !this.attachments.has(parent, 'unprocessed')
  }

  releaseIfDone(parent: StoredJob): void {
    if (this.isDone(parent)) this.release(parent)
  }

  /** Moves a parent out of `waiting-children`. Its own `delay` starts only now. */
  private release(parent: StoredJob): void {
    if (parent.state !== 'waiting-children') return
    if (parent.delay > 0) this.store.postpone(parent, this.store.now, parent.delay)
    else this.store.enqueue(parent, 'waiting-children', parent.priority === 0)
  }

  /**
   * Marks a parent to be failed by the next worker, so that listeners, `removeOnFail` and the parent's own parent all take
   * effect.
   */
  private fail(parent: StoredJob, deferredFailure: string): void {
    if (parent.state === 'failed') return
    if (parent.state !== 'delayed') return this.release(this.store.update(parent, { deferredFailure }))
    this.store.enqueue(parent, 'waiting-children', parent.priority === 0, { deferredFailure, delay: 0 })
  }
}

function recordKey(parent: StoredJob, kind: ChildKind, child: { readonly queue: string; readonly id: string }): string {
  return attachmentPrefix(parent, kind) + keyOf(child.queue, child.id)
}
