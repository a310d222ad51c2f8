import type { JobRecord } from '../../formats/job-records.ts'
import type { QueueState } from '../queue-state.ts'
import type { HasTime } from '../tables.ts'
import { removeJob } from './removal.ts'

/**
 * Minimum retention (jobs, milliseconds) of completed jobs, whatever the settings, so that `result` after `add` finds its job.
 */
// Decides replicated state.
const minCompleted = { count: 10_000, age: 60_000 }

/** The retention timer is rounded up to full seconds. Otherwise the removal of each job would need its own log entry. */
// Decides replicated state.
const granularity = 1_000

/**
 * From revision 2, results may take this many bytes for each job of `retention.completed.count`, or for `minCount` jobs if that
 * is more. Over quota, a queue with no higher count keeps only `overQuota` bytes, so that results don't go on blocking new jobs.
 */
// Decides replicated state.
const resultBudget = { perJob: 65_536, minCount: 1_000, overQuota: 1_048_576 }

/** How many generations of cancelled descendants go before their ancestor. */
// Decides replicated state.
const maxGenerations = 100

// Decides replicated state.
const endedStates = ['completed', 'cancelled', 'failed'] as const

/**
 * Removes the jobs that have ended and exceed the retention.
 * @returns the time of day at which to call it again, or `Infinity`.
 */
export function applyRetention(state: QueueState, timeOfDay: number, hasTime: HasTime): number {
  const { jobs, histories, counters, settings } = state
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
      removeJob(state, name === 'cancelled' && expiry === 0 ? firstToGo(state, job) : job)
    }
  }

  while (histories.bytes > 0 && histories.bytes > maxHistoryBytes(state) && hasTime()) histories.dropOldest()

  // An application that keeps no failed jobs at all needs no warning.
  if (settings.failedCount === 0 || jobs.count('failed') < settings.failedCount) counters.droppingSince = 0
  return next > Number.MAX_SAFE_INTEGER / 2 ? Infinity : Math.ceil(next / granularity) * granularity
}

/** A parent is cancelled before its descendants, but it leads to them and tells what has happened. So they go in its place. */
function firstToGo({ jobs, families }: QueueState, oldest: JobRecord): JobRecord {
  let { id } = oldest
  for (let generation = 0; generation < maxGenerations; generation++) {
    const child = families.firstCancelledChildOf(id)
    if (child === undefined) break
    id = child
  }
  return jobs.get(id)!
}

/** Whether the queue would remove results if it went over quota. No hook tells it when that happens. */
export function hasSpareResults(state: QueueState): boolean {
  return state.jobs.resultBytes > maxResultBytes(state, true)
}

/** Histories get what the results leave of their budget, so they never make a job go sooner. */
function maxHistoryBytes(state: QueueState): number {
  return state.executor.isOverQuota ? 0 : maxResultBytes(state, false) - state.jobs.resultBytes
}

function maxResultBytes(state: QueueState, isOverQuota: boolean): number {
  const { completedCount } = state.settings
  const { perJob, minCount, overQuota } = resultBudget
  if (!state.has('largeResults')) return Infinity
  if (completedCount > minCount) return completedCount * perJob
  return isOverQuota ? overQuota : minCount * perJob
}

/** The time of day at which retention removes this job, the oldest of its state. 0: at once. */
function expiryOf({ state, since }: JobRecord, queue: QueueState): number {
  const { jobs, settings, executor } = queue
  const count = jobs.count(state)
  if (state === 'failed') return count > settings.failedCount ? 0 : since + settings.failedAge

  const { isOverQuota } = executor
  const isOverBudget = state === 'completed' && jobs.resultBytes > maxResultBytes(queue, isOverQuota)
  if (isOverBudget && !queue.has('freshResultsStay')) return 0

  const expiry = isOverBudget || count > settings.completedCount ? 0 : since + settings.completedAge
  const isProtected = state === 'completed' && count <= minCompleted.count && expiry < since + minCompleted.age
  return isProtected && !isOverQuota ? since + minCompleted.age : expiry
}
