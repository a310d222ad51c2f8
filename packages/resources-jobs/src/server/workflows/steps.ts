import type { DatedPosition } from '@copycat/state-machine'
import { type JobRecord, sizeOfStep, type Step } from '../../formats/job-records.ts'
import { type AttemptCounts, type EndedStep, isUnfollowed, type StepOutcomes } from '../../formats/step-operations.ts'
import { firstStepLimits, type NotedStep, type StepLimits, stepLimits } from '../../formats/step-records.ts'
import type { SavedSteps } from '../../formats/worker-operations.ts'
import { closeOpenWait } from '../life-cycle/open-waits.ts'
import type { QueueState } from '../queue-state.ts'
import { checkRoomForCleanup, storeCleanup, withdrawCleanup } from '../life-cycle/cleanups.ts'

type CountReads = Pick<StepOutcomes, 'seenCount' | 'believesLast'>

/** How the steps of an attempt are stored, and restart their job's count of attempts. */
export class Steps {
  private readonly state: QueueState

  constructor(state: QueueState) {
    this.state = state
  }

  /**
   * Implements `SaveSteps`. It restarts no count, because its worker goes on believing in the attempt that it was given, and it
   * keeps the limits within which that worker can read the job again.
   * @throws {TooLargeError}
   */
  save({ id, token, steps }: SavedSteps): boolean {
    const job = this.state.activeJob({ id, token })
    if (job !== undefined)
      this.settle(job, this.store(job, steps, firstStepLimits), { seenCount: job.attempts, believesLast: false })
    return job !== undefined
  }

  /** Implements `RecordSteps`. @throws {TooLargeError} */
  record(outcomes: StepOutcomes, { timeOfDay }: DatedPosition): AttemptCounts | undefined {
    const { jobs, tallies } = this.state
    const { id, token, failed, culprit, cleanup, withdrawn, backoff, isParallel = false } = outcomes
    const active = this.state.activeJob(outcomes)
    if (active === undefined) return undefined

    const steps = outcomes.steps.map((step) => this.noted(active, step, timeOfDay, isParallel))
    if (cleanup !== undefined && steps[0] !== undefined) checkRoomForCleanup(this.state, active, steps[0].name)

    const stored = this.store(active, steps, stepLimits)
    if (cleanup !== undefined && stored[0] !== undefined)
      storeCleanup(this.state, active, { step: stored[0].name, spec: cleanup })
    if (withdrawn !== undefined && stored[0] !== undefined) withdrawCleanup(this.state, active, withdrawn)
    if (this.settle(active, stored, outcomes)) this.restartCount(jobs.get(id)!)

    const job = jobs.get(id)!
    if ((failed.length > 0 || culprit !== undefined) && !tallies.has(id)) {
      // Nobody has noted whether the handler went by its count when it stored these errors.
      const hasErrors = jobs.steps.of(job).some(({ next }) => next !== '')
      tallies.change(id, { floor: hasErrors ? job.attempts : 1 })
    }
    if (failed.length > 0) closeOpenWait(this.state, job)
    if (culprit !== undefined || backoff !== undefined)
      tallies.change(id, { culprit: culprit ?? '', culpritToken: token, backoff: backoff ?? 0 })

    const failures = failed.map(({ name, duration }) => tallies.onFailed(job, name, Math.max(0, timeOfDay - duration)))
    return { attempt: job.attempts, maxAttempts: job.spec.maxAttempts, spared: tallies.of(id).spared, failures }
  }

  private noted(
    job: JobRecord,
    { name, value, next, kind, duration }: EndedStep,
    timeOfDay: number,
    isParallel: boolean,
  ): NotedStep {
    const { families, tallies } = this.state
    const failed = tallies.failedStep(job.id, name)
    const wait = kind === 'children' ? families.of(job.id).lastWait : undefined
    const since = (wait?.step === name ? wait.since : failed?.since) ?? 0
    const startedAt = since === 0 ? Math.max(0, timeOfDay - duration) : since

    // The last failure of a step with attempts of its own is counted before it is stored.
    const attempts = (failed?.failures ?? 0) + Number(failed?.token !== job.token)
    return { name, value, next, note: { kind, startedAt, endedAt: timeOfDay, attempts, isParallel } }
  }

  /** @returns those of the steps that are new, because the command may be repeated in a new session. */
  private store(job: JobRecord, steps: readonly NotedStep[], limits: StepLimits): NotedStep[] {
    const { jobs } = this.state
    const added: NotedStep[] = []
    const replacing = new Map<number, NotedStep>()
    let { stepBytes } = job

    for (const step of steps) {
      const number = jobs.steps.numberOf(job, step.name)
      const stored = number === undefined ? undefined : jobs.steps.at(job, number)
      if (stored === undefined) added.push(step)
      else if (this.replaces(step, stored)) {
        replacing.set(number!, step.next === '' ? step : { ...step, note: stored.note })
        stepBytes += sizeOfStep(step) - sizeOfStep(stored)
      }
    }
    if (added.length + replacing.size === 0) return []

    const grown = stepBytes === job.stepBytes ? job : { ...job, stepBytes }
    jobs.steps.check(grown, added, limits)
    for (const [number, step] of replacing) jobs.steps.put(job.id, number, step)
    jobs.set(jobs.steps.withSteps(grown, added))
    return replacing.size === 0 ? added : [...replacing.values(), ...added]
  }

  /** An unfollowed error gives way when another step follows it, or when its step succeeds after the attempt's timeout. */
  private replaces(step: Step, stored: Step): boolean {
    return isUnfollowed(stored) && !isUnfollowed(step) && this.state.has('stepAttempts')
  }

  /**
   * Keeps the count from falling below what the handler may have acted on.
   * @returns whether the count must be set anew: because every step that has failed is stored now, or because it is too low.
   */
  private settle(job: JobRecord, stored: readonly Step[], { seenCount, believesLast }: CountReads): boolean {
    const { tallies } = this.state
    if (!tallies.has(job.id)) return false

    const settled = stored.filter((step) => !isUnfollowed(step))
    const { floor, spared } = tallies.of(job.id)
    const hasActed = believesLast || settled.some(({ next }) => next !== '')
    const newFloor = hasActed ? Math.max(floor, Math.min(seenCount - spared, job.spec.maxAttempts)) : floor
    if (newFloor !== floor) tallies.change(job.id, { floor: newFloor })

    return (
      settled.map(({ name }) => tallies.onStored(job.id, name)).includes(true) || (newFloor > floor && newFloor > job.attempts)
    )
  }

  private restartCount(job: JobRecord): void {
    const { jobs, tallies } = this.state
    const { earlier, floor } = tallies.of(job.id)
    const attempts = Math.min(earlier + job.attempts, floor)

    tallies.change(job.id, { earlier: earlier + job.attempts - attempts, spared: 0 })
    jobs.set({ ...job, attempts })
  }
}
