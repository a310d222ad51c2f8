import type { JobRecord } from '../../formats/job-records.ts'
import { successorsOfCleanups } from '../life-cycle/cleanups.ts'
import type { NameMatcher } from '../name-matcher.ts'
import type { QueueState } from '../queue-state.ts'

/** How many of the oldest jobs in a state are asked whether they hold others up. A job that hangs is soon among them. */
const maxBlockers = 500

/** How many priorities are searched for a job that more urgent ones keep waiting. */
const maxPriorities = 500

/** How many job names are searched, and how many jobs of each. Every job may have a name of its own. */
const maxNames = 1_000
const maxJobsPerName = 20

/**
 * The waiting jobs that may show a backlog, oldest first, without those of paused groups. That is only the first waiting job,
 * unless its group holds it back on purpose. Such a group may have any number of jobs, so others are found by what blocks them.
 */
export function longestWaiting(state: QueueState): JobRecord[] {
  const { jobs, ready, groupLimits } = state
  const first = jobs.first('waiting')
  if (first === undefined) return []
  if (first.spec.group === '' || groupLimits.allowedStarts(first.spec.group) > 0) return [first]

  const next = ready.firstOfEachPriority().take(maxPriorities)
  return oldestFirst(state, [first, ...next.map((id) => jobs.get(id)), ...blockedJobs(state)])
}

/** Like {@link longestWaiting}, for a queue whose workers have names. There, one name's old jobs say nothing about the others. */
export function longestWaitingByName(state: QueueState, { lines }: NameMatcher, taken: Iterable<string>): JobRecord[] {
  const isPaused = ({ spec }: JobRecord): boolean => state.groupLimits.of(spec.group).isPaused
  const names = new Set([...Iterator.from(taken).take(maxNames), ...lines.names().take(maxNames)])

  const next = names.values().flatMap((name) => lines.firstOfEachPriority(name, isPaused).take(maxJobsPerName))
  return oldestFirst(state, [...longestWaiting(state), ...next, ...blockedJobs(state)])
}

function oldestFirst({ groupLimits }: QueueState, jobs: readonly (JobRecord | undefined)[]): JobRecord[] {
  return jobs
    .filter((job): job is JobRecord => job?.state === 'waiting' && !groupLimits.of(job.spec.group).isPaused)
    .sort((a, b) => a.since - b.since)
}

/** The jobs that are next after those which occupy a group or a key. */
function* blockedJobs(state: QueueState): Generator<JobRecord | undefined, void, undefined> {
  const { jobs, keys } = state
  for (const id of successorsOfCleanups(state).take(maxBlockers)) yield jobs.get(id)

  for (const name of ['active', 'retrying', 'delayed'] as const)
    for (const { spec, keepsGroup } of jobs.inState(name).take(maxBlockers)) {
      if (name !== 'active' && !keepsGroup) continue

      if (spec.group !== '') yield jobs.inState('waiting', 0, false, spec.group).next().value ?? undefined
      if (keys.isBlocked(spec.key)) yield jobs.get(keys.ownerOf(spec.key))
    }
}
