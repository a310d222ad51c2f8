import { NumberMap } from '@copycat/kit'
import { TooLargeError } from '@copycat/protocol'
import { hashNumber, hashText, mixHash, type SnapshotInstallation, type Snapshottable } from '@copycat/state-machine'
import { limits } from '../../formats/fields.ts'
import {
  hasEnded,
  isPostponed,
  jobField,
  type JobRecord,
  jobStates,
  noSteps,
  sizeOfStep,
  type Step,
  stepField,
} from '../../formats/job-records.ts'
import type { JobState } from '../../job-types.ts'
import { AgeOrder } from './age-order.ts'
import { FailureHistory } from './failure-history.ts'
import { GroupIndex } from '../groups/group-index.ts'
import { GroupRanks } from '../groups/group-ranks.ts'
import { idMap, recordMap } from '../tables.ts'

/** Estimated bytes of memory for a job record, not counting its strings. */
const jobBytes = 440
/** Estimated bytes that a waiting job of a group takes in the `ReadyQueue`, not counting the name of the group. */
const groupBytes = 400

/** `health()` reports a job once it has been interrupted this many times in a row. */
// Decides replicated state.
const reportedInterruptions = 10

/** `health()` reports an unfinished job once this many of its attempts have failed. A failure or two are ordinary. */
// Decides replicated state.
const reportedFailures = 3

/** Removing this many steps of a job counts as one step of the command's work budget. */
// Decides replicated state.
const stepsPerUnit = 8

const jobsPerSlice = 1_000

/** The jobs of a queue with their steps, and the indexes by state and by due time. */
export class JobTable {
  private readonly jobs = new NumberMap(jobField, { hash: hashJob, bytes: bytesOfJob })
  /** For each state, the ids of its jobs, keyed by `JobRecord.position`. */
  private readonly states = Object.fromEntries(jobStates.map((state) => [state, idMap()])) as Readonly<
    Record<JobState, NumberMap<number>>
  >
  private readonly ages = Object.fromEntries(jobStates.map((state) => [state, new AgeOrder()])) as Record<JobState, AgeOrder>
  /** The ids of delayed and retrying jobs, sorted by the time of day at which they are due, then by id. */
  readonly delays: NumberMap<number> = idMap()
  /** The ids of active jobs with a deadline (attempt timeout, or time left to stop), sorted by that logged time, then by id. */
  readonly deadlines: NumberMap<number> = idMap()
  /** The unfinished jobs that keep being interrupted, by id, each with the time of day since which it has been listed here. */
  readonly oftenInterrupted: NumberMap<number> = idMap()
  /** Likewise, the unfinished jobs that keep failing. */
  readonly oftenFailed: NumberMap<number> = idMap()
  /** The stored steps of all jobs, keyed by job id and step number. */
  private readonly steps = recordMap(stepField)
  readonly failures: FailureHistory = new FailureHistory()
  readonly groups: GroupIndex = new GroupIndex(this.jobs)
  readonly groupRanks: GroupRanks = new GroupRanks(this.groups, this.jobs)
  /** Total size of the results of the completed jobs. Snapshots don't have it, so it is counted again after an install. */
  resultBytes = 0
  private readonly consumeStep: () => void
  private readonly onRemoved: (job: JobRecord) => void

  /** @param consumeStep charges the work budget of the current command. */
  constructor(consumeStep: () => void, onRemoved: (job: JobRecord) => void) {
    this.onRemoved = onRemoved
    this.consumeStep = consumeStep
  }

  get parts(): Snapshottable[] {
    return [
      this.jobs,
      ...Object.values(this.states),
      this.delays,
      this.deadlines,
      this.oftenInterrupted,
      this.oftenFailed,
      this.steps,
    ]
  }

  /** Derives what snapshots don't have from the installed jobs. */
  *rebuild(): SnapshotInstallation {
    this.resultBytes = 0
    this.groups.clear()
    this.groupRanks.clear()

    let count = 0
    for (const state of jobStates) {
      this.ages[state].clear()
      for (const job of this.inState(state)) {
        this.resultBytes += resultBytesOf(job)
        this.groups.add(job)
        this.groupRanks.onChange(undefined, job)
        this.ages[state].add(job)
        if (++count % jobsPerSlice === 0) yield
      }
    }
  }

  get(id: number): JobRecord | undefined {
    return this.jobs.get(id)
  }

  count(state: JobState): number {
    return this.states[state].size
  }

