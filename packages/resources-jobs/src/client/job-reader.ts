import type { ResourceContext } from '@copycat/core'
import type { Query } from '@copycat/protocol'
import type { StoredGroups } from '../formats/group-operations.ts'
import type { JobSelector } from '../formats/operations.ts'
import { needsRetired, RetiredReads, type SubmitQuery } from '../formats/retired/fallbacks.ts'
import type { StoredSchedule } from '../formats/schedule-operations.ts'
import { cursorOf, type FoundJobs, type JobRequest, type ListRequest } from '../formats/selection-operations.ts'
import type { AllSettings } from '../formats/settings.ts'
import { ReadSteps } from '../formats/step-operations.ts'
import {
  type GroupRequest,
  type View,
  ViewCounts,
  ViewGroups,
  ViewJob,
  ViewJobs,
  ViewSchedules,
  ViewSettings,
} from '../formats/views.ts'
import type { LinkedJob } from '../formats/workflow-records.ts'
import { containsText } from '../job-search.ts'
import type { JobCounts, JobInfo, JobListOptions, JobPage, JobState } from '../job-types.ts'
import { hasQueueRule } from '../revisions.ts'
import { infoOf } from './job-values.ts'

export const defaultPageLength = 100

const lastJob = { after: 0, limit: 1, reverse: true, isBrief: true, name: '', group: '', enteredBy: 0, text: '' }

type Selection = Pick<JobListOptions, 'after' | 'limit' | 'reverse' | 'group' | 'parent' | 'search'>
  & Pick<ListRequest, 'only' | 'steps'>

/** A job with a window of its steps. */
export interface JobGlance {
  readonly job: JobInfo<unknown, unknown>
  /** How many steps come before the window. */
  readonly firstStep: number
  readonly hasLaterSteps: boolean
  /** Whether the job's `failedStep` is stored before the window. */
  readonly isFailedStepEarlier: boolean
  /** Whether the job has failed, and its parent has gone on without it. */
  readonly isLeftBehind: boolean
}

/** The fields of a request that say which list it reads. */
function listOf(state: JobState | 'all', parent: number | undefined): Pick<ListRequest, 'state' | 'hasAnyState' | 'parent'> {
  return state === 'all' ? { state: 'waiting', hasAnyState: true, parent } : { state, parent }
}

/** Reads the jobs, groups, settings and schedules of a queue. */
export class JobReader {
  private readonly context: ResourceContext
  private readonly submit: SubmitQuery

  constructor(context: ResourceContext, submit: SubmitQuery) {
    this.context = context
    this.submit = submit
  }

  async get<T, R>(selector: JobSelector): Promise<JobInfo<T, R> | undefined> {
    const stored = await this.read(ViewJob, selector, (retired) => retired.job(selector))
    return stored && this.infoOf(stored)
  }

  async glance(request: JobRequest): Promise<JobGlance | undefined> {
    const stored = await this.read(ViewJob, request, (retired) => retired.job(request))
    if (stored === undefined) return undefined

    const { firstStep = 0, steps, story, isLeftBehind = false, isFailedStepEarlier = false } = stored
    const hasLaterSteps = request.steps !== undefined && firstStep + steps.length < (story?.stepCount ?? 0)
    return { job: await this.infoOf(stored), firstStep, hasLaterSteps, isFailedStepEarlier, isLeftBehind }
  }

  /** The cursor of the last job in a list, or 0, and the cluster's time of day. */
  async endOf(state: JobState | 'all', parent?: number): Promise<{ last: number; timeOfDay: number }> {
    // A page of the children in one state can be empty although there are some, so this asks for the last child in any state.
    const list = listOf(parent === undefined ? state : 'all', parent)
    const request = { ...lastJob, ...list }
    const { jobs, next, timeOfDay } = await this.read(ViewJobs, request, async (retired) => ({
      ...(await retired.datedJobs(request)),
      next: 0,
    }))
    return { last: jobs[0] === undefined ? next : cursorOf(jobs[0].job, list), timeOfDay }
  }

