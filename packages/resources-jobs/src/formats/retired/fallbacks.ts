import type { Command, Query, ResultOf } from '@copycat/protocol'
import { hasQueueRule, type QueueRule, revisionOf } from '../../revisions.ts'
import { ChangeGroup, type GroupChange, groupChangeInput, type StoredGroups } from '../group-operations.ts'
import { meets } from '../job-filter.ts'
import type { StoredJob } from '../job-records.ts'
import type { OpenInput } from '../open-records.ts'
import { ChangeSettings, type JobSelector, type QueueCounts } from '../operations.ts'
import type { StoredSchedule } from '../schedule-operations.ts'
import type { FoundJobs, PageRequest, SearchRequest } from '../selection-operations.ts'
import { type AllSettings, type SettingsChange, settingsChangeInput } from '../settings.ts'
import type { GroupRequest } from '../views.ts'
import type { LinkedJob } from '../workflow-records.ts'
import {
  Configure,
  ConfigureGroup,
  ConfigureWithTurns,
  CountGroup,
  CountJobs,
  CountWithWaits,
  FindGroups,
  FindJobs,
  FindLinkedJobs,
  GetJob,
  ListGroups,
  ListJobs,
  ListSchedules,
  ReadJob,
  ReadLinkedJob,
  ReadSettings,
  ReadSettingsWithTurns,
} from './operations.ts'

export type SubmitQuery = <Q extends Query<unknown>>(query: Q) => Promise<ResultOf<Q>>

const lastRetiredRevision = revisionOf('openRecords') - 1

/**
 * Whether a cluster at `revision` must get an input in a retired operation. One with a field that those can't carry goes in the
 * current operation, so that the cluster refuses it, and the field isn't dropped in silence.
 */
export function needsRetired<T>(record: OpenInput<T>, input: T, revision: number): boolean {
  return !hasQueueRule(revision, 'openRecords') && record.earlyFields(input, lastRetiredRevision).length === 0
}

/** The command that changes the settings of a queue in a cluster at `revision`. */
export function settingsCommandOf(change: SettingsChange, revision: number): Command {
  if (!needsRetired(settingsChangeInput, change, revision)) return new ChangeSettings(change)

  const { fairGroups } = change
  return fairGroups === undefined ? new Configure(change) : new ConfigureWithTurns({ change, fairGroups })
}

/** The command that changes the settings of a group in a cluster at `revision`. */
export function groupCommandOf(change: GroupChange, revision: number): Command {
  return needsRetired(groupChangeInput, change, revision) ? new ConfigureGroup(change) : new ChangeGroup(change)
}

/** Answers what the views would, with the newest queries that an earlier revision has. */
export class RetiredReads {
  private readonly submit: SubmitQuery
  private readonly revision: number

  constructor(submit: SubmitQuery, revision: number) {
    this.submit = submit
    this.revision = revision
  }

  async job(selector: JobSelector): Promise<LinkedJob | undefined> {
    const Read = this.has('workflows') ? ReadLinkedJob : this.has('failureHistory') ? ReadJob : GetJob
    const stored = await this.submit(new Read(selector))
    return stored && completed(stored)
  }

  /** Members filter jobs from revision 2 on. Until then this does, except by their text. */
  async jobs(request: SearchRequest): Promise<FoundJobs<LinkedJob>> {
    if (this.has('workflows')) return this.submit(new FindLinkedJobs(request))
    if (this.has('selections')) {
      const { jobs, next } = await this.submit(new FindJobs(request))
      return { jobs: jobs.map(completed), next }
    }

    const { jobs, hasMore } = await this.submit(new ListJobs(request))
    return { jobs: jobs.filter(({ job }) => meets(job, request)).map(completed), next: hasMore ? jobs.at(-1)!.job.position : 0 }
  }

  /** A page without conditions, which alone comes with the time of day. */
  datedJobs(request: PageRequest): Promise<{ jobs: readonly StoredJob[]; timeOfDay: number }> {
    return this.submit(new ListJobs(request))
  }

  async counts(group: string): Promise<QueueCounts> {
    if (this.has('workflows')) return this.submit(new CountWithWaits(group))

    const counts = await this.submit(group === '' ? new CountJobs() : new CountGroup(group))
    return { ...counts, awaitingMessage: 0, awaitingChildren: 0, oldestAwaitingAge: 0 }
  }

  groups({ only, after, limit }: GroupRequest): Promise<StoredGroups> {
    return this.submit(only === undefined ? new ListGroups({ after, limit }) : new FindGroups({ kind: only, after, limit }))
  }

  async settings(): Promise<AllSettings> {
    if (!this.has('fairGroups')) return this.submit(new ReadSettings())

    const { settings, fairGroups } = await this.submit(new ReadSettingsWithTurns())
    return { ...settings, fairGroups }
  }

  schedules(after: string): Promise<readonly StoredSchedule[]> {
    return this.submit(new ListSchedules(after))
  }

  private has(rule: QueueRule): boolean {
    return hasQueueRule(this.revision, rule)
  }
}

/** Adds what the job's revision doesn't have. */
function completed(stored: StoredJob): LinkedJob {
  return { failures: [], wait: undefined, parent: 0, children: undefined, unread: 0, ...stored }
}
