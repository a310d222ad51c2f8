import { jobStates } from '../../formats/job-records.ts'
import type { ListRequest } from '../../formats/selection-operations.ts'
import type { QueueState } from '../queue-state.ts'

/**
 * A group with at most this many jobs is sorted for each page. A larger one is found by reading the whole queue, because an index
 * by id would take memory for each of its jobs.
 */
const maxSortedJobs = 2_000

/** The ids after the request's cursor that may belong to its parent and group, in order. The caller must check each job. */
export function idsInOrder({ jobs, families }: QueueState, { parent, group, after, reverse }: ListRequest): Iterable<number> {
  const isSmallGroup = group !== '' && jobStates.reduce((sum, state) => sum + jobs.groups.count(group, state), 0) <= maxSortedJobs
  if (!isSmallGroup) return parent === undefined ? jobs.ids(after, reverse) : families.childIndex.idsOf(parent, after, reverse)

  const sign = reverse ? -1 : 1
  return jobStates
    .flatMap((state) => [...jobs.groups.idsOf(group, state, 0, false)])
    .filter((id) => after === 0 || sign * id > sign * after)
    .sort((a, b) => sign * (a - b))
}
