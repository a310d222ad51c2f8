import { checkList } from '@copycat/utils'
import { decodeError } from '../formats/stored-error.ts'
import { AddChildren, AwaitChildren, ReadChildren } from '../formats/workflow-operations.ts'
import { type ChildCounts, type ChildEnd, workflowLimits } from '../formats/workflow-records.ts'
import type { JobError, NewJob } from '../job-types.ts'
import type { FinishedChild, FinishedChildren } from '../workflow-types.ts'
import type { AttemptSteps } from './attempt-steps.ts'
import type { AttemptWaits, WaitOwner } from './attempt-waits.ts'
import { batchNameOf, type BatchProgress, ChildBatches } from './child-batches.ts'
import { checkName, checkNewJob, inputOf } from './job-options.ts'
import { decodeValue, encodeValue, optionalText } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { Tracing } from './tracing.ts'

const noChildren: ChildCounts = { total: 0, completed: 0, failed: 0, cancelled: 0, duplicate: 0 }

/** The steps of one attempt that add children, or wait for them. */
export class AttemptChildren {
  private readonly owner: WaitOwner
  private readonly steps: AttemptSteps
  private readonly waits: AttemptWaits
  private readonly queue: QueueConnection
  private readonly tracing: Tracing
  /** The children that this attempt's earlier waits have covered. */
  private covered = noChildren

  constructor(owner: WaitOwner, steps: AttemptSteps, waits: AttemptWaits, queue: QueueConnection, tracing: Tracing) {
    this.owner = owner
    this.steps = steps
    this.waits = waits
    this.queue = queue
    this.tracing = tracing
  }

  /** Each batch is a step, so a later attempt goes on with the first one that is missing. */
  async addChildren(step: string, jobs: Iterable<NewJob<unknown>>): Promise<void> {
    const { owner, steps } = this
    steps.validate(() => checkName('addChildren(step)', step))

    let batches: ChildBatches<NewJob<unknown>> | undefined
    let progress: BatchProgress | undefined
    for (let part = 1; progress === undefined || progress.added < progress.total; part++) {
      const name = batchNameOf(step, part)
      const earlier = progress
      const add = (): Promise<BatchProgress> => this.addBatch(name, (batches ??= this.batchesOf(step, jobs, earlier)))
      progress = await owner.runStep(name, add, true)
    }
  }

  async waitForChildren(step: string): Promise<FinishedChildren<unknown>> {
    const { owner, steps } = this
    steps.validate(() => checkName('waitForChildren(step)', step))

    const wait = async (): Promise<ChildCounts> => {
      const { status, counts } = await steps.submit(step, new AwaitChildren({ id: owner.id, token: owner.token, step }))
      this.waits.checkDone(status)
      return counts
    }
    const counts = await owner.runAlone(step, wait, false)

    const before = this.covered
    this.covered = counts
    const gained = (name: keyof ChildCounts): number => counts[name] - before[name]
    return {
      total: gained('total'),
      completed: gained('completed'),
      failed: gained('failed'),
      cancelled: gained('cancelled'),
      duplicate: gained('duplicate'),
      [Symbol.asyncIterator]: () => this.readChildren(before.total, counts.total),
    }
  }

  private batchesOf(
    step: string,
    jobs: Iterable<NewJob<unknown>>,
    earlier: BatchProgress | undefined,
  ): ChildBatches<NewJob<unknown>> {
    const { steps, queue } = this
    const encode = (job: NewJob<unknown>) => {
      checkNewJob('addChildren(jobs)', job)
      return inputOf(encodeValue(queue.context, job.data, 'the data'), job, queue.client)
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

  private async addBatch(step: string, batches: ChildBatches<NewJob<unknown>>): Promise<BatchProgress> {
    const { owner, steps, queue, tracing } = this
    const { inputs, progress } = steps.validate(() => batches.next())
    const traced = tracing.isEnabled ? tracing.add(inputs) : undefined

    const value = encodeValue(queue.context, progress, 'its value')
    const batch = { id: owner.id, token: owner.token, step, value, following: progress.total - progress.added }
    try {
      const isAdded = await steps.submit(step, new AddChildren({ ...batch, inputs: traced?.inputs ?? inputs }))
      if (!isAdded) throw this.waits.lost()
    } catch (error) {
      traced?.end({ error })
      throw error
    }

    traced?.end({})
    return progress
  }

  private async *readChildren(from: number, to: number): AsyncGenerator<FinishedChild<unknown>, void, undefined> {
    const { owner, queue } = this
    for (let next = from; next < to;) {
      const answer = queue.submitWithRetry(new ReadChildren({ id: owner.id, token: owner.token, from: next, to }))
      await this.steps.whenAnswered(answer)

      const page = await answer
      if (page.length === 0) throw this.waits.lost()

      for (const { id, key, state, error, output } of page) {
        const outcome = { result: decodeValue(queue.context, output), error: error === '' ? undefined : errorOf(error, state) }
        yield { index: next++ - from, id, key: optionalText(key), state: state as ChildEnd, ...outcome }
      }
    }
  }
}

/** Over quota, a queue stores only the name of an error in place of a result. */
function errorOf(stored: string, state: string): JobError {
  const error = decodeError(stored)
  if (state !== 'completed' || error.message !== '') return error
  return { ...error, message: 'its result was not kept, because the queue was over quota' }
}
