import type { JobRecord } from '../formats/job-records.ts'
import type { QueueState } from './queue-state.ts'
import type { HasTime } from './tables.ts'

/**
 * Minimum retention (jobs, milliseconds) of completed jobs, whatever the settings, so that `result` after `add` finds its job.
 */
// Decides replicated state.
const minCompleted = { count: 10_000, age: 60_000 }

/** The retention timer is rounded up to full seconds. Otherwise the removal of each job would need its own log entry. */
// Decides replicated state.
const granularity = 1_000

// Decides replicated state.
const endedStates = ['completed', 'cancelled', 'failed'] as const

/**
 * Removes the jobs that have ended and exceed the retention.
 * @returns the time of day at which to call it again, or `Infinity`.
 */
export function applyRetention(state: QueueState, timeOfDay: number, hasTime: HasTime): number {
  const { jobs, counters, settings } = state
  let next = Infinity
  for (const name of endedStates) {
    for (let job = jobs.first(name); job !== undefined; job = jobs.first(name)) {
      const expiry = expiryOf(job, state)
      if (expiry > timeOfDay || !hasTime()) {
        next = Math.min(next, expiry)
        break
      }

      if (name === 'failed' && jobs.count(name) > settings.failedCount) {
        counters.dropped += 1
        counters.droppingSince ||= timeOfDay
      }
      jobs.remove(job)
    }
  }

  // An application that keeps no failed jobs at all needs no warning.
  if (settings.failedCount === 0 || jobs.count('failed') < settings.failedCount) counters.droppingSince = 0
  return next > Number.MAX_SAFE_INTEGER / 2 ? Infinity : Math.ceil(next / granularity) * granularity
}

/** The time of day at which retention removes this job, the oldest of its state. 0: at once. */
function expiryOf({ state, since }: JobRecord, { jobs, settings, executor }: QueueState): number {
  const count = jobs.count(state)
  if (state === 'failed') return count > settings.failedCount ? 0 : since + settings.failedAge

  const expiry = count > settings.completedCount ? 0 : since + settings.completedAge
  const isProtected = state === 'completed' && count <= minCompleted.count && expiry < since + minCompleted.age
  return isProtected && !executor.isOverQuota ? since + minCompleted.age : expiry
}
