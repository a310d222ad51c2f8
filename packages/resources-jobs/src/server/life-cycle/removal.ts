import type { JobRecord } from '../../formats/job-records.ts'
import type { QueueState } from '../queue-state.ts'
import { writtenOffBy } from './open-waits.ts'
import { dropUnread } from './unread-messages.ts'

/** Removes a job that has ended, with all that belongs to it. */
export function removeJob(state: QueueState, job: JobRecord): void {
  state.jobs.remove(job)
  // This may still read the job's steps.
  forgetLinks(state, job)
  state.jobs.steps.remove(job)
}

/** Drops the messages, the wait and the relatives of a job that the queue no longer has. */
export function forgetLinks(state: QueueState, job: JobRecord): void {
  dropUnread(state, job)
  state.mailboxes.remove(job.id)
  state.families.remove(job.id, writtenOffBy(state, job))
  state.waits.delete(job)
  forgetDetails(state, job)
  state.keys.failed.onRemoved(job)
}

/** Drops what revision 4 has added to a job, besides its steps. */
export function forgetDetails(
  { jobs, tallies, cleanups, histories, restarts }: QueueState,
  job: Pick<JobRecord, 'id' | 'position'>,
): void {
  jobs.steps.forgetRewinds(job.id)
  tallies.remove(job.id)
  cleanups.remove(job.id)
  histories.remove(job)
  if (restarts.size > 0) restarts.delete(job.id)
}