  /** The job with the lowest position in a state. */
  first(state: JobState): JobRecord | undefined {
    const id = this.states[state].firstValue
    return id === undefined ? undefined : this.jobs.get(id)
  }

  /**
   * The jobs in a state whose `position` comes after `after`. 0: all of them.
   * @param group `''` for the jobs of the whole queue.
   */
  *inState(
    state: JobState,
    after: number = 0,
    reverse: boolean = false,
    group: string = '',
  ): Generator<JobRecord, void, undefined> {
    if (group !== '') {
      for (const id of this.groups.idsOf(group, state, after, reverse)) yield this.jobs.get(id)!
      return
    }

    const ids = this.states[state]
    for (const { value } of reverse ? ids.entriesBefore(after === 0 ? Infinity : after) : ids.entries(after + 1))
      yield this.jobs.get(value)!
  }

  /** The ids of all jobs that come after the id `after`. 0: all of them. */
  ids(after: number, reverse: boolean): Iterable<number> {
    const entries = reverse ? this.jobs.entriesBefore(after === 0 ? Infinity : after) : this.jobs.entries(after + 1)
    return entries.map(({ key }) => key)
  }

  /** Like {@link inState}, but leaves out most jobs that entered the state after the time of day `enteredBy`. */
  *oldInState(state: JobState, after: number, group: string, enteredBy: number): Generator<JobRecord, void, undefined> {
    const ages = this.ages[state]
    for (const job of this.inState(state, after, false, group)) {
      yield job
      if (job.since <= enteredBy || !ages.isInOrder(job)) continue

      // The whole queue may have far more exceptions than a group has jobs.
      if (group !== '' && ages.hasExceptionsAfter(job)) continue

      for (const id of ages.exceptionsAfter(job)) yield this.jobs.get(id)!
      return
    }
  }

  /** Of the delayed and retrying jobs, the one with the highest `position` below `before`. */
  lastPostponed(before: number): JobRecord | undefined {
    const [delayed] = this.inState('delayed', before, true)
    const [retrying] = this.inState('retrying', before, true)
    return (delayed?.position ?? 0) > (retrying?.position ?? 0) ? delayed : retrying
  }

  /** Adds or replaces a job, and updates the indexes. */
  set(job: JobRecord): void {
    const { id, state, position, due } = job
    const before = this.jobs.set(id, job)
    const hasMoved = before?.position !== position || before.state !== state
    if (hasMoved || before.since !== job.since) {
      if (before !== undefined) this.ages[before.state].delete(before)
      this.ages[state].add(job)
    }

    if (hasMoved) {
      if (before !== undefined) this.states[before.state].delete(before.position)
      this.states[state].set(position, id)

      if (before === undefined) this.groups.add(job)
      else this.groups.move(before, job)
    }
    if (hasMoved || before.since !== job.since) this.groupRanks.onChange(before, job)

    if (before !== undefined && before.due !== 0) this.dueIndexOf(before)?.delete(before.due, id)
    if (due !== 0) this.dueIndexOf(job)?.set(due, id, id)
    this.resultBytes += resultBytesOf(job) - resultBytesOf(before)

    track(this.oftenInterrupted, isOftenInterrupted, before, job)
    track(this.oftenFailed, hasOftenFailed, before, job)
  }

  /** Removes a job that has ended. */
  remove(job: JobRecord): void {
    this.jobs.delete(job.id)
    this.resultBytes -= resultBytesOf(job)
    this.states[job.state].delete(job.position)
    this.ages[job.state].delete(job)
    this.groups.delete(job)
    this.groupRanks.onChange(job, undefined)
    // This may still read the job's steps.
    this.onRemoved(job)
    this.removeSteps(job)
    this.failures.remove(job.id)
  }

  stepsOf({ id, stepBytes }: JobRecord): readonly Step[] {
    if (stepBytes === 0) return noSteps

    const steps: Step[] = []
    for (let step = this.steps.get(id); step !== undefined; step = this.steps.get(id, steps.length)) steps.push(step)
    return steps
  }

  /**
   * Stores a step. The caller must add the returned size to the job's `stepBytes`.
   * @param number counts from 0, without gaps.
   */
  addStep(id: number, number: number, step: Step): number {
    this.steps.set(id, step, number)
    return sizeOfStep(step)
  }

  canAddSteps(job: JobRecord, steps: readonly Step[]): boolean {
    const stepBytes = steps.reduce((sum, step) => sum + sizeOfStep(step), job.stepBytes)
    return this.stepCountOf(job) + steps.length <= limits.steps && stepBytes <= limits.stepBytes
  }

