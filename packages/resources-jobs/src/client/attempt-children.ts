import { checkList, checkOptions } from '@copycat/utils'
import { JobNotFoundError } from '../errors.ts'
import { AddInheritingChildren, AwaitChildrenUntil, ReadChildrenAt } from '../formats/child-operations.ts'
import { decodeError } from '../formats/stored-error.ts'
import { AddChildren, AwaitChildren, ReadChildren } from '../formats/workflow-operations.ts'
import { type Child, type ChildCounts, unfinishedOf, workflowLimits } from '../formats/workflow-records.ts'
import type { ChildJob, JobError, NewJob } from '../job-types.ts'
import { hasQueueRule } from '../revisions.ts'
import type { ChildrenSoFar, ChildWaitOptions, FinishedChild, UnfinishedChild } from '../workflow-types.ts'
import type { AttemptSteps } from './attempt-steps.ts'
import { batchNameOf, type BatchProgress, ChildBatches } from './child-batches.ts'
import { checkName, checkNewJob, inputOf } from './job-options.ts'
import { decodeValue, encodeValue, optionalText } from './job-values.ts'
import { waitTimeoutOf } from './messages.ts'
import type { QueueConnection } from './queue-connection.ts'
import { checkDone, lossOf, type WaitOwner } from './step-owner.ts'
import type { Tracing } from './tracing.ts'

/** The value of a wait's step. Only one that has timed out has a `timeoutNumber`. */
type WaitValue = ChildCounts & { readonly timeoutNumber?: number }

type AnyChild = FinishedChild<unknown> | UnfinishedChild

const noChildren: ChildCounts = { total: 0, completed: 0, failed: 0, cancelled: 0, duplicate: 0 }

/** The steps of one attempt that add children, or wait for them. */
export class AttemptChildren {
  private readonly owner: WaitOwner
  private readonly steps: AttemptSteps
  private readonly queue: QueueConnection
  private readonly tracing: Tracing
  /** The children that this attempt's earlier waits have covered, except those that timed out. */
  private covered = noChildren

  constructor(owner: WaitOwner, steps: AttemptSteps, queue: QueueConnection, tracing: Tracing) {
    this.owner = owner
    this.steps = steps
    this.queue = queue
    this.tracing = tracing
  }

  /** Each batch is a step, so a later attempt goes on with the first one that is missing. */
  async addChildren(step: string, jobs: Iterable<ChildJob<unknown>>): Promise<void> {
    const { owner, steps } = this
    steps.validate(() => checkName('addChildren(step)', step))

    let batches: ChildBatches<ChildJob<unknown>> | undefined
    let progress: BatchProgress | undefined
    for (let part = 1; progress === undefined || progress.added < progress.total; part++) {
      const name = batchNameOf(step, part)
      const earlier = progress
      const add = (): Promise<BatchProgress> => this.addBatch(name, (batches ??= this.batchesOf(step, jobs, earlier)))
      progress = await owner.runStep(name, add, 'addChildren')
    }
  }

  async waitForChildren(step: string, options?: ChildWaitOptions): Promise<Omit<ChildrenSoFar<unknown>, 'unfinished'>> {
    const { owner, steps } = this
    const timeout = steps.validate(() => {
      checkName('waitForChildren(step)', step)
      checkOptions(options, { timeout: true }, 'waitForChildren(options)')
      return waitTimeoutOf(options?.timeout)
    })

    owner.trace?.onWait({ kind: 'children', step })
    const { timeoutNumber = 0, ...counts } = await owner.runAlone(step, () => this.ask(step, timeout), 'children')

    const before = this.covered
    if (timeoutNumber === 0) this.covered = counts
    const gained = (name: keyof ChildCounts): number => counts[name] - before[name]
    return {
      total: gained('total'),
      completed: gained('completed'),
      failed: gained('failed'),
      cancelled: gained('cancelled'),
      duplicate: gained('duplicate'),
      ...((options !== undefined || timeoutNumber !== 0) && { unfinished: unfinishedOf(counts) }),
      [Symbol.asyncIterator]: () => this.readChildren(before.total, counts.total, timeoutNumber),
    }
  }

