import { NumberMap } from '@copycat/kit'
import { hashNumber, hashText, mixHash, type SnapshotInstallation, type Snapshottable } from '@copycat/state-machine'
import { hasEnded, isPostponed, jobField, type JobRecord, jobStates } from '../../formats/job-records.ts'
import type { JobState } from '../../job-types.ts'
import { AgeOrder } from './age-order.ts'
import { FailureHistory } from './failure-history.ts'
import { GroupIndex } from '../groups/group-index.ts'
import { GroupRanks } from '../groups/group-ranks.ts'
import type { StepTable } from './step-table.ts'
import { idMap } from '../tables.ts'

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

const jobsPerSlice = 1_000

/** The jobs that are in one state. */
interface StateIndex {
  /** Keyed by `JobRecord.position`. */
  readonly ids: NumberMap<number>
  readonly ages: AgeOrder
}

/** The jobs of a queue with their steps, and the indexes by state and by due time. */
export class JobTable {
  private readonly jobs = new NumberMap(jobField, { hash: hashJob, bytes: bytesOfJob })
  private readonly states = new Map(jobStates.map((state) => [state, { ids: idMap(), ages: new AgeOrder() }]))
  /** The ids of delayed and retrying jobs, sorted by the time of day at which they are due, then by id. */
  readonly delays: NumberMap<number> = idMap()
  /** The ids of active jobs with a deadline (attempt timeout, or time left to stop), sorted by that logged time, then by id. */
  readonly deadlines: NumberMap<number> = idMap()
  /** The unfinished jobs that keep being interrupted, by id, each with the time of day since which it has been listed here. */
  readonly oftenInterrupted: NumberMap<number> = idMap()
  /** Likewise, the unfinished jobs that keep failing. */
  readonly oftenFailed: NumberMap<number> = idMap()
  readonly steps: StepTable
  readonly failures: FailureHistory = new FailureHistory()
  readonly groups: GroupIndex = new GroupIndex(this.jobs)
  readonly groupRanks: GroupRanks = new GroupRanks(this.groups, this.jobs)
  /** Total size of the results of the completed jobs. Snapshots don't have it, so it is counted again after an install. */
  resultBytes = 0

  constructor(steps: StepTable) {
    this.steps = steps
  }

  get parts(): Snapshottable[] {
    return [
      this.jobs,
      ...this.states.values().map(({ ids }) => ids),
      this.delays,
      this.deadlines,
      this.oftenInterrupted,
      this.oftenFailed,
      ...this.steps.parts,
    ]
  }

  /** Derives what snapshots don't have from the installed jobs. */
  *rebuild(): SnapshotInstallation {
    this.resultBytes = 0
    this.steps.onInstalled()
    this.groups.clear()
    this.groupRanks.clear()

    let count = 0
    for (const state of jobStates) {
      const { ages } = this.indexOf(state)
      ages.clear()
      for (const job of this.inState(state)) {
        this.resultBytes += resultBytesOf(job)
        this.groups.add(job)
        this.groupRanks.onChange(undefined, job)
        ages.add(job)
        if (++count % jobsPerSlice === 0) yield
      }
    }
  }

  get(id: number): JobRecord | undefined {
    return this.jobs.get(id)
  }

  count(state: JobState): number {
    return this.indexOf(state).ids.size
  }

  /** The job with the lowest position in a state. */
  first(state: JobState): JobRecord | undefined {
    const id = this.indexOf(state).ids.firstValue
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

    const { ids } = this.indexOf(state)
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
    const { ages } = this.indexOf(state)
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
      if (before !== undefined) this.removeFromState(before)
      this.addToState(job)

      if (before === undefined) this.groups.add(job)
      else if (hasMoved) this.groups.move(before, job)
      this.groupRanks.onChange(before, job)
    }

    if (before !== undefined && before.due !== 0) this.dueIndexOf(before)?.delete(before.due, id)
    if (due !== 0) this.dueIndexOf(job)?.set(due, id, id)
    this.resultBytes += resultBytesOf(job) - resultBytesOf(before)

    track(this.oftenInterrupted, isOftenInterrupted, before, job)
    track(this.oftenFailed, hasOftenFailed, before, job)
  }

  /** Removes a job that has ended, but not its steps. */
  remove(job: JobRecord): void {
    this.jobs.delete(job.id)
    this.resultBytes -= resultBytesOf(job)
    this.removeFromState(job)
    this.groups.delete(job)
    this.groupRanks.onChange(job, undefined)
    this.failures.remove(job.id)
  }

  private indexOf(state: JobState): StateIndex {
    return this.states.get(state)!
  }

  private addToState(job: JobRecord): void {
    const { ids, ages } = this.indexOf(job.state)
    ids.set(job.position, job.id)
    ages.add(job)
  }

  private removeFromState(job: JobRecord): void {
    const { ids, ages } = this.indexOf(job.state)
    ids.delete(job.position)
    ages.delete(job)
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
