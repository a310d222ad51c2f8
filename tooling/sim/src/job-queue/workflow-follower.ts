import type { AddedJob } from '@copycat/resources-jobs'
import { cancel, cancelFailed, retry } from './model-calls.ts'
import * as children from './model-children.ts'
import * as messages from './model-messages.ts'
import { isUndone, isWrittenOff, orphans } from './model-relatives.ts'
import { describe, type Fail, isOpen, type ModelJob, type ModelState, type TaggedOptions } from './model-state.ts'
import { storeStep } from './model-steps.ts'
import type { ObservedJob, QueueChange, WorkflowOperation } from './queue-observer.ts'

/** What the follower uses of its model. */
export interface FollowerPorts {
  readonly fail: Fail
  optionsOf(tag: string): TaggedOptions
  /** Adds a job to the model, and judges the queue's answer. @param isCall false if the queue adds it by itself. */
  add(options: TaggedOptions, answer: AddedJob, isCall: boolean): void
}

type Operation<Name> = WorkflowOperation & { readonly name: Name }

/** The part of `QueueModel` that follows messages, waits and children. It checks `job-messages` and `job-children`. */
export class WorkflowFollower {
  private readonly state: ModelState
  private readonly ports: FollowerPorts
  private readonly fail: Fail
  /** By key, the adds of the present entry that were ignored as duplicates. */
  private readonly ignoredAdds = new Map<string | undefined, TaggedOptions>()
  /** The jobs that the present entry has completed or replaced. */
  private readonly closing: ModelJob[] = []

  constructor(state: ModelState, ports: FollowerPorts) {
    this.state = state
    this.ports = ports
    this.fail = ports.fail
  }

  onEnded(job: ModelJob, isReplaced: boolean): void {
    children.onEnded(this.state, job)
    if (job.state === 'completed' || isReplaced) this.closing.push(job)
    else if (job.state === 'cancelled') messages.drop(this.state, job)
  }

  onRemoved(job: ModelJob): void {
    children.onRemoved(this.state, job)
    if (job.state === 'failed') messages.drop(this.state, job)
  }

  onAdded(options: TaggedOptions, { isNew }: AddedJob): void {
    const isIgnored = !isNew && options.onDuplicate !== 'replace'
    if (isIgnored && this.state.has('messagesHandedOn')) this.ignoredAdds.set(options.key, options)
    else this.ignoredAdds.delete(options.key)
  }

  apply(operation: WorkflowOperation): void {
    if (operation.name === 'send' || operation.name === 'deliver') return this.send(operation as Operation<'send'>)

    const { job, end } = this.state.attempts.get((operation as Operation<'awaitMessage'>).input.token)!
    if (end !== undefined) return
    if (operation.name === 'addChildren' || operation.name === 'addInheritingChildren') this.addChildren(job, operation)
    else this.wait(job, operation as Operation<'awaitMessage'>)
  }

  /** What the queue does after a command, or after all parts of a transaction. */
  followEndOfEntry(change: QueueChange): void {
    const { state } = this
    this.followCancellations(change)
    while (state.mendedParents.size > 0) {
      const [parent] = [...state.mendedParents].sort((a, b) => a.id - b.id)
      state.mendedParents.delete(parent!)
      if (state.jobs.has(parent!.id) && children.mend(state, parent!)) retry(state, parent!)
    }

    for (const job of this.closing.splice(0)) messages.handOn(state, job, (options) => this.addSuccessor(job, options, change))
    this.ignoredAdds.clear()
    if (orphans(state).length === 0) state.cancelledParents.clear()
  }

  /** A child leaves a limited group that it has only inherited, if its parent holds a slot while it awaits the result. */
  followAwaitedResult(job: ModelJob | undefined, session: number): void {
    const { state } = this
    if (job?.inheritsGroup !== true || !isOpen(job) || job.attempt !== undefined) return
    if (job.parent!.state !== 'active' || job.parent!.attempt!.worker.session !== session) return
    if (state.concurrencyOf(job.options.group) >= Number.MAX_SAFE_INTEGER) return

    state.setState(job, job.state)
    Object.assign(job, { options: { ...job.options, group: undefined }, inheritsGroup: false, place: undefined })
    if (job.state === 'waiting') state.enqueue(job)
  }

  checkOnTime(): void {
    const [orphan] = orphans(this.state)
    if (orphan !== undefined) this.fail('job-children', `${describe(orphan)} goes on, although an ancestor was cancelled`)
  }