  /** Only a wait with a timeout needs revision 4, so a cluster that hasn't switched refuses just that one. */
  private async ask(step: string, timeout: number | undefined): Promise<WaitValue> {
    const { owner, steps } = this
    const request = { id: owner.id, token: owner.token, step }
    const { status, counts, timeoutNumber } =
      timeout === undefined
        ? { ...(await steps.submit(step, new AwaitChildren(request))), timeoutNumber: 0 }
        : await steps.submit(step, new AwaitChildrenUntil({ ...request, timeout: owner.byBothClocks(timeout) }))

    checkDone(owner, status)
    if (timeoutNumber !== 0) owner.trace?.onWaitEnd({ outcome: 'timedOut' })
    return timeoutNumber === 0 ? counts : { ...counts, timeoutNumber }
  }

  private batchesOf(
    step: string,
    jobs: Iterable<ChildJob<unknown>>,
    earlier: BatchProgress | undefined,
  ): ChildBatches<ChildJob<unknown>> {
    const { steps, queue } = this
    const encode = (job: ChildJob<unknown>) => {
      const options = (job?.group === null ? { ...job, group: undefined } : job) as NewJob<unknown>
      checkNewJob('addChildren(jobs)', options)
      return inputOf(encodeValue(queue.context, job.data, 'the data'), options, queue.client)
    }

    const list = steps.validate(() => checkList('addChildren(jobs)', jobs, Infinity))
    if (list.length > workflowLimits.children)
      throw steps.replay.fail(
        step,
        `was not run, because a job can have at most ${workflowLimits.children} children. Let some add the others`,
      )

    const batches = new ChildBatches(list, encode)
    if (earlier === undefined || steps.validate(() => batches.skipTo(earlier))) return batches

    const problem = `added ${earlier.added} of ${earlier.total} children in an earlier attempt, and now has another list`
    throw steps.replay.fail(step, `${problem}. Pass the same children in the same order, and give them keys if their data varies`)
  }

  private async addBatch(step: string, batches: ChildBatches<ChildJob<unknown>>): Promise<BatchProgress> {
    const { owner, steps, queue, tracing } = this
    const { jobs, inputs, progress } = steps.validate(() => batches.next())
    const traced = tracing.isEnabled ? tracing.add(inputs) : undefined

    const value = encodeValue(queue.context, progress, 'its value')
    const following = progress.total - progress.added
    const batch = { id: owner.id, token: owner.token, step, value, following, inputs: traced?.inputs ?? inputs }
    const inherits = jobs.map(({ group, priority }) => ({ group: group === undefined, priority: priority === undefined }))
    const canInherit = hasQueueRule(queue.client.revision, 'inheritingChildren')
    try {
      const isAdded = await steps.submit(
        step,
        canInherit
          ? new AddInheritingChildren({ ...batch, inherits, isParallel: steps.store.isParallel })
          : new AddChildren(batch),
      )
      if (!isAdded) throw lossOf(owner)
    } catch (error) {
      traced?.end({ error })
      throw error
    }

    traced?.end({})
    return progress
  }

  private async *readChildren(from: number, to: number, timeoutNumber: number): AsyncGenerator<AnyChild, void, undefined> {
    const { owner, queue } = this
    for (let next = from; next < to;) {
      const request = { id: owner.id, token: owner.token, from: next, to }
      const answer = queue.submitWithRetry(
        timeoutNumber === 0 ? new ReadChildren(request) : new ReadChildrenAt({ ...request, timeoutNumber }),
      )
      await this.steps.whenAnswered(answer)

      const page = await answer
      if (page.length === 0) throw lossOf(owner)

      for (const child of page) yield this.publicChildOf(child, next++ - from)
    }
  }

  private publicChildOf({ id, key, state, error: stored, output }: Child, index: number): AnyChild {
    const { context } = this.queue
    const error = stored === '' ? undefined : errorOf(stored, state)
    const child = { index, id, key: optionalText(key), state, result: decodeValue(context, output), error } as AnyChild
    if (state !== 'completed' || error === undefined) return child

    // A lost result must not pass for `undefined`. It isn't enumerable, so that the child can still be logged and copied.
    const get = (): never => {
      throw new JobNotFoundError(context.path, id, error)
    }
    return Object.defineProperty(child, 'result', { get, enumerable: false })
  }
}

/** Over quota, a queue stores only the name of an error in place of a result. */
function errorOf(stored: string, state: string): JobError {
  const error = decodeError(stored)
  if (state !== 'completed' || error.message !== '') return error
  return { ...error, message: 'its result was not kept, because the queue was over quota' }
}
