/**
 * A replicated job queue: retries with backoff, delays, priorities, groups, rate limits, steps and schedules.
 *
 * @example
 * const mails = await copycat.create('/mails', DistributedJobQueue<Mail>)
 * await mails.add({ to: 'ada@example.org' }, { delay: 60_000 })
 * await mails.work((job) => send(job.data, { signal: job.signal }), { concurrency: 10 })
 *
 * @packageDocumentation
 */
export { DistributedJobQueue } from './distributed-job-queue.ts'
export { type NamedJob, NamedJobQueue } from './named-job-queue.ts'
export { UnrecoverableError, JobFailedError, JobNotFoundError } from './errors.ts'
export type {
  AddedJob,
  Job,
  JobCounts,
  JobError,
  JobFilter,
  JobGroup,
  JobGroupPage,
  JobHandler,
  JobInfo,
  JobOptions,
  JobPage,
  JobQueueSettings,
  JobState,
  JobWorker,
  NewJob,
  Schedule,
  ScheduleInfo,
  WorkOptions,
} from './job-types.ts'
export type { FinishedChild, FinishedChildren, JobMessage, JobStop, StepInfo, StepOptions } from './workflow-types.ts'
