import type { JobRecord } from '../../formats/job-records.ts'
import type { JobState } from '../../job-types.ts'
import type { QueueState } from '../queue-state.ts'

/**
 * Where a job is in its life cycle. Phases follow from what is stored, and divide three of the states that users see:
 * - A waiting job is `blocked`, and so not in the line, while the job whose key it has taken is active, or it awaits clean-ups.
 * - A delayed job is `parked` if it waits for a message or for its children.
 * - An active job is `running`, or `stopping` once its worker was told to stop it.
 */
export type Phase = Exclude<JobState, 'active'> | 'blocked' | 'parked' | 'running' | 'stopping'

/**
 * The phases that can follow each phase. A backup restores a `new` job in any phase without an attempt, and a replacement begins
 * a job again that has never started. Only tests and the simulator check this, because an omission must not stop a member.
 */
export const nextPhases: Readonly<Record<Phase | 'new', readonly Phase[]>> = {
  new: ['waiting', 'blocked', 'delayed', 'parked', 'retrying', 'completed', 'failed', 'cancelled'],
  waiting: ['running', 'waiting', 'blocked', 'delayed', 'failed', 'cancelled'],
  blocked: ['waiting', 'blocked', 'delayed', 'cancelled'],
  delayed: ['waiting', 'blocked', 'delayed', 'failed', 'cancelled'],
  retrying: ['waiting', 'blocked', 'delayed', 'cancelled'],
  parked: ['waiting', 'blocked', 'failed', 'cancelled'],
  running: ['stopping', 'waiting', 'blocked', 'delayed', 'parked', 'retrying', 'completed', 'failed', 'cancelled'],
  stopping: ['waiting', 'blocked', 'retrying', 'failed', 'cancelled'],
  failed: ['waiting', 'blocked', 'cancelled'],
  completed: [],
  cancelled: [],
}

export function phaseOf(queue: QueueState, job: JobRecord): Phase {
  const { keys, waits } = queue
  const { id, spec, state, stop } = job
  if (state === 'active') return stop === '' ? 'running' : 'stopping'
  if (state === 'waiting' && (keys.isBlocked(spec.key) || awaitsCleanups(queue, job))) return 'blocked'
  return state === 'delayed' && waits.isParked(id) ? 'parked' : state
}

/**
 * Whether a job must let the clean-ups of earlier jobs with its key end first. Not if other jobs may wait for it, as a parent and
 * an ordered group do, because a clean-up could be waiting for those.
 */
export function awaitsCleanups({ keys, families, settings }: QueueState, { id, spec, keepsGroup }: JobRecord): boolean {
  if (!keys.hasCleanups(spec.key)) return false

  const isOrdered = spec.group !== '' && (settings.orderedGroups || keepsGroup)
  return !isOrdered && families.parentageOf(id) === undefined
}
