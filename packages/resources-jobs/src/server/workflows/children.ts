import { ApplicationError, TooLargeError } from '@copycat/protocol'
import type { DatedPosition } from '@copycat/state-machine'
import { limits } from '../../formats/fields.ts'
import type { JobInput, JobRecord } from '../../formats/job-records.ts'
import type { AttemptId } from '../../formats/worker-operations.ts'
import type { ChildBatch, StepId, WaitStatus } from '../../formats/workflow-operations.ts'
import { type Child, type ChildCounts, unfinishedOf, workflowLimits } from '../../formats/workflow-records.ts'
import { dependentsOf } from '../life-cycle/deadlocks.ts'
import type { JobTransitions } from '../life-cycle/job-transitions.ts'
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
  add(batch: ChildBatch, logEntry: DatedPosition): boolean {
    const { jobs, families } = this.state
    const parent = this.state.activeJob(batch)
    if (parent === undefined) return false
    if (jobs.stepsOf(parent).some(({ name }) => name === batch.step)) return true

    const steps = [{ name: batch.step, value: batch.value, next: '' }]
    jobs.checkSteps(parent, steps)
    if (families.of(parent.id).total + batch.inputs.length + batch.following > workflowLimits.children)
      throw new TooLargeError(`a job can have at most ${workflowLimits.children} children, so let some of them add the others`)
    this.checkCanStart(parent, batch.inputs)

    jobs.set(jobs.withSteps(parent, steps))
    for (const input of batch.inputs) {
      const { key, group } = input.spec
      const { id, isNew } = this.transitions.add(input, logEntry)

      // The parent doesn't wait for a job that merely has the key, because that job may be waiting for the parent.
      const isChild = isNew || input.replaces
      const state = isChild ? 'unfinished' : 'duplicate'
      families.add(parent.id, { id, key, group: isChild ? group : '', state, error: '', output: '' })
    }
    return true
  }

  /** Implements `AwaitChildren`. */
  await(request: StepId, { timeOfDay }: DatedPosition): { status: WaitStatus; counts: ChildCounts } {
    const { families, waits } = this.state
    const { id, step, token } = request
    const counts = families.of(id)
    const parent = this.state.activeJob(request)
    if (parent === undefined) return { status: 'lost', counts }

    if (unfinishedOf(counts) <= 0) {
      families.seal(id)
      return { status: 'done', counts }
    }

    waits.set(parent, { kind: 'children', step, names: [], since: timeOfDay, deadline: 0, token, isParked: false })
    return { status: 'pending', counts }
  }

  /** Implements `ReadChildren`. */
  page(request: AttemptId & { from: number; to: number }): Child[] {
    const page: Child[] = []
    if (this.state.activeJob(request) === undefined) return page

    let bytes = 0
    for (const { index, child } of this.state.families.childrenOf(request.id, request.from)) {
      if (index >= request.to || page.length === limits.jobs || bytes >= maxPageBytes) break
      page.push(child)
      bytes += child.key.length + child.error.length + child.output.length
    }
    return page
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
