import { type JobRecord, sizeOfStep, type Step } from '../../formats/job-records.ts'
import { type AttemptCounts, isUnfollowed, type StepOutcomes } from '../../formats/step-operations.ts'
import type { SavedSteps } from '../../formats/worker-operations.ts'
import type { QueueState } from '../queue-state.ts'

/** How the steps of an attempt are stored, and restart their job's count of attempts. */
export class Steps {
  private readonly state: QueueState

  constructor(state: QueueState) {
    this.state = state
  }

  /**
   * Implements `SaveSteps`. It restarts no count, because its worker goes on believing in the attempt that it was given.
   * @throws {TooLargeError}
   */
  save({ id, token, steps }: SavedSteps): boolean {
    const job = this.state.activeJob({ id, token })
    if (job !== undefined) this.store(job, steps, true)
    return job !== undefined
  }

  /** Implements `RecordSteps`. @throws {TooLargeError} */
  record({ id, token, steps, failed, dependsOnCount }: StepOutcomes): AttemptCounts | undefined {
    const { jobs, tallies } = this.state
    const active = this.state.activeJob({ id, token })
    if (active === undefined) return undefined

    if (this.store(active, steps, dependsOnCount)) this.restartCount(jobs.get(id)!)

    const job = jobs.get(id)!
    if (failed.length > 0 && !tallies.has(id)) {
      // Nobody has noted whether the handler went by its count when it stored these errors.
      const hasErrors = jobs.stepsOf(job).some(({ next }) => next !== '')
      tallies.change(id, { floor: hasErrors ? job.attempts : 1 })
    }

    const failures = failed.map((name) => tallies.onFailed(job, name))
    return { attempt: job.attempts, maxAttempts: job.spec.maxAttempts, spared: tallies.of(id).spared, failures }
  }

  /** @returns whether every step that has failed is stored now, and one of them by this call. */
  private store(job: JobRecord, steps: readonly Step[], dependsOnCount: boolean): boolean {
    const { jobs, tallies } = this.state
    const stored = new Map(jobs.stepsOf(job).map((step, number) => [step.name, { step, number }]))

    // The command may be repeated in a new session.
    const added = steps.filter(({ name }) => !stored.has(name))
    const replacing = steps.filter((step) => this.replaces(step, stored.get(step.name)?.step))
    if (added.length + replacing.length === 0) return false

    const growth = replacing.reduce((sum, step) => sum + sizeOfStep(step) - sizeOfStep(stored.get(step.name)!.step), 0)
    const grown = { ...job, stepBytes: job.stepBytes + growth }
    jobs.checkSteps(grown, added)

    for (const step of replacing) jobs.addStep(job.id, stored.get(step.name)!.number, step)
    jobs.set(jobs.withSteps(grown, added))
    if (!tallies.has(job.id)) return false

    const settled = [...replacing, ...added].filter((step) => !isUnfollowed(step))
    if (dependsOnCount && settled.some(({ next }) => next !== '')) tallies.change(job.id, { floor: tallies.countedOf(job) })
    return settled.map(({ name }) => tallies.onStored(job.id, name)).includes(true)
  }

  /** An unfollowed error gives way when another step follows it, or when its step succeeds after the attempt's timeout. */
  private replaces(step: Step, stored: Step | undefined): boolean {
    return stored !== undefined && isUnfollowed(stored) && !isUnfollowed(step) && this.state.has('stepAttempts')
  }

  private restartCount(job: JobRecord): void {
    const { jobs, tallies } = this.state
    const { earlier, floor } = tallies.of(job.id)
    const attempts = Math.min(job.attempts, floor)

    tallies.change(job.id, { earlier: earlier + job.attempts - attempts, spared: 0 })
    jobs.set({ ...job, attempts })
  }
}
