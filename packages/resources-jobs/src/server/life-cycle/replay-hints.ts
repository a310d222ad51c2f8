import type { JobRecord } from '../../formats/job-records.ts'
import type { ReplayHints } from '../../formats/worker-operations.ts'
import type { QueueState } from '../queue-state.ts'

/** Keeps events small. The handler's call of any one of these steps ends its replay. */
// Decides replicated state.
const maxRetriedHints = 16

/**
 * Hints that don't apply are left out, because they are part of an event.
 * @param lacksNotes whether the worker gets the job's steps without their notes.
 */
export function replayHintsOf(state: QueueState, job: JobRecord, lacksNotes: boolean): ReplayHints {
  const { jobs, families, waits, tallies } = state
  if (job.stepBytes === 0 || !state.has('histories')) return {}

  const waitNames = [waits.get(job.id)?.step, families.of(job.id).lastWait?.step]
  const reached = waitNames.find((name) => name !== undefined && jobs.steps.numberOf(job, name) === undefined)
  const parallel = lacksNotes ? jobs.steps.parallelOf(job) : []
  const failed = tallies.of(job.id).steps === 0 ? [] : tallies.failedStepsOf(job.id).take(maxRetriedHints).toArray()

  return {
    ...(reached !== undefined && { reached }),
    ...(jobs.steps.isOrdered(job) && { isOrdered: true }),
    ...(parallel.length > 0 && { parallel }),
    ...(failed.length > 0 && { retried: failed.map(({ name }) => name) }),
  }
}