  compare(job: ModelJob, seen: ObservedJob): void {
    const { wait, unread } = job
    if (seen.unread !== unread.length)
      this.fail('job-messages', `${describe(job)} has ${seen.unread} unread messages, not ${unread.length}`)

    const parkedAt = wait?.isParked === true ? wait.step : undefined
    if (seen.wait?.step !== parkedAt) {
      const invariant = (seen.wait ?? wait)!.names.length > 0 ? 'job-messages' : 'job-children'
      this.fail(invariant, `${describe(job)} waits in the step ${seen.wait?.step}, not in ${parkedAt}`)
    }

    const ends = ['completed', 'failed', 'cancelled', 'duplicate'] as const
    const counted = [seen.children?.total ?? 0, ...ends.map((end) => seen.children?.[end] ?? 0)].join()
    const expected = [job.children.length, ...ends.map((end) => job.children.filter(({ state }) => state === end).length)].join()
    if (counted !== expected) this.fail('job-children', `${describe(job)} counts the children [${counted}], not [${expected}]`)

    const isSkipped = job.state === 'failed' && (isWrittenOff(this.state, job) || isUndone(job))
    job.wasSkipped ||= isSkipped
    if ((seen.isWrittenOff ?? false) !== isSkipped)
      this.fail('job-children', `bulk retries must ${isSkipped ? '' : 'not '}skip ${describe(job)}`)
  }

  compareDrops({ droppedMessages }: QueueChange): void {
    if (droppedMessages !== this.state.droppedMessages)
      this.fail('job-messages', `the queue reports ${droppedMessages} dropped messages, not ${this.state.droppedMessages}`)
  }

  private followCancellations({ jobs }: QueueChange): void {
    const isCancelled = ({ id }: ModelJob): boolean => {
      const { state = 'cancelled', stop } = jobs.get(id) ?? {}
      return state === 'cancelled' || stop === 'cancel'
    }

    const next = (): ModelJob | undefined => orphans(this.state).find(isCancelled)
    for (let job = next(); job !== undefined; job = next()) (isOpen(job) ? cancel : cancelFailed)(this.state, job)
  }

  private addSuccessor(ended: ModelJob, options: TaggedOptions, { jobs }: QueueChange): void {
    const seen = jobs.values().find(({ id, spec }) => !this.state.jobs.has(id) && spec.traceContext === options.traceContext)
    if (seen === undefined) this.fail('job-messages', `no job gets the messages that ${describe(ended)} has left unread`)
    else this.ports.add(options, { id: seen.id, isNew: true }, false)
  }

  private send({ input, result }: Operation<'send'>): void {
    const { state } = this
    const { job: selector, message, key, step } = input
    const job = state.jobs.get(selector.id === 0 ? state.ownerOf(selector.key) : selector.id)
    const add = selector.id === 0 ? this.ignoredAdds.get(selector.key) : undefined

    const isNew = job !== undefined && messages.send(state, job, { ...message, key, step, add })
    if (isNew !== result.isNew) this.fail('job-messages', `sending to job ${job?.id} answers ${JSON.stringify(result)}`)
  }

  private wait(job: ModelJob, { input, result }: Operation<'awaitMessage'>): void {
    const { state } = this
    const { token, step, names = [], timeout = Infinity } = input
    const asked = { step, names, token, deadline: state.timeOfDay + timeout }
    const isPending = result.status === 'pending'
    if (names.length > 0) messages.receive(state, job, asked, isPending)

    const isOver = names.length > 0 ? job.steps.has(step) : children.awaitChildren(state, job, asked)
    if (isPending === isOver || (result.body ?? '') !== (job.received.get(step) ?? '')) {
      const invariant = names.length > 0 ? 'job-messages' : 'job-children'
      this.fail(invariant, `the wait '${step}' of ${describe(job)} is answered with ${JSON.stringify(result)}`)
    }
  }

  private addChildren(parent: ModelJob, { name, input, result }: Operation<'addChildren' | 'addInheritingChildren'>): void {
    const { state } = this
    if (parent.steps.has(input.step)) return

    storeStep(parent, input.step, { token: input.token, outcome: 'value', isKept: true })
    for (const { spec, replaces } of input.inputs) {
      const { id } = result[parent.children.length]!
      const isNew = id !== state.ownerOf(spec.key)
      const own = this.ports.optionsOf(spec.traceContext)
      const options = name === 'addChildren' ? own : this.withInherited(own, parent)
      this.ports.add(options, { id, isNew }, true)

      const isChild = isNew || replaces
      parent.children.push({ id, state: isChild ? 'unfinished' : 'duplicate' })
      if (!isChild) continue

      const child = Object.assign(state.jobs.get(id)!, { parent, inheritsGroup: options.group !== own.group })
      if (!isOpen(child)) this.fail('job-children', `${describe(parent)} adopts job ${id}, which has ended`)
    }
  }

  private withInherited(own: TaggedOptions, { options }: ModelJob): TaggedOptions {
    const group = this.state.settings.orderedGroups ? own.group : (own.group ?? options.group)
    return { ...own, group, priority: own.priority ?? options.priority }
  }
}
