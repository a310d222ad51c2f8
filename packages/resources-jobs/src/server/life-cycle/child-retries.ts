import { horizonOf, isWithin, type LastWait } from '../../formats/family-records.ts'
import { hasEnded, type JobRecord } from '../../formats/job-records.ts'
import type { ChildEnd } from '../../formats/workflow-records.ts'
import { isWrittenOff, openWaitOf } from './open-waits.ts'
import type { QueueState } from '../queue-state.ts'
import { dependentsOf } from './deadlocks.ts'

/** How the retry of a failed job affects its parent, and its own wait for children. */
export class ChildRetries {
  private readonly state: QueueState

  constructor(state: QueueState) {
    this.state = state
  }

  /** @param failed the job as it was before its retry. */
  onRetried(failed: JobRecord): void {
    const { jobs, families } = this.state
    const job = jobs.get(failed.id)!
    const ownWait = families.has(job.id) ? openWaitOf(this.state, job) : undefined
    if (ownWait !== undefined) families.update(job.id, { lastWait: { ...ownWait, isParentRetried: true } })
    this.refresh(job.id)

    this.reopenWaitFor(job.id)
    this.rejoinParent(job, failed.error)
  }

  /** Lets a job that isn't active catch up with the children that were retried while it was. */
  refresh(id: number): void {
    const { jobs, families } = this.state
    if (families.of(id).lastWait?.isStale !== true) return

    const parent = jobs.get(id)!
    const wait = openWaitOf(this.state, parent)
    if (wait !== undefined) this.forgetWait(parent, wait)
  }

  /** Updates a parent's copy of a child that it has as failed. */
  catchUp(id: number): void {
    const { jobs, families } = this.state
    const job = jobs.get(id)
    if (job === undefined || job.state === 'failed') return
    if (!hasEnded(job)) return this.rejoinParent(job, families.linkOf(id)!.child.error)

    families.reopen(job)
    families.onEnded(id, job.state as ChildEnd, job.error, job.output)
  }

  /** Whether a parent goes on by itself now that a child is retried, because its own retry came too early. */
  awaitsMending(id: number): boolean {
    const { jobs, families } = this.state
    const parent = jobs.get(id)
    if (parent?.state !== 'failed' || parent.spec.atMostOnce) return false

    return families.of(id).lastWait?.isParentRetried === true && !isWrittenOff(this.state, id)
  }

  /** Takes back what the parent was told of this child, unless it has acted on that. */
  private reopenWaitFor(id: number): void {
    const { jobs, families } = this.state
    const link = families.linkOf(id)
    const parent = link && jobs.get(link.parent)
    if (link === undefined || parent === undefined) return

    const isTold = isWithin(horizonOf(families.of(parent.id)), link.index, link.child)
    const wait = isTold ? openWaitOf(this.state, parent) : undefined
    if (wait === undefined || isWithin(wait.before, link.index, link.child)) return

    // A running handler may yet store a step that rests on the failure.
    if (parent.state === 'active') families.update(parent.id, { lastWait: { ...wait, isStale: true } })
    else this.forgetWait(parent, wait)
  }

  /** Makes the parent ask again in its next attempt. */
  private forgetWait(parent: JobRecord, wait: LastWait): void {
    const { jobs, families } = this.state
    const stored = jobs.steps.at(parent, wait.position)
    if (stored !== undefined && stored.name !== wait.step) return
    if (stored !== undefined) jobs.set(jobs.steps.withoutFrom(parent, wait.position))

    const { sealed, timeout } = wait.before
    families.update(parent.id, { sealed, toldTimeout: timeout, lastWait: { ...wait, deadline: 0, isStale: false } })
    families.startMending(parent.id, wait.isStale ? sealed : families.of(parent.id).total)
  }

  /** Lets the parent of a retried job wait for it again, unless the two would then wait for each other. */
  private rejoinParent(job: JobRecord, error: string): void {
    const { jobs, families } = this.state
    families.reopen(job)

    // A job without a group and without children waits for nobody.
    if (job.spec.group === '' && !families.has(job.id) && this.state.has('chargedSearches')) return

    const parent = jobs.get(families.expectantParentOf(job.id))
    if (parent !== undefined && dependentsOf(this.state, parent).isCyclic) families.onEnded(job.id, 'failed', error, '')
  }
}
