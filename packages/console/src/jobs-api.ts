import type { DistributedJobQueue, JobCounts, ScheduleInfo } from '@copycat/resources-jobs'
import {
  consequencesOf,
  findGroup,
  glanceAt,
  groupsFrom,
  hasJobs,
  hasSwitchedTo,
  type ListName,
  listRows,
  queueLimitsOf,
  similarGroups,
} from '@copycat/resources-jobs/internal'
import { checkInteger } from '@copycat/utils'
import { bulkChangeOf } from './job-changes.ts'
import { type GroupRow, groupRow, type JobDetails, jobDetails, type JobRow, jobRow, scheduleRow } from './job-views.ts'
import { namesShownAs, shortName } from './printable.ts'
import type { Page, RequestQuery } from './request-query.ts'
import type { QueueSession } from './queue-session.ts'

/** What a queue's page shows above its lists. */
export interface QueueHead extends JobCounts {
  /** Present if the request names a group. */
  readonly group?: GroupRow
  /** How many jobs of that group, or else of the queue, wait for a message or for children. */
  readonly awaiting: { readonly message: number; readonly children: number }
  /** Present if that group has no jobs. `isKnown`: it has settings. */
  readonly noJobs?: { readonly isKnown: boolean; readonly similar: readonly Pick<GroupRow, 'name' | 'encodedName'>[] }
  /** The limits of the queue, in phrases. */
  readonly limits: readonly string[]
}

type GroupKind = NonNullable<Parameters<DistributedJobQueue['groups']>[0]>['only']

const pageSize = 50

const stepsPerPage = 100

const emptyGroup = {
  ...{ waiting: 0, delayed: 0, retrying: 0, active: 0, completed: 0, failed: 0, cancelled: 0 },
  ...{ oldestAge: 0, oldestWaitingAge: 0, isPaused: false, concurrency: null, rateLimit: null },
} as const

/** Reads jobs, groups and schedules for the page. Each method rejects as {@link QueueSession.queue} does. */
export class JobsApi {
  private readonly session: QueueSession

  constructor(session: QueueSession) {
    this.session = session
  }

  /**
   * The matching jobs in one state, newest first.
   * @param signal ends a search, which may have to go through the whole queue.
   */
  async jobs(parameters: RequestQuery, signal: AbortSignal): Promise<Page<JobRow> & { readonly skipsAttempts?: true }> {
    const queue = await this.session.queue(parameters.text('path'))
    const state = parameters.text('state') as ListName
    const filter = {
      group: parameters.optionalText('group'),
      parent: parameters.optionalNumber('parent'),
      search: parameters.optionalText('search'),
    }

    const after = parameters.optionalNumber('after')
    const read = (search: string | undefined): ReturnType<typeof listRows> =>
      listRows(queue, state, { ...filter, search, after, limit: pageSize, reverse: true, signal })

    const [typed, ...unescaped] = filter.search === undefined ? [] : namesShownAs(filter.search)
    let page = await read(typed)
    for (const search of unescaped) if (page.jobs.length === 0) page = await read(search)

    const { jobs, next } = page
    const skipsAttempts = filter.search !== undefined && !hasSwitchedTo(queue, 'failureCauses')
    return {
      items: jobs.map(jobRow),
      next: next === undefined ? undefined : { after: String(next) },
      ...(skipsAttempts && { skipsAttempts }),
    }
  }

  async counts(parameters: RequestQuery): Promise<QueueHead> {
    const queue = await this.session.queue(parameters.text('path'))
    const name = parameters.optionalText('group')
    const [counts, settings] = await Promise.all([queue.counts(), queue.settings()])
    const scoped =
      name !== undefined && counts.awaitingMessage + counts.awaitingChildren > 0 ? await queue.counts({ group: name }) : counts
    const awaiting = { message: scoped.awaitingMessage, children: scoped.awaitingChildren }
    const head = { ...counts, awaiting, limits: queueLimitsOf(settings) }
    if (name === undefined) return head

    const found = await findGroup(queue, name)
    const group = groupRow(found ?? { ...emptyGroup, name })
    if (hasJobs(found)) return { ...head, group }

    const names = await similarGroups(queue, name)
    const similar = names.map((each) => ({ name: shortName(each), encodedName: encodeURIComponent(each) }))
    return { ...head, group, noJobs: { isKnown: found !== undefined, similar } }
  }

  /** How many jobs a bulk action would change, and the parameters that keep it to these. */
  async preview(parameters: RequestQuery, signal: AbortSignal): Promise<{ count: number; extent: Record<string, string> }> {
    const queue = await this.session.queue(parameters.text('path'))
    const { count, extents } = await bulkChangeOf(queue, parameters, signal).preview()
    const { last, enteredBy } = extents[0]!
    return { count, extent: { last: String(last), enteredBy: String(enteredBy) } }
  }

  /** What else an action on one job would do, in sentences. */
  async consequences(parameters: RequestQuery): Promise<string[]> {
    const queue = await this.session.queue(parameters.text('path'))
    return consequencesOf(queue, parameters.number('id'), parameters.text('action'))
  }

  /** The job with its latest steps, or with those before the step number `after`. Null: the queue does not have this job. */
  async job(parameters: RequestQuery): Promise<JobDetails | null> {
    const queue = await this.session.queue(parameters.text('path'))
    const before = parameters.optionalNumber('after') ?? 0
    checkInteger('after', before, 0)

    const found = await glanceAt(queue, parameters.number('id'), stepsPerPage, before)
    return found === undefined ? null : jobDetails(found)
  }

  /** The groups whose names begin with `search`, in the order of their names, or else those that `only` selects. */
  async groups(parameters: RequestQuery): Promise<Page<GroupRow> & { readonly isCut?: boolean }> {
    const queue = await this.session.queue(parameters.text('path'))
    const prefix = parameters.text('search')
    const after = parameters.optionalText('after')

    const only = parameters.optionalText('only') as GroupKind | undefined
    if (only !== undefined) {
      const { groups } = await queue.groups({ only, after, limit: pageSize + 1 })
      const items = groups.slice(0, pageSize).map(groupRow)
      const hasMore = groups.length > pageSize
      if (only !== 'paused') return { items, next: undefined, isCut: hasMore }
      return { items, next: hasMore ? { after: groups[pageSize - 1]!.name } : undefined }
    }

    const { groups, next } = await (after === undefined
      ? groupsFrom(queue, prefix, pageSize)
      : queue.groups({ after, limit: pageSize }))
    const hasMore = next !== undefined && (next < prefix || next.startsWith(prefix))
    return {
      items: groups.filter(({ name }) => name.startsWith(prefix)).map(groupRow),
      next: hasMore ? { after: next } : undefined,
    }
  }

  /** The schedules in the order of their names. */
  async schedules(parameters: RequestQuery): Promise<Page<ScheduleInfo<string>>> {
    const queue = await this.session.queue(parameters.text('path'))
    const found = await queue.schedules({ after: parameters.optionalText('after'), limit: pageSize + 1 })

    const next = found.length > pageSize ? { after: found[pageSize - 1]!.name } : undefined
    return { items: found.slice(0, pageSize).map(scheduleRow), next }
  }
}
