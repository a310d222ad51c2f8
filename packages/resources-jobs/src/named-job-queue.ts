import type { CallOptions, ResourceContext, ResourceType } from '@copycat/core'
import { DistributedJobQueue } from './distributed-job-queue.ts'
import type {
  AddedJob,
  CleanupJob,
  Job,
  JobHandler,
  JobOptions,
  JobRunOptions,
  JobWorker,
  NewJob,
  Schedule,
  WorkOptions,
} from './job-types.ts'

/**
 * Maps each job name to the types of its `data` and, if that matters, its `result`.
 * @inline
 */
type JobKinds<Jobs> = { readonly [Name in keyof Jobs]: { readonly data: unknown; readonly result?: unknown } }

/** @inline */
type DataOf<Jobs extends JobKinds<Jobs>, Name extends keyof Jobs = keyof Jobs> = Jobs[Name]['data']

/** @inline */
type ResultOf<Jobs, Name extends keyof Jobs = keyof Jobs> = {
  [Each in Name]: Jobs[Each] extends { readonly result: infer Result } ? Result : unknown
}[Name]

/**
 * A job with one of the names, and the data for that name.
 * @inline
 */
type NewNamedJob<Jobs extends JobKinds<Jobs>> = {
  [Name in keyof Jobs & string]: NewJob<DataOf<Jobs, Name>> & { readonly name: Name }
}[keyof Jobs & string]

/** @inline */
type NamedHandlers<Jobs extends JobKinds<Jobs>, M> = {
  readonly [Name in keyof Jobs & string]?: (
    job: NamedJob<Jobs, Name, M>,
  ) => ResultOf<Jobs, Name> | PromiseLike<ResultOf<Jobs, Name>>
}

/**
 * What the handler for one name of a {@link NamedJobQueue} gets.
 * @experimental
 */
export interface NamedJob<Jobs extends JobKinds<Jobs>, Name extends keyof Jobs & string, M = unknown> extends Job<
  DataOf<Jobs, Name>,
  M
> {
  readonly name: Name
  /** Like {@link Job.addChildren}, for children with any of the queue's names. */
  addChildren(step: string, jobs: Iterable<NewNamedJob<Jobs>>): Promise<void>
  /** Lets the job be passed to a function that takes a `Job` with its data. */
  addChildren(step: string, jobs: never): Promise<void>
  /** Like {@link Job.addCleanup}, for a job with any of the queue's names. */
  addCleanup(step: string, job: NewNamedJob<Jobs> & CleanupJob<unknown>): Promise<void>
  /** As for {@link addChildren}. */
  addCleanup(step: string, job: never): Promise<void>
}

/**
 * A {@link DistributedJobQueue} whose jobs have a type of data and of result for each name. Only the types differ, so both can
 * open the same path.
 *
 * @example
 * ```ts
 * type Jobs = { resize: { data: { url: string }; result: number }; mail: { data: { to: string } } }
 * const jobs = await copycat.create('/jobs', NamedJobQueue<Jobs>)
 * await jobs.work({ resize: (job) => job.data.url.length }, { concurrency: 2 })
 * await jobs.add({ url: 'https://example.org/cat.png' }, { name: 'resize' })
 * ```
 * @experimental
 */
export interface NamedJobQueue<Jobs extends JobKinds<Jobs>, M = unknown> extends DistributedJobQueue<
  DataOf<Jobs>,
  ResultOf<Jobs>,
  M
> {
  /** Like {@link DistributedJobQueue.add}, with the data for the job's `name`. */
  add<Name extends keyof Jobs & string>(
    data: DataOf<Jobs, Name>,
    options: JobOptions & CallOptions & { readonly name: Name },
  ): Promise<AddedJob>
  /** Like {@link DistributedJobQueue.addBulk}, with the data for each job's `name`. */
  addBulk(jobs: Iterable<NewNamedJob<Jobs>>, options?: CallOptions): Promise<AddedJob[]>
  /** Like {@link DistributedJobQueue.schedule}, with the data for the jobs' `name`. */
  schedule<Name extends keyof Jobs & string>(
    name: string,
    schedule: Schedule,
    data: DataOf<Jobs, Name>,
    options: JobRunOptions & CallOptions & { readonly name: Name },
  ): Promise<void>
  /** Like {@link DistributedJobQueue.work}, with the types of each name in its handler. */
  work(
    handler: NamedHandlers<Jobs, M> | JobHandler<DataOf<Jobs>, ResultOf<Jobs>, M>,
    options?: WorkOptions<DataOf<Jobs>, ResultOf<Jobs>>,
  ): Promise<JobWorker>
}

/**
 * The class {@link DistributedJobQueue}, with the types of a {@link NamedJobQueue}.
 * @experimental
 */
export const NamedJobQueue = DistributedJobQueue as unknown as Pick<ResourceType, keyof ResourceType>
  & (new <Jobs extends JobKinds<Jobs>, M = unknown>(context: ResourceContext) => NamedJobQueue<Jobs, M>)
