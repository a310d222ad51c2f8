import type { AdminClientOptions } from '@copycat/client'
import { CopycatClient } from '@copycat/core'
import { DistributedJobQueue, type JobCounts, type JobState, type ScheduleInfo } from '@copycat/resources-jobs'
import { containsText } from '@copycat/resources-jobs/internal'
import { ConfigurationError, silentLogger, withoutAsyncContext } from '@copycat/utils'
import { type JobDetails, jobDetails, type JobRow, jobRow, scheduleRow } from './job-views.ts'

/** Which jobs the page asks for. */
export interface JobsQuery {
  readonly state: string
  /** Text to search for. Empty: all jobs. */
  readonly search: string
  /** Cursor: the `next` of the previous response. */
  readonly after: number | undefined
}

/** The matching jobs from one page of a queue's jobs, newest first. */
export interface JobsView {
  readonly jobs: readonly JobRow[]
  /** How many jobs were scanned for this page, matching or not. */
  readonly read: number
  /** Undefined: this page is the last one. */
  readonly next: number | undefined
}

const actions = ['retry', 'requeue', 'remove', 'cancel'] as const

/** Jobs scanned per request. A search is a series of requests, so that each is short and the user can cancel it. */
const pageSize = { list: 50, search: 250 } as const

const maxSchedules = 200

/** Timeout in milliseconds for connecting to the cluster, and for each call. */
const timeout = 5_000

/** Reads and changes jobs for the browser page. Its client session is opened on first use, and closed by {@link disconnect}. */
export class JobsApi {
  private readonly options: Pick<AdminClientOptions, 'members' | 'transport' | 'context'>
  private client: Promise<CopycatClient> | undefined

  constructor(options: Pick<AdminClientOptions, 'members' | 'transport' | 'context'>) {
    this.options = options
  }

  /** @throws (rejects) {ConfigurationError} if there is no such queue or state, and as the calls of a client do. */
  async list(path: string, { state, search, after }: JobsQuery): Promise<JobsView> {
    const limit = search === '' ? pageSize.list : pageSize.search
    const queue = await this.queue(path)
    const { jobs, next } = await queue.list(state as JobState, { after, limit, reverse: true })

    const found = search === '' ? jobs : jobs.filter((job) => containsText(job, search))
    return { jobs: found.map(jobRow), read: jobs.length, next }
  }

  async counts(path: string): Promise<JobCounts> {
    const queue = await this.queue(path)
    return queue.counts()
  }

  /** Null: the queue does not have this job. */
  async job(path: string, id: number): Promise<JobDetails | null> {
    const queue = await this.queue(path)
    const job = await queue.get(id)
    return job === undefined ? null : jobDetails(job)
  }

  /** The `maxSchedules` schedules that are due next, and the total number of schedules. */
  async schedules(path: string): Promise<{ schedules: ScheduleInfo<string>[]; total: number }> {
    const queue = await this.queue(path)
    const all = await queue.schedules()
    all.sort((one, other) => one.next - other.next)
    return { schedules: all.slice(0, maxSchedules).map(scheduleRow), total: all.length }
  }

  /**
   * Resolves with whether the job was changed. The actions on a whole queue need no id: `retryAll` resolves with the number of
   * jobs, and `pause` and `resume` with true.
   */
  async change(path: string, action: string, id: number): Promise<boolean | number> {
    if (action === 'retryAll') {
      const queue = await this.queue(path)
      return queue.retryAll()
    }

    if (action === 'pause' || action === 'resume') {
      const queue = await this.queue(path)
      await queue[action]()
      return true
    }

    const method = actions.find((each) => each === action)
    if (method === undefined)
      throw new ConfigurationError('action', action, `must be one of ${actions.join(', ')}, retryAll, pause, resume`)

    const queue = await this.queue(path)
    return queue[method](id)
  }

  /** Ends the session. */
  disconnect(): void {
    void this.client?.then((client) => client.close()).catch(() => undefined)
    this.client = undefined
  }

  private async queue(path: string): Promise<DistributedJobQueue> {
    this.client ??= withoutAsyncContext(() => this.open())
    const client = await this.client

    const queue = await client.get(path, DistributedJobQueue)
    if (queue === undefined) throw new ConfigurationError('path', path, 'must be the path of a job queue')
    return queue
  }

  /** Opens a client. If that fails, or the client fails later, the next request opens a new one. */
  private open(): Promise<CopycatClient> {
    const limits = { openTimeout: timeout, callTimeout: timeout }
    const opening = CopycatClient.open({ ...this.options, ...limits, name: 'copycat console', logger: silentLogger })

    const forget = (): void => {
      if (this.client === opening) this.client = undefined
    }
    void opening.then((client) => client.onFailure(forget), forget)
    return opening
  }
}
