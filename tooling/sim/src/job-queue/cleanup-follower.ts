import { add } from './model-calls.ts'
import { describe, type Fail, type ModelJob, type ModelState, type TaggedOptions } from './model-state.ts'
import type { ObservedJob, RecordedSteps } from './queue-observer.ts'

/** The part of `QueueModel` that follows clean-ups. It checks `job-cleanups`. */
export class CleanupFollower {
  /** The jobs after the present change. */
  seen: ReadonlyMap<number, ObservedJob> = new Map()
  private readonly state: ModelState
  private readonly fail: Fail
  private readonly optionsOf: (tag: string) => TaggedOptions

  constructor(state: ModelState, fail: Fail, optionsOf: (tag: string) => TaggedOptions) {
    this.state = state
    this.fail = fail
    this.optionsOf = optionsOf
  }

  /** Call it before the step is stored, because a repeated command changes nothing. */
  followStep(job: ModelJob, { steps: [step], cleanup, withdrawn }: RecordedSteps['input']): void {
    if (step === undefined || job.steps.has(step.name)) return

    // One of the same name is from before a restart.
    job.storedCleanups.delete(withdrawn ?? step.name)
    if (cleanup !== undefined) job.storedCleanups.set(step.name, this.optionsOf(tagIn(cleanup.data)!))
  }

  onEnded(job: ModelJob): void {
    const stored = [...job.storedCleanups]
    job.storedCleanups.clear()

    if (job.state !== 'completed') for (const [, options] of stored.toReversed()) this.addHeld(job, options)
    if (job.state === 'failed' && stored.length > 0)
      job.firstUndone = Math.min(...stored.map(([step]) => [...job.steps.keys()].indexOf(step)))

    this.startNext(job)
    if (job.origin !== undefined) this.startNext(job.origin)
  }

  compare(job: ModelJob, { story }: ObservedJob): void {
    const stored = (story?.cleanups ?? []).flatMap(({ id, step }) => (id === 0 ? step : [])).join()
    const expected = [...job.storedCleanups.keys()].join()
    if (stored !== expected) this.fail('job-cleanups', `${describe(job)} has the clean-ups [${stored}], not [${expected}]`)
  }

  /** The queue has a job that the model lacks. */
  checkUnknown({ id, story }: ObservedJob): void {
    if ((story?.cleanupOf ?? 0) !== 0)
      this.fail('job-cleanups', `job ${id} cleans up after job ${story!.cleanupOf} twice, early, or despite a withdrawal`)
  }

  private addHeld(origin: ModelJob, options: TaggedOptions): void {
    const { state } = this
    const seen = this.seen.values().find(({ spec }) => tagIn(spec.data) === options.traceContext)
    if (seen === undefined) return this.fail('job-cleanups', `${describe(origin)} is ${origin.state} without its clean-up`)

    add(state, options, seen.id, Infinity, false)
    origin.cleanups.push(Object.assign(state.jobs.get(seen.id)!, { origin, isHeld: true }))
  }

  /** They run one after the other, the latest first. */
  private startNext({ cleanups }: ModelJob): void {
    const next = cleanups.find(({ id }) => !this.state.ends.has(id))
    if (next?.isHeld === true) this.state.enqueue(next)
  }
}

/** A clean-up has the `traceContext` of its origin, so only its data has its tag. */
function tagIn(encodedData: string): string | undefined {
  return /<cleanup \d+>/.exec(encodedData)?.[0]
}