  /** Whether a bulk change may skip some jobs that the counts don't tell apart. */
  async mayHaveSkipped(): Promise<boolean> {
    const request = { ...lastJob, state: 'failed' as const }
    const view = await this.read(ViewJobs, request, () => Promise.resolve(undefined))
    return view?.hasChildren === true
  }

  /** Whether the members can count the jobs of a group, or for `''` of the queue. */
  canCount(group: string): boolean {
    return group === '' || hasQueueRule(this.context.client.revision, 'groupSettings')
  }

  /** The counts of a group, or for `''` of the queue. */
  counts(group: string): Promise<JobCounts> {
    return this.read(ViewCounts, { group }, (retired) => retired.counts(group))
  }

  find(request: ListRequest): Promise<FoundJobs<LinkedJob>> {
    return this.read(ViewJobs, request, (retired) => retired.jobs(request))
  }

  groups(request: GroupRequest): Promise<StoredGroups> {
    return this.read(ViewGroups, request, (retired) => retired.groups(request))
  }

  settings(): Promise<AllSettings> {
    return this.read(ViewSettings, {}, (retired) => retired.settings())
  }

  /** A page of the schedules whose names sort after this one. */
  schedules(after: string): Promise<readonly StoredSchedule[]> {
    return this.read(ViewSchedules, { after }, (retired) => retired.schedules(after))
  }

  /**
   * A page that is empty only if it is the last one.
   * @param last jobs behind this cursor are left out.
   */
  async page<T, R>(state: JobState | 'all', selection: Selection, last: number = Infinity): Promise<JobPage<T, R>> {
    const { limit = defaultPageLength, reverse = false, group = '', parent, only, steps, search: text = '' } = selection
    const request = { ...listOf(state, parent), only, steps, limit, reverse, isBrief: false, name: '', group, enteredBy: 0, text }

    for (let { after = 0 } = selection; ;) {
      const found = await this.find({ ...request, after })
      const listed = found.jobs.filter(({ job }) => cursorOf(job, request) <= last)
      const infos = await Promise.all(listed.map((stored) => this.infoOf<T, R>(stored)))
      const jobs = infos.filter((job) => text === '' || containsText(job, text))

      const isLast = found.next === 0 || (!reverse && found.next >= last)
      if (isLast || jobs.length > 0) return { jobs, next: isLast ? undefined : found.next }
      after = found.next
    }
  }

  /** Implements `DistributedJobQueue.jobs`. */
  async *iterate<T, R>(state: JobState | 'all', selection: Selection): AsyncGenerator<JobInfo<T, R>, void, undefined> {
    const { last } = await this.endOf(state, selection.parent)
    let { after, limit: left = Infinity } = selection

    while (left > 0) {
      const limit = Math.min(left, defaultPageLength)
      const { jobs, next } = await this.page<T, R>(state, { ...selection, after, limit }, last)
      yield* jobs

      if (next === undefined) return
      left -= jobs.length
      after = next
    }
  }

  /** A view has only the first page of a job's steps. If the job restarts or goes meanwhile, the rest is left out. */
  private async infoOf<T, R>(stored: LinkedJob): Promise<JobInfo<T, R>> {
    const { stepCount = 0, restarts = 0 } = stored.story ?? {}
    const steps = [...stored.steps]

    while (stored.firstStep === undefined && steps.length < stepCount) {
      const page = await this.submit(new ReadSteps({ id: stored.job.id, token: 0, from: steps.length }))
      if (page?.restarts !== restarts || page.steps.length === 0) break
      steps.push(...page.steps)
    }
    return infoOf(this.context, { ...stored, steps })
  }

  /** @param fallback answers for a cluster that hasn't switched to the views yet. */
  private read<Request, Result, Earlier>(
    view: View<Request, Result>,
    request: Request,
    fallback: (retired: RetiredReads) => Promise<Earlier>,
  ): Promise<Result | Earlier> {
    const { revision } = this.context.client
    if (needsRetired(view.request, request, revision)) return fallback(new RetiredReads(this.submit, revision))
    return this.submit<Query<Result>>(new view(request))
  }
}
