import { countField, type NumberMap, recordField } from '@copycat/kit'
import { type Executor, SnapshotList, type Snapshottable } from '@copycat/state-machine'
import { firstRevision } from '@copycat/utils'
import { hasEnded, type JobRecord } from '../formats/job-records.ts'
import type { JobSelector } from '../formats/operations.ts'
import { type AllSettings, convertSettings, firstSettings, type Settings } from '../formats/settings.ts'
import { stepLimitsAt } from '../formats/step-records.ts'
import type { AttemptId } from '../formats/worker-operations.ts'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { Families } from './links/families.ts'
import { GroupLimits } from './groups/group-limits.ts'
import { HeldResults } from './results/held-results.ts'
import { AttemptTallies } from './jobs/attempt-tallies.ts'
import { JobKeys } from './jobs/job-keys.ts'
import { StepTable } from './jobs/step-table.ts'
import { CleanupTable } from './links/cleanup-table.ts'
import { Histories } from './jobs/histories.ts'
import { JobTable } from './jobs/job-table.ts'
import { Mailboxes } from './links/mailboxes.ts'
import { type NameMatcher, NameSnapshot } from './name-matcher.ts'
import { RateWindows } from './groups/rate-windows.ts'
import { ReadyQueue } from './groups/ready-queue.ts'
import { ResultWaiters } from './results/result-waiters.ts'
import { ScheduledJobs } from './jobs/scheduled-jobs.ts'
import { idMap, recordMap } from './tables.ts'
import { WaitTable } from './links/wait-table.ts'
import { WorkerTable } from './worker-table.ts'

/** The counters and timestamps of a queue. Timestamps are the cluster's time of day. */
interface Counters {
  lastId: number
  lastToken: number
  /** The last sequence number that `nextNumber` returned. These numbers order jobs, workers and waiters. */
  lastNumber: number
  /** How many failed jobs `retention.failed.count` has removed, and since when it is doing so (0: not at present). */
  dropped: number
  droppingSince: number
  /** When the queue's last running worker stopped or lost its session. 0: that has never happened. */
  workerlessSince: number
  /** After the clock has stepped back: the delayed jobs before this `position` are not adjusted yet. 0: all are. */
  unadjustedBefore: number
}

interface IdRange {
  readonly first: number
  readonly count: number
}

const idRangeField = recordField<IdRange>({ first: countField, count: countField })

/** By revision, because each command reads the settings many times. */
const defaults: Settings[] = []

function defaultsAt(revision: number): Settings {
  defaults[revision] ??= convertSettings(firstSettings, firstRevision, revision)
  return defaults[revision]
}

/** The tables of a job queue, without its schedules. */
export class QueueState {
  /** Set when the state machine is configured. */
  executor!: Executor
  /** Undefined until the first change, because the defaults depend on the revision, which `configure` doesn't know yet. */
  private currentSettings: Settings | undefined
  counters: Counters = {
    lastId: 0,
    lastToken: 0,
    lastNumber: 0,
    dropped: 0,
    droppingSince: 0,
    workerlessSince: 0,
    unadjustedBefore: 0,
  }
  readonly nextNumber = (): number => ++this.counters.lastNumber
  private readonly consumeStep = (): void => void this.executor.consumeStep()
  readonly jobs: JobTable = new JobTable(new StepTable(this.consumeStep, () => stepLimitsAt(this.executor.revision)))
  readonly keys: JobKeys = new JobKeys()
  readonly groupLimits: GroupLimits = new GroupLimits(() => this.settings, this)
  readonly ready: ReadyQueue = new ReadyQueue(this.groupLimits, this.nextNumber)
  /** Counts job starts for the queue-wide `rateLimit`, under the single name `''`. */
  readonly window: RateWindows = new RateWindows(this)
  readonly workers: WorkerTable = new WorkerTable(this.nextNumber)
  readonly heldResults: HeldResults = new HeldResults()
  readonly waiters: ResultWaiters = new ResultWaiters(this.nextNumber, this.heldResults)
  readonly scheduledJobs: ScheduledJobs = new ScheduledJobs()
  readonly mailboxes: Mailboxes = new Mailboxes(this.nextNumber, this.consumeStep)
  readonly families: Families = new Families((rule) => this.has(rule))
  readonly waits: WaitTable = new WaitTable()
  readonly tallies: AttemptTallies = new AttemptTallies(this.consumeStep)
  readonly cleanups: CleanupTable = new CleanupTable()
  readonly histories: Histories = new Histories(this.jobs)
  /** How often each job has started afresh, if it has. */
  readonly restarts: NumberMap<number> = idMap()
  /** The ids that restores have reserved, by their sessions. */
  readonly reservedIds: NumberMap<IdRange> = recordMap(idRangeField)
  /** The id ranges of ended restores that may still have links to clean up. Maps a range's first id to its length. */
  readonly unsweptIds: NumberMap<number> = idMap()
  /** Undefined until the queue gets its first worker with names. */
  names: NameMatcher | undefined

