import { ApplicationError, TooLargeError } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import type { SessionId } from '@copycat/utils'
import type { ChildPageRequest, Inheritance, InheritingBatch, TimedWait, WaitAnswer } from '../../formats/child-operations.ts'
import { endedBefore, horizonOf, type LastWait } from '../../formats/family-records.ts'
import { limits, unlimited } from '../../formats/fields.ts'
import type { JobInput, JobRecord } from '../../formats/job-records.ts'
import { type Child, unfinishedOf, workflowLimits } from '../../formats/workflow-records.ts'
import { changeBlocking } from '../life-cycle/cleanups.ts'
import { dependentsOf } from '../life-cycle/deadlocks.ts'
import type { JobTransitions } from '../life-cycle/job-transitions.ts'
import { move } from '../life-cycle/move.ts'
import { openWaitOf } from '../life-cycle/open-waits.ts'
import type { QueueState } from '../queue-state.ts'

/** Bytes of children after which a page ends. It has at least one. */
const maxPageBytes = 256 * 1024

/** How handlers add children, wait for them and read them. */
export class Children {
  private readonly state: QueueState
  private readonly transitions: JobTransitions

  constructor(state: QueueState, transitions: JobTransitions) {
    this.state = state
    this.transitions = transitions
  }

  /** Implements `AddChildren`. It adds all or none. */
  add(batch: InheritingBatch, logEntry: DatedPosition): boolean {
    const { jobs, keys, families } = this.state
    const parent = this.state.activeJob(batch)
    if (parent === undefined) return false
    if (jobs.steps.find(parent, batch.step) !== undefined) return true

    const { timeOfDay } = logEntry
    const { isParallel = false } = batch
    const note = { kind: 'addChildren', startedAt: timeOfDay, endedAt: timeOfDay, attempts: 1, isParallel } as const
    const steps = [{ name: batch.step, value: batch.value, next: '', note: this.state.has('histories') ? note : undefined }]
    jobs.steps.check(parent, steps)
    if (families.of(parent.id).total + batch.inputs.length + batch.following > workflowLimits.children)
      throw new TooLargeError(`a job can have at most ${workflowLimits.children} children, so let some of them add the others`)
    this.checkCanStart(parent, batch.inputs)

    jobs.set(jobs.steps.withSteps(parent, steps))
    for (const [index, own] of batch.inputs.entries()) {
      const input = this.withInherited(own, parent, batch.inherits[index])
      const { key, group } = input.spec
      const { id, isNew } = this.transitions.add(input, logEntry)

      // The parent doesn't wait for a job that merely has the key, because that job may be waiting for the parent.
      const isChild = isNew || input.replaces
      const state = isChild ? 'unfinished' : 'duplicate'
      const child: Child = { id, key, group: isChild ? group : '', state, error: '', output: '' }
      const adopt = (): void => families.add(parent.id, child, group !== own.spec.group)
      if (keys.hasCleanups(key)) changeBlocking(this.state, [id], adopt)
      else adopt()
    }
    return true
  }

  /** Implements `AwaitChildren`. */
  await(request: TimedWait, { timeOfDay }: DatedPosition): WaitAnswer {
    const { families, waits } = this.state
    const { id, step, token } = request
    const counts = families.of(id)
    const parent = this.state.activeJob(request)
    if (parent === undefined) return { status: 'lost', counts, timeoutNumber: 0 }

    const deadline = this.state.has('mendedChildren') ? this.recordWait(parent, request, timeOfDay).deadline : 0
    const isComplete = unfinishedOf(counts) <= 0
    if (!isComplete && (deadline === 0 || deadline > timeOfDay)) {
      waits.set(parent, { kind: 'children', step, names: [], since: timeOfDay, deadline, token, isParked: false })
      return { status: 'pending', counts, timeoutNumber: 0 }
    }

    if (isComplete) {
      families.update(id, { sealed: counts.total })
      return { status: 'done', counts, timeoutNumber: 0 }
    }

    // An earlier attempt may have begun the wait, and ended without parking the job.
    if (waits.get(id)?.kind === 'children') waits.delete(parent)
    const timeoutNumber = (counts.timeouts ?? 0) + 1
    families.update(id, { timeouts: timeoutNumber, toldTimeout: timeoutNumber })
    return { status: 'done', counts, timeoutNumber }
  }

