import type { DistributedJobQueue, JobCounts, JobGroupPage, JobState, ScheduleInfo } from '@copycat/resources-jobs'
import { type GroupRow, groupRow, type JobDetails, jobDetails, type JobRow, jobRow, scheduleRow } from './job-views.ts'
import type { Page, RequestQuery } from './request-query.ts'
import type { QueueSession } from './queue-session.ts'

/** What a queue's page shows above its lists. */
export interface QueueHead extends JobCounts {
  /** Present if the request names a group. */
  readonly group?: GroupRow
}

const pageSize = 50

/** The most bytes in the name of a group. */
const maxNameBytes = 1_024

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
  async jobs(parameters: RequestQuery, signal: AbortSignal): Promise<Page<JobRow>> {
    const queue = await this.session.queue(parameters.text('path'))
    const state = parameters.text('state') as JobState
    const filter = { group: parameters.optionalText('group'), search: parameters.optionalText('search') }

    const after = parameters.optionalNumber('after')
    const { jobs, next } = await queue.list(state, { ...filter, after, limit: pageSize, reverse: true, signal })
    return { items: jobs.map(jobRow), next: next === undefined ? undefined : { after: String(next) } }
  }

  async counts(parameters: RequestQuery): Promise<QueueHead> {
    const queue = await this.session.queue(parameters.text('path'))
    const name = parameters.optionalText('group')
    if (name === undefined) return queue.counts()

    const [counts, { groups }] = await Promise.all([queue.counts(), groupsFrom(queue, name, 2)])
    return { ...counts, group: groupRow(groups.find((group) => group.name === name) ?? { ...emptyGroup, name }) }
  }

  /** Null: the queue does not have this job. */
  async job(parameters: RequestQuery): Promise<JobDetails | null> {
    const queue = await this.session.queue(parameters.text('path'))
    const job = await queue.get(parameters.number('id'))
    return job === undefined ? null : jobDetails(job)
  }

  /** The groups whose names begin with `search`, in the order of their names. */
  async groups(parameters: RequestQuery): Promise<Page<GroupRow>> {
    const queue = await this.session.queue(parameters.text('path'))
    const prefix = parameters.text('search')
    const after = parameters.optionalText('after')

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

/** A page of groups that begins at a name. The queue only lists those after a name, so this passes one that sorts just before. */
function groupsFrom(queue: DistributedJobQueue, name: string, limit: number): Promise<JobGroupPage> {
  const characters = Array.from(name)
  const last = characters.pop()?.codePointAt(0) ?? 0

  // Names are compared by UTF-16 code units, and must not contain half of a surrogate pair.
  const previous = { 0: '', 0xe000: '\u{10ffff}', 0x10000: '\ud7ff' }[last] ?? String.fromCodePoint(last - 1)
  const stem = characters.join('')
  const candidates = previous === '' ? [stem] : [`${stem}${previous}\uffff`, `${stem}${previous}`, stem]

  const after = candidates.find((each) => new TextEncoder().encode(each).length <= maxNameBytes) ?? name
  return queue.groups({ after: after === '' ? undefined : after, limit })
}
