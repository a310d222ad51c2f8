import type { StoredGroup, StoredGroups } from '../../formats/group-operations.ts'
import { jobStates } from '../../formats/job-records.ts'
import type { PlainCounts } from '../../formats/operations.ts'
import type { GroupRequest } from '../../formats/views.ts'
import type { JobCounts, JobState } from '../../job-types.ts'
import { countsOf, waitCountsOf } from './queue-queries.ts'
import type { QueueState } from '../queue-state.ts'

const unfinishedStates = ['waiting', 'delayed', 'retrying', 'active'] as const

/** The counts of a group, or for `''` of the queue. */
export function countsIn(state: QueueState, group: string, timeOfDay: number): JobCounts {
  return {
    ...(group === '' ? countsOf(state, timeOfDay) : groupCountsOf(state, group, timeOfDay)),
    ...waitCountsOf(state, group),
    oldestAwaitingAge: Math.max(0, timeOfDay - (state.waits.oldestSince(group) ?? timeOfDay)),
  }
}

export function findGroups(state: QueueState, { only, after, limit }: GroupRequest, timeOfDay: number): StoredGroups {
  if (only === undefined) return pageOf(state, after, limit, timeOfDay)

  const found = only === 'paused' ? state.groupLimits.pausedAfter(after) : state.jobs.groupRanks[only]()
  const names = found.take(limit + 1).toArray()
  return { groups: names.slice(0, limit).map((name) => groupOf(state, name, timeOfDay)), hasMore: names.length > limit }
}

function groupCountsOf(state: QueueState, group: string, timeOfDay: number): PlainCounts {
  const { name: _name, oldestAge: _oldestAge, settings, ...counts } = groupOf(state, group, timeOfDay)
  return { ...countsOf(state, timeOfDay), ...counts, isPaused: settings.isPaused }
}

function pageOf(state: QueueState, after: string, limit: number, timeOfDay: number): StoredGroups {
  const groups: StoredGroup[] = []
  let name = nameAfter(state, after)
  for (; name !== undefined && groups.length < limit; name = nameAfter(state, name)) groups.push(groupOf(state, name, timeOfDay))

  return { groups, hasMore: name !== undefined }
}

/** The next group that has jobs or settings. */
function nameAfter({ jobs, groupLimits }: QueueState, after: string): string | undefined {
  const withJobs = jobs.groups.firstName(`${after}\0`)
  const withSettings = groupLimits.entries(`${after}\0`).next().value?.[0]

  if (withJobs === undefined || withSettings === undefined) return withJobs ?? withSettings
  return withJobs < withSettings ? withJobs : withSettings
}

function groupOf({ jobs, groupLimits }: QueueState, name: string, timeOfDay: number): StoredGroup {
  const counts = Object.fromEntries(jobStates.map((state) => [state, jobs.groups.count(name, state)])) as Record<JobState, number>
  const firstJobs = unfinishedStates.map((state) => jobs.inState(state, 0, false, name).next().value)
  const ageOf = (time: number = timeOfDay): number => Math.max(0, timeOfDay - time)

  return {
    name,
    ...counts,
    oldestAge: Math.max(...firstJobs.map((job) => ageOf(job?.addedAt))),
    oldestWaitingAge: ageOf(firstJobs[0]?.since),
    settings: groupLimits.of(name),
  }
}