  /** Implements `ReadChildren`. */
  page(request: ChildPageRequest): Child[] {
    const { id, from, to, timeoutNumber } = request
    const page: Child[] = []
    if (this.state.activeJob(request) === undefined) return page

    let bytes = 0
    for (const { index, child } of this.state.families.childrenOf(id, from)) {
      if (index >= to || page.length === limits.jobs || bytes >= maxPageBytes) break

      const isLate = timeoutNumber !== 0 && !endedBefore(timeoutNumber, child)
      page.push(isLate ? { ...child, group: '', state: 'unfinished', error: '', output: '' } : child)
      bytes += child.key.length + child.error.length + child.output.length
    }
    return page
  }

  /**
   * A handler that awaits a child's `result` holds a slot of its group meanwhile, which the child may need. So the child leaves a
   * limited group that it has only inherited.
   * @returns whether it did.
   */
  onResultAwaited(id: number, session: SessionId, logEntry: DatedPosition): boolean {
    const { jobs, families, workers, groupLimits } = this.state
    const parentage = families.parentageOf(id)
    if (parentage?.inheritsGroup !== true) return false

    const child = jobs.get(id)!
    const parent = jobs.get(parentage.parent)
    const isAwaitedByParent = parent?.state === 'active' && workers.get(parent.worker)!.session === session
    if (!isAwaitedByParent || child.token !== 0 || groupLimits.concurrencyOf(child.spec.group) === unlimited) return false

    move(this.state, { ...child, spec: { ...child.spec, group: '' }, position: 0, place: 0 }, child.state, logEntry, child.due)
    // After a restart, another child may have its index.
    if (families.linkOf(id) !== undefined) families.updateChild(parentage, { group: '' })
    families.updateParentage(id, { inheritsGroup: false })
    return true
  }

  /** A parent blocks its ordered group while it waits, so a child could never start there. */
  private withInherited(input: JobInput, parent: JobRecord, inherits: Inheritance | undefined): JobInput {
    if (inherits === undefined) return input

    const { group } = inherits.group && !this.state.settings.orderedGroups ? parent.spec : input.spec
    const { priority } = inherits.priority ? parent.spec : input.spec
    return { ...input, spec: { ...input.spec, group, priority } }
  }

  /** A job asks again when it is woken, and after a crash. That is the same wait, with the same deadline. */
  private recordWait(parent: JobRecord, { step, token, timeout }: TimedWait, timeOfDay: number): LastWait {
    const { jobs, families } = this.state
    const open = openWaitOf(this.state, parent)
    const before = horizonOf(families.of(parent.id))
    const begun =
      open?.step === step
        ? open
        : { step, since: timeOfDay, before, deadline: 0, isClosed: false, isParentRetried: false, isStale: false }

    const fromNow = timeout === undefined ? 0 : Math.max(1, timeOfDay + timeout)
    const deadline = begun.deadline === 0 || timeout === undefined ? fromNow : begun.deadline
    const lastWait = { ...begun, position: jobs.steps.countOf(parent), deadline, token }
    families.update(parent.id, { lastWait })
    return lastWait
  }

  private checkCanStart(parent: JobRecord, inputs: readonly JobInput[]): void {
    const refuse = (reason: string): never => {
      throw new ApplicationError(`a child could never start, because ${reason}`, { outcome: 'not-applied' })
    }

    const { key } = parent.spec
    if (key !== '' && inputs.some(({ spec }) => spec.key === key)) refuse(`it has the key of its parent, '${key}'`)
    if (inputs.every(({ spec }) => spec.group === '')) return

    const dependents = dependentsOf(this.state, parent)
    const blocked = inputs.find(({ spec }) => dependents.holds(spec.group))
    if (blocked !== undefined)
      refuse(`its ordered group '${blocked.spec.group}' is held by its parent, or by a job that waits for its parent`)
  }
}
