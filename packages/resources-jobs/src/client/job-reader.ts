import type { ResourceContext } from '@copycat/core'
import type { Query, ResultOf } from '@copycat/protocol'
import type { DetailedJob } from '../formats/failures.ts'
import { CountGroup } from '../formats/group-operations.ts'
import { meets } from '../formats/job-filter.ts'
import { CountJobs, GetJob, type JobSelector, ListJobs } from '../formats/operations.ts'
import { FindJobs, type FoundJobs, ReadJob, type SearchRequest } from '../formats/selection-operations.ts'
import { CountWithWaits, FindLinkedJobs, ReadLinkedJob } from '../formats/workflow-operations.ts'
import type { LinkedJob } from '../formats/workflow-records.ts'
import { containsText } from '../job-search.ts'
import type { JobCounts, JobInfo, JobListOptions, JobPage, JobState } from '../job-types.ts'
import { hasQueueRule, type QueueRule } from '../revisions.ts'
import { infoOf } from './job-values.ts'

export const defaultPageLength = 100

type Submit = <Q extends Query<unknown>>(query: Q) => Promise<ResultOf<Q>>
type Selection = Pick<JobListOptions, 'after' | 'limit' | 'reverse' | 'group' | 'search'>

/** Reads the jobs of a queue. Members filter them from revision 2 on, and until then this class does. */
export class JobReader {
  private readonly context: ResourceContext
  private readonly submit: Submit

  constructor(context: ResourceContext, submit: Submit) {
    this.context = context
    this.submit = submit
  }

  async get<T, R>(selector: JobSelector): Promise<JobInfo<T, R> | undefined> {
    const Read = this.has('workflows') ? ReadLinkedJob : this.has('failureHistory') ? ReadJob : GetJob
    const stored = await this.submit(new Read(selector))
    return stored && infoOf(this.context, stored)
  }

  /** The position of the last job in a state, or 0, and the cluster's time of day. */
  async endOf(state: JobState): Promise<{ last: number; timeOfDay: number }> {
    const { jobs, timeOfDay } = await this.submit(new ListJobs({ state, after: 0, limit: 1, reverse: true, isBrief: true }))
    return { last: jobs[0]?.job.position ?? 0, timeOfDay }
  }

  /** Whether the members can count the jobs of a group, or for `''` of the queue. */
  canCount(group: string): boolean {
    return group === '' || this.has('groupSettings')
  }

  /** The counts of a group, or for `''` of the queue. */
  async counts(group: string): Promise<JobCounts> {
    if (this.has('workflows')) return this.submit(new CountWithWaits(group))

    const counts = await this.submit(group === '' ? new CountJobs() : new CountGroup(group))
    return { ...counts, awaitingMessage: 0, awaitingChildren: 0, oldestAwaitingAge: 0 }
  }

  async find(request: SearchRequest): Promise<FoundJobs<DetailedJob & Partial<LinkedJob>>> {
    if (this.has('workflows')) return this.submit(new FindLinkedJobs(request))
    if (this.has('selections')) return this.submit(new FindJobs(request))

    const { jobs, hasMore } = await this.submit(new ListJobs(request))
    return {
      jobs: jobs.filter(({ job }) => meets(job, request)).map((stored) => ({ ...stored, failures: [] })),
      next: hasMore ? jobs.at(-1)!.job.position : 0,
    }
  }

  /**
   * A page that is empty only if it is the last one.
   * @param last jobs behind this position are left out.
   */
  async page<T, R>(state: JobState, selection: Selection, last: number = Infinity): Promise<JobPage<T, R>> {
    const { limit = defaultPageLength, reverse = false, group = '', search: text = '' } = selection
    const request = { state, limit, reverse, isBrief: false, name: '', group, enteredBy: 0, text }

    for (let { after = 0 } = selection; ;) {
      const found = await this.find({ ...request, after })
      const jobs = found.jobs
        .filter(({ job }) => job.position <= last)
        .map((stored) => infoOf<T, R>(this.context, stored))
        .filter((job) => text === '' || containsText(job, text))

      const isLast = found.next === 0 || (!reverse && found.next >= last)
      if (isLast || jobs.length > 0) return { jobs, next: isLast ? undefined : found.next }
      after = found.next
    }
  }

  /** Implements `DistributedJobQueue.jobs`. */
  async *iterate<T, R>(state: JobState, selection: Selection): AsyncGenerator<JobInfo<T, R>, void, undefined> {
    const { last } = await this.endOf(state)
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

  private has(rule: QueueRule): boolean {
    return hasQueueRule(this.context.client.revision, rule)
  }
}