  /** @throws {TooLargeError} unless the job has room for these steps. */
  checkSteps(job: JobRecord, steps: readonly Step[]): void {
    if (!this.canAddSteps(job, steps))
      throw new TooLargeError(`a job can have at most ${limits.steps} steps, with ${limits.stepBytes} bytes in total`)
  }

  /** Stores further steps of a job, and returns the changed job, which the caller must set. */
  withSteps(job: JobRecord, steps: readonly Step[]): JobRecord {
    const first = this.stepCountOf(job)
    let { stepBytes } = job
    for (const [offset, step] of steps.entries()) stepBytes += this.addStep(job.id, first + offset, step)
    return { ...job, interruptions: 0, stepBytes }
  }

  /** Removes the stored steps of a job. The caller must set the job's `stepBytes` to 0. */
  removeSteps({ id, stepBytes }: JobRecord): void {
    if (stepBytes === 0) return
    for (let number = 0; this.steps.delete(id, number) !== undefined;) if (++number % stepsPerUnit === 0) this.consumeStep()
  }

  /** @param number counts from 0. */
  stepAt({ id }: JobRecord, number: number): Step | undefined {
    return this.steps.get(id, number)
  }

  lastStepOf(job: JobRecord): Step | undefined {
    return job.stepBytes === 0 ? undefined : this.stepAt(job, this.stepCountOf(job) - 1)
  }

  /** Removes the step with this number and all later ones, and returns the changed job, which the caller must set. */
  withoutStepsFrom(job: JobRecord, first: number): JobRecord {
    let { stepBytes } = job
    for (let number = this.stepCountOf(job) - 1; number >= first; number--) {
      stepBytes -= sizeOfStep(this.steps.delete(job.id, number)!)
      if (number % stepsPerUnit === 0) this.consumeStep()
    }
    return { ...job, stepBytes }
  }

  stepCountOf({ id, stepBytes }: JobRecord): number {
    return stepBytes === 0 ? 0 : this.steps.lower(id, Infinity)!.subkey + 1
  }

  private dueIndexOf(job: JobRecord): NumberMap<number> | undefined {
    if (job.state === 'waiting') return undefined
    return isPostponed(job) ? this.delays : this.deadlines
  }
}

function resultBytesOf(job: JobRecord | undefined): number {
  return job?.state === 'completed' ? job.output.length : 0
}

/** Keeps a job in `index` for as long as it meets a condition, with the time of day at which it began to. */
function track(
  index: NumberMap<number>,
  meets: (job: JobRecord) => boolean,
  before: JobRecord | undefined,
  job: JobRecord,
): void {
  if (meets(job) === (before !== undefined && meets(before))) return
  if (meets(job)) index.set(job.id, job.since)
  else index.delete(job.id)
}

function hasOftenFailed(job: JobRecord): boolean {
  return failuresOf(job) >= reportedFailures && !hasEnded(job)
}

/** How many attempts of an unfinished job have failed. */
export function failuresOf({ attempts, state }: JobRecord): number {
  return state === 'active' ? attempts - 1 : attempts
}

function isOftenInterrupted(job: JobRecord): boolean {
  return job.interruptions >= reportedInterruptions && !hasEnded(job)
}

/**
 * Omits state, position and due time, which the indexes hash. Samples only a little data: the id identifies the `Add` command.
 */
function hashJob({ spec, since, place, attempts, interruptions, token, stop, error, output }: JobRecord): number {
  const numbers = mixHash(mixHash(hashNumber(place), hashNumber(token)), mixHash(attempts + 1_024 * interruptions, since | 0))
  const texts = mixHash(hashText(spec.data, 4), stop.length + 16 * error.length)
  return mixHash(numbers, output === '' ? texts : mixHash(texts, hashText(output, 4)))
}

/** Estimated memory of a job. Names and errors count double, because V8 may store them with two bytes per character. */
function bytesOfJob(job: JobRecord): number {
  const { spec, error, output } = job
  const { data, name, group, key, traceContext, schedule } = spec
  const characters = name.length + group.length + key.length + traceContext.length + schedule.length + error.length

  // No quota can refuse the timer that moves delayed jobs into the tables of their groups. So they are charged for that now.
  const reserved = isPostponed(job) && group !== '' ? groupBytes + 2 * group.length : 0
  return jobBytes + data.length + output.length + 2 * characters + reserved
}
