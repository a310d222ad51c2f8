import type { DatedPosition } from '@copycat/state-machine'
import { hasEnded, isPostponed, type JobRecord } from '../../formats/job-records.ts'
import type { JobState } from '../../job-types.ts'
import { phaseOf } from './phases.ts'
import type { QueueState } from '../queue-state.ts'

/**
 * Stores a job in another state. The line, the slots of its group, its key and the count of its schedule follow from the stored
 * record and the new one. The order in which this draws sequence numbers, also through the line, decides replicated state.
 * @param job with the caller's own changes. If it has no position yet, it replaces the stored job with its id.
 * @returns the new record.
 */
export function move(
  queue: QueueState,
  job: JobRecord,
  state: JobState,
  { time, timeOfDay }: Omit<DatedPosition, 'index'>,
  due: number = 0,
): JobRecord {
  const { jobs, nextNumber } = queue
  const stored = jobs.get(job.id)
  const unfinished = stored === undefined || hasEnded(stored) ? undefined : stored
  const isFinal = hasEnded({ state })
  const isContinued = !isFinal && job.position !== 0
  if (unfinished !== undefined && !isContinued) withdraw(queue, unfinished)

  const place = state === 'waiting' && job.place === 0 ? nextNumber() : job.place
  const position = state === 'waiting' ? place : nextNumber()
  const keepsGroup = job.keepsGroup && state !== 'active' && !isFinal
  const moved: JobRecord = { ...job, state, position, since: timeOfDay, place, stop: '', keepsGroup, due }
  jobs.set(moved)

  if (!isFinal) admit(queue, isContinued ? unfinished : undefined, moved, time)
  else if (unfinished !== undefined) handOverKey(queue, moved, time)
  return moved
}

function admit(queue: QueueState, before: JobRecord | undefined, job: JobRecord, time: number): void {
  const { keys, ready, scheduledJobs, executor } = queue
  const { group, key, schedule } = job.spec
  if (job.state === 'active') return ready.start(before!, time, executor.isOverQuota)

  if (before === undefined) {
    keys.take(key, job.id)
    scheduledJobs.add(schedule, job.id)
  }

  ready.countActive(group, slotsOf(job) - slotsOf(before))
  if (phaseOf(queue, job) === 'waiting') ready.add(job)
  // A job that has kept its ordered group sorts first there, so this makes it the group's next job.
  if (job.state === 'waiting' && job.keepsGroup) ready.adjust(group)
}

function withdraw(queue: QueueState, job: JobRecord): void {
  const { ready, scheduledJobs } = queue
  const { group, schedule } = job.spec

  ready.countActive(group, -slotsOf(job))
  if (phaseOf(queue, job) === 'waiting') ready.remove(job)
  if (isPostponed(job) && job.keepsGroup) ready.adjust(group)
  scheduledJobs.delete(schedule, job.id)
}

function handOverKey(queue: QueueState, ended: JobRecord, time: number): void {
  const { jobs, keys, ready } = queue
  const id = keys.onJobEnded(ended, time)
  const successor = id === 0 ? undefined : jobs.get(id)
  if (successor !== undefined && phaseOf(queue, successor) === 'waiting') ready.add(successor)
}

/** How many of its group's slots a job takes. */
function slotsOf(job: JobRecord | undefined): number {
  return Number(job !== undefined && (job.state === 'active' || (isPostponed(job) && job.keepsGroup)))
}
