import {
  type Executor,
  SlicedState,
  type SnapshotInstallation,
  SnapshotList,
  SnapshotParts,
  type Snapshottable,
} from '@copycat/state-machine'
import type { JobRecord } from '../formats/job-records.ts'
import type { ReadyQueue } from './groups/ready-queue.ts'
import type { JobTable } from './jobs/job-table.ts'
import type { HasTime } from './tables.ts'
import type { WorkerRecord, WorkerTable } from './worker-table.ts'
import { NameLines } from './names/name-lines.ts'
import { NamedWorkers } from './names/named-workers.ts'

/** Earlier jobs are put into the lines in batches, each a unit of work. The remaining budget keeps the queue running. */
// Decides replicated state.
const backfill = { batchLength: 5, maxBatches: 200 } as const

interface Progress {
  /** The waiting jobs with a position above `filledTo` and up to `fillUntil` may be missing from the lines. */
  filledTo: number
  fillUntil: number
  /** The time of day at which a worker that takes every job last stopped. */
  lastDeparture: number
}

/** What the matcher uses of `QueueState`. */
interface MatchedQueue {
  readonly executor: Executor
  readonly jobs: JobTable
  readonly ready: ReadyQueue
  readonly workers: WorkerTable
  readonly counters: { readonly lastNumber: number; readonly workerlessSince: number }
  readonly nextNumber: () => number
  readonly names: NameMatcher | undefined
  setNames(names: NameMatcher | undefined): void
}

/** A job that can start, and its worker. */
export interface Match {
  readonly job: JobRecord
  readonly worker: WorkerRecord
}

/** Pairs jobs with workers by their names. A queue has one from its first worker with names on, so other queues pay nothing. */
export class NameMatcher {
  readonly lines: NameLines
  readonly workers: NamedWorkers
  private progress: Progress
  private readonly state: MatchedQueue

  constructor(state: MatchedQueue) {
    this.state = state
    this.lines = new NameLines(state.jobs, state.nextNumber)
    this.workers = new NamedWorkers(() => state.executor.consumeStep())
    this.progress = { filledTo: 0, fillUntil: state.counters.lastNumber, lastDeparture: state.counters.workerlessSince }
  }

  get parts(): Snapshottable[] {
    const progress = new SnapshotList(
      () => [{ ...this.progress }],
      ([stored]) => (this.progress = { ...stored! }),
    )
    return [progress, ...this.lines.parts, ...this.workers.parts]
  }

  /** Whether the lines still lack jobs from before the first worker with names, and so don't tell which job is next. */
  get isFilling(): boolean {
    return this.progress.filledTo < this.progress.fillUntil
  }

  /** The time of day since which a name that no worker takes has had none, unless its jobs came later. */
  untakenSince(name: string): number {
    return Math.max(this.progress.lastDeparture, this.lines.lastDeparture(name))
  }

  /** @param names undefined if the worker took every job. */
  noteDeparture(names: readonly string[] | undefined, timeOfDay: number): void {
    if (names === undefined) this.progress.lastDeparture = timeOfDay
    else for (const name of names) this.lines.noteDeparture(name, timeOfDay)
  }

  /** Brings the lines up to date. */
  settle(hasTime: HasTime): void {
    const { jobs, ready } = this.state
    const { progress } = this
    this.lines.settle(hasTime)

    for (let batches = 0; this.isFilling && batches < backfill.maxBatches && hasTime(); batches++) {
      const batch = jobs.inState('waiting', progress.filledTo).take(backfill.batchLength).toArray()
      for (const job of batch) ready.addToNameLines(job)
      progress.filledTo = batch.length < backfill.batchLength ? progress.fillUntil : batch.at(-1)!.position
    }
  }

  /** The first job that a free worker takes, which the caller must start. */
  next(hasTime: HasTime): Match | undefined {
    const { jobs, ready, workers } = this.state

    for (;;) {
      // If a worker for every job is free, names make no difference to the order.
      const takesAll = workers.next() !== undefined
      const entry = takesAll || this.isFilling ? undefined : this.lines.first(this.workers)
      const id = takesAll ? ready.first : entry?.id
      if (id === undefined || !hasTime()) return undefined

      const first = jobs.get(id)!
      this.charge(entry?.searched ?? 0)

      let job: JobRecord | undefined
      if (entry !== undefined && this.lines.isStandIn(first, entry)) job = this.forStandIn(first)
      else if (ready.isOverLimit(first.spec.group)) ready.adjust(first.spec.group)
      else if (entry !== undefined) job = this.forReadyJob(first)
      else if (!ready.yieldTurn(first)) job = first

      if (job !== undefined) return { job, worker: workers.nextFor(job.spec.name)! }
    }
  }

  /** The group has had its turn with this worker, under whichever name. Its turns with other pools stay as they are. */
  onStarted({ job: { spec }, worker }: Match): void {
    if (spec.group === '') return

    if (this.workers.namesOf(worker.id) === undefined) this.lines.sendBack(spec.group, spec.name)
    else this.workers.forEachName(worker.id, (name) => this.lines.sendBack(spec.group, name))
  }

  /** The job that starts in the turn of a ready one. As in `ReadyQueue.yieldTurn`, it may be an earlier one of its group. */
  private forReadyJob(job: JobRecord): JobRecord {
    if (job.spec.group === '') return job

    const earliest = this.earliestOf(job.spec.group)
    if (earliest.id !== job.id && earliest.spec.priority === job.spec.priority) this.state.ready.swapTurns(job, earliest)
    return earliest
  }

  /** The job that starts in the turn of a stand-in. If there is none, the stand-in gives way. */
  private forStandIn({ spec: { group, name, priority } }: JobRecord): JobRecord | undefined {
    const { ready } = this.state
    if (!ready.allowsOvertaking(group)) return void this.lines.bench(group, name)

    // A ready job has a turn of its own, and must get no second one.
    const earliest = this.earliestOf(group)
    if (ready.isOffered(earliest) && earliest.spec.priority === priority) return void this.lines.sendBack(group, name)
    return earliest
  }

  /** The first job of a group that a free worker takes. There must be one. */
  private earliestOf(group: string): JobRecord {
    const { id, searched } = this.lines.firstInGroup(group, this.workers)!
    this.charge(searched)
    return this.state.jobs.get(id)!
  }

  /** Only a search that leads to progress is charged, or it could use up the budget of every timer. */
  private charge(searched: number): void {
    for (let count = 1; count < searched; count++) this.state.executor.consumeStep()
  }
}

/** The snapshot of a queue's {@link NameMatcher}, which has no chunks if the queue has none. */
export class NameSnapshot extends SlicedState {
  private readonly state: MatchedQueue

  constructor(state: MatchedQueue) {
    super()
    this.state = state
  }

  /** The first part tells whether there is a matcher, so that it exists when the second is installed. */
  get parts(): Snapshottable[] {
    const { state } = this
    const exists = new SnapshotList(
      () => (state.names === undefined ? [] : [true]),
      (stored) => state.setNames(stored.length === 0 ? undefined : new NameMatcher(state)),
    )
    return [exists, this]
  }

  snapshot(): Iterable<Uint8Array> {
    return this.tables.snapshot()
  }

  installInSlices(chunks: Iterable<Uint8Array>): SnapshotInstallation {
    return this.tables.installInSlices(chunks)
  }

  private get tables(): SnapshotParts {
    return new SnapshotParts(...(this.state.names?.parts ?? []))
  }
}
