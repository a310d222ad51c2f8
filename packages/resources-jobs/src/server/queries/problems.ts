import type { HealthProblem } from '@copycat/protocol'
import { describeJob, type JobRecord } from '../../formats/job-records.ts'
import { decodeError } from '../../formats/stored-error.ts'
import { titleOf } from '../../job-search.ts'
import { longestWaiting, longestWaitingByName } from './backlog.ts'
import { failuresOf } from '../jobs/job-table.ts'
import type { NameMatcher } from '../name-matcher.ts'
import { awaitsCleanups } from '../life-cycle/phases.ts'
import type { QueueState } from '../queue-state.ts'

/** Milliseconds for which jobs may wait with no worker, or with no free concurrency slot, before `health()` reports it. */
const maxWithoutWorker = 60_000
const maxWithoutPlace = 600_000

/** Characters of a job's last error that a problem quotes. */
const maxErrorLength = 200

/** Job names that a problem lists. */
const maxListedNames = 5

/** The problems of a queue for `health()`. A problem whose `since` is in the future is reported only from that time on. */
export function problemsOf(state: QueueState): HealthProblem[] {
  const { workers, counters, settings } = state
  const problems = [...waitingProblemsOf(state), ...failureProblemsOf(state), ...interruptionProblemsOf(state)]

  const { count, since } = workers.abandoned
  if (count > 0) {
    const message = `${count} abandoned ${count === 1 ? 'handler has' : 'handlers have'} ignored job.signal and not finished`
    problems.push({ code: 'COPYCAT_JOBS_ABANDONED', message, since })
  }

  if (counters.droppingSince !== 0) {
    const message = `the queue keeps ${settings.failedCount} failed jobs and is removing older ones: ${counters.dropped} so far`
    problems.push({ code: 'COPYCAT_JOBS_DROPPED', message, since: counters.droppingSince })
  }

  return [...problems, ...quotaProblemsOf(state)]
}

/** Failed jobs are kept with their data, so they can fill the quota of a queue that seems to be empty. */
function quotaProblemsOf({ jobs, executor }: QueueState): HealthProblem[] {
  const oldest = jobs.first('failed')
  if (oldest === undefined || !executor.isOverQuota) return []

  const failed = jobs.count('failed') === 1 ? '1 failed job' : `${jobs.count('failed')} failed jobs`
  const message =
    `the queue is over quota and keeps ${failed}. `
    + 'Failed jobs count toward the quota, so retry them, or remove them with `copycat jobs clean`'
  return [{ code: 'COPYCAT_QUOTA', message, since: oldest.since }]
}

/** Names the oldest job that keeps failing. With the default backoff, it takes hours until such a job has failed for good. */
function failureProblemsOf({ jobs, settings }: QueueState): HealthProblem[] {
  const { size, firstKey: id, firstValue: since } = jobs.oftenFailed
  if (since === undefined) return []

  const job = jobs.get(id)!
  const failing = size === 1 ? '1 job keeps failing' : `${size} jobs keep failing`
  const retried = size === 1 ? 'is being retried' : 'are being retried'
  const subject = settings.isPaused
    ? `${failing} and will be retried once the paused queue is resumed`
    : `${failing} and ${retried}`
  const error = titleOf(decodeError(job.error)).split('\n', 1)[0]!.slice(0, maxErrorLength)
  const message = `${subject}; ${describeJob(job)} has failed ${failuresOf(job)} times, most recently with ${error}`
  return [{ code: 'COPYCAT_JOBS_RETRYING', message, since }]
}

/** Names the oldest job that keeps being interrupted. Drains never fail such a job, so nobody would notice it otherwise. */
function interruptionProblemsOf({ jobs }: QueueState): HealthProblem[] {
  const { size, firstKey: id, firstValue: since } = jobs.oftenInterrupted
  if (since === undefined) return []

  const job = jobs.get(id)!
  const others = size > 1 ? ` (one of ${size} such jobs)` : ''
  const message =
    `${describeJob(job)} has been interrupted ${job.interruptions} times in a row${others}. `
    + 'Check whether it makes its process exit; if it takes longer than the time between deploys, split it into steps'
  return [{ code: 'COPYCAT_JOBS_INTERRUPTED', message, since }]
}

/** Problems about jobs that wait too long. Waiting because of `pause` or a rate limit is intended, and not reported. */
function waitingProblemsOf(state: QueueState): HealthProblem[] {
  const { jobs, workers, counters, settings, names } = state
  const taken = names && workers.takenNames()
  const candidates = names === undefined ? longestWaiting(state) : longestWaitingByName(state, names, taken ?? [])
  const [first] = candidates
  if (first === undefined || settings.isPaused) return []

  const waiting = jobs.count('waiting') === 1 ? '1 job is waiting' : `${jobs.count('waiting')} jobs are waiting`
  if (!workers.hasRunning) {
    const since = Math.max(first.since, counters.workerlessSince) + maxWithoutWorker
    return [{ code: 'COPYCAT_JOBS_NO_WORKER', message: `${waiting}, and the queue has no worker`, since }]
  }

  const isTaken = ({ spec }: JobRecord): boolean => taken?.has(spec.name) ?? true
  const problems =
    names === undefined
      ? []
      : untakenProblemsOf(
          candidates.filter((job) => !isTaken(job)),
          names,
        )

  const stuck = candidates.find((job) => isTaken(job) && reasonToWait(job, state) !== undefined)
  if (stuck === undefined) return problems

  const message = `${waiting}, job ${stuck.id} for more than ten minutes: ${reasonToWait(stuck, state)}`
  return [...problems, { code: 'COPYCAT_JOBS_BACKLOG', message, since: stuck.since + maxWithoutPlace }]
}

/** Names the jobs that none of the running workers takes, those that have lacked a worker longest first. */
function untakenProblemsOf(untaken: readonly JobRecord[], matcher: NameMatcher): HealthProblem[] {
  const sinceOf = ({ since, spec }: JobRecord): number => Math.max(since, matcher.untakenSince(spec.name))
  const sorted = untaken.toSorted((a, b) => sinceOf(a) - sinceOf(b))
  const [first] = sorted
  if (first === undefined) return []

  const kinds = [...new Set(sorted.map(({ spec }) => describeJobs(spec.name)))]
  const listed = kinds.slice(0, maxListedNames).join(', ') + (kinds.length > maxListedNames ? ' and others' : '')
  const message = `no worker takes ${listed}; job ${first.id} is waiting for one`
  return [{ code: 'COPYCAT_JOBS_NO_WORKER', message, since: sinceOf(first) + maxWithoutWorker }]
}

function describeJobs(name: string): string {
  return name === '' ? 'jobs without a name' : `jobs named '${name}'`
}

/** Why a waiting job does not start. Undefined: a rate limit holds it back. */
function reasonToWait(job: JobRecord, state: QueueState): string | undefined {
  const { spec } = job
  const { jobs, keys, workers, ready, settings, groupLimits } = state
  if (spec.group !== '' && groupLimits.allowedStarts(spec.group) <= 0) return undefined
  if (!workers.hasRoom) return 'all workers are busy'
  if (workers.nextFor(spec.name) === undefined) return `all workers for ${describeJobs(spec.name)} are busy`
  if (jobs.count('active') >= settings.globalConcurrency) return 'the queue is at its globalConcurrency'
  if (ready.isBusy(spec.group)) return 'its group is at its concurrency limit'
  if (awaitsCleanups(state, job)) return 'the clean-ups of an earlier job with the same key have not ended'
  if (keys.isBlocked(spec.key)) return 'an earlier job with the same key is still active'
  return undefined
}
