import type { AddedJob } from '@copycat/resources-jobs'
import { cancel } from './model-calls.ts'
import { describe, type Fail, isOpen, type ModelJob, type ModelState } from './model-state.ts'
import * as flows from './model-workflows.ts'
import type { ObservedJob, QueueChange, WorkflowOperation } from './queue-observer.ts'

/** The part of `QueueModel` that follows messages, waits and children. It checks `job-messages` and `job-children`. */
export class WorkflowFollower {
  private readonly state: ModelState
  private readonly fail: Fail
  private readonly add: (tag: string, answer: AddedJob) => void
  private lastIndex = 0

  /** @param add adds a job to the model, and judges the queue's answer. */
  constructor(state: ModelState, fail: Fail, add: (tag: string, answer: AddedJob) => void) {
    this.state = state
    this.fail = fail
    this.add = add
    state.onEnded = (job) => flows.onEnded(state, job)
  }

  /** A cancellation reaches the descendants at the end of its entry, so also those that a later part has retried. */
  beginChange(index: number): void {
    if (index !== this.lastIndex && flows.orphans(this.state).length === 0) this.state.cancelledParents.clear()
    this.lastIndex = index
  }

  apply(operation: WorkflowOperation): void {
    const { state } = this
    if (operation.name === 'send') return this.send(operation)

    const { token, step } = operation.input
    const { job, end } = state.attempts.get(token)!
    if (end !== undefined) return
    if (operation.name === 'addChildren') return this.addChildren(job, operation)

    const { names = [], timeout = Infinity } = operation.input
    flows.beginWait(state, job, { step, names, token, deadline: state.timeOfDay + timeout })

    const { status, body } = operation.result
    const invariant = operation.name === 'awaitMessage' ? 'job-messages' : 'job-children'
    if ((status === 'pending') !== (job.wait?.step === step) || (body ?? '') !== (job.received.get(step) ?? ''))
      this.fail(invariant, `the wait '${step}' of ${describe(job)} is answered with ${JSON.stringify(operation.result)}`)
  }

  followCancellations({ jobs }: QueueChange): void {
    const isCancelled = ({ id }: ModelJob): boolean => {
      const { state = 'cancelled', stop } = jobs.get(id) ?? {}
      return state === 'cancelled' || stop === 'cancel'
    }

    const next = (): ModelJob | undefined => flows.orphans(this.state).find(isCancelled)
    for (let job = next(); job !== undefined; job = next()) cancel(this.state, job)
  }

  checkOnTime(): void {
    const [orphan] = flows.orphans(this.state)
    if (orphan !== undefined) this.fail('job-children', `${describe(orphan)} goes on, although an ancestor was cancelled`)
  }

  compare(job: ModelJob, seen: ObservedJob): void {
    const { wait, unread, children } = job
    if (seen.unread !== unread.length)
      this.fail('job-messages', `${describe(job)} has ${seen.unread} unread messages, not ${unread.length}`)

    const parkedAt = wait?.isParked === true ? wait.step : undefined
    if (seen.wait?.step !== parkedAt) {
      const invariant = (seen.wait ?? wait)!.names.length > 0 ? 'job-messages' : 'job-children'
      this.fail(invariant, `${describe(job)} waits in the step ${seen.wait?.step}, not in ${parkedAt}`)
    }

    const ends = ['completed', 'failed', 'cancelled', 'duplicate'] as const
    const counted = [seen.children?.total ?? 0, ...ends.map((end) => seen.children?.[end] ?? 0)].join()
    const expected = [children.length, ...ends.map((end) => children.filter(({ state }) => state === end).length)].join()
    if (counted !== expected) this.fail('job-children', `${describe(job)} counts the children [${counted}], not [${expected}]`)
  }

  private send({ input, result }: WorkflowOperation & { name: 'send' }): void {
    const { state } = this
    const job = state.jobs.get(input.job.id === 0 ? state.ownerOf(input.job.key) : input.job.id)
    const isNew = job !== undefined && flows.send(state, job, input.message, input.key)
    if (isNew !== result.isNew) this.fail('job-messages', `sending to job ${job?.id} answers ${JSON.stringify(result)}`)
  }

  private addChildren(parent: ModelJob, { input, result }: WorkflowOperation & { name: 'addChildren' }): void {
    const { state } = this
    if (parent.steps.has(input.step)) return

    parent.steps.set(input.step, input.token)
    parent.interruptions = 0
    for (const { spec, replaces } of input.inputs) {
      const { id } = result[parent.children.length]!
      const isNew = id !== state.ownerOf(spec.key)
      this.add(spec.traceContext, { id, isNew })

      const isChild = isNew || replaces
      parent.children.push({ id, state: isChild ? 'unfinished' : 'duplicate' })
      if (isChild) state.jobs.get(id)!.parent = parent
      if (isChild && !isOpen(state.jobs.get(id)!))
        this.fail('job-children', `${describe(parent)} adopts job ${id}, which has ended`)
    }
  }
}