  get settings(): Settings {
    return this.currentSettings ?? defaultsAt(this.executor.revision)
  }

  set settings(settings: Settings) {
    this.currentSettings = settings
  }

  /** All settings as they will be at `revision`, which the queue may have yet to reach. */
  settingsAt(revision: number): AllSettings {
    const settings = convertSettings(this.settings, this.executor.revision, revision)
    return this.ready.isFair ? { ...settings, fairGroups: true } : settings
  }

  /** The parts that all revisions have. */
  get parts(): Snapshottable[] {
    const small = new SnapshotList<object>(
      () => [this.settings, { ...this.counters }],
      ([settings, counters]) => {
        this.settings = settings as Settings
        this.counters = counters as Counters
      },
    )

    const tables = [this.jobs, this.keys, this.ready, this.window, this.workers, this.waiters, this.scheduledJobs]
    return [small, ...tables.flatMap(({ parts }) => parts)]
  }

  /** The parts that rules have added, in the order of a snapshot. A new one goes last. */
  get addedParts(): Snapshottable[] {
    const added: [QueueRule, Snapshottable[]][] = [
      ['largeResults', this.heldResults.parts],
      ['groupSettings', this.ready.groupSettingParts],
      ['failureHistory', this.jobs.failures.parts],
      ['workerProcesses', this.workers.locationParts],
      ['downtimeCounts', [this.shifts]],
      ['startsCarryOver', this.groupLimits.ownIndex.parts],
      ['workflows', this.workflowParts],
      ['fairGroups', this.ready.turnParts],
      ['connectedWorkersStay', this.workers.disconnectionParts],
      ['stepAttempts', this.tallies.parts],
      ['messagesHandedOn', this.mailboxes.addedParts],
      ['namedWorkers', new NameSnapshot(this).parts],
      ['histories', [...this.jobs.steps.noteParts, ...this.histories.parts]],
      ['cleanups', [...this.cleanups.parts, ...this.keys.cleanupParts]],
      ['restarts', [this.restarts]],
      ['longWorkflows', this.jobs.steps.rewindParts],
      ['parentsGoLast', this.families.cancelledParts],
    ]
    return added.flatMap(([rule, parts]) => (this.has(rule) ? parts : []))
  }

  private get workflowParts(): Snapshottable[] {
    const tables = [this.mailboxes, this.families, this.waits, this.keys.failed]
    return [...tables.flatMap(({ parts }) => parts), this.reservedIds, this.unsweptIds]
  }

  private get shifts(): Snapshottable {
    const { keys, window, groupLimits } = this
    const windows = [window, groupLimits.sharedWindows, groupLimits.ownWindows]
    return new SnapshotList<object>(
      () => [{ shift: keys.shift }, ...windows.map(({ shift, duration }) => ({ shift, duration }))],
      (stored) => [keys, ...windows].forEach((table, index) => Object.assign(table, stored[index])),
    )
  }

  setNames(names: NameMatcher | undefined): void {
    this.names = names
    this.ready.nameLines = names?.lines
    this.workers.named = names?.workers
  }

  /** Whether a rule holds at this queue's revision. */
  has(rule: QueueRule): boolean {
    return hasQueueRule(this.executor.revision, rule)
  }

  select({ id, key, position }: JobSelector): JobRecord | undefined {
    const job = this.jobs.get(id === 0 ? this.keys.ownerOf(key) : id)
    return position === 0 || job?.position === position ? job : undefined
  }

  /** The id of the job that has a key. If none has, that of the finished workflow which had it last, or 0. */
  holderOf(key: string): number {
    const last = this.keys.ownerOf(key) === 0 ? this.jobs.get(this.keys.failed.idOf(key)) : undefined
    const isWorkflow = last !== undefined && hasEnded(last) && (last.stepBytes > 0 || this.histories.isLost(last.id))
    return isWorkflow && this.has('histories') ? last.id : this.keys.ownerOf(key)
  }

  /** The job, if this attempt is its active one. */
  activeJob({ id, token }: AttemptId): JobRecord | undefined {
    const job = this.jobs.get(id)
    return job?.state === 'active' && job.token === token ? job : undefined
  }
}
