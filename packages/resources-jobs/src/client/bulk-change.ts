import { toMilliseconds } from '@copycat/utils'
import type { JobRecord } from '../formats/job-records.ts'
import type { JobSelector, PageRequest, StoredPage } from '../formats/operations.ts'
import type { JobFilter, JobState } from '../job-types.ts'

/** Jobs changed per page. Their commands are sent concurrently, and delay the client's other calls, so pages are small. */
const pageLength = 250

/**
 * Changes the jobs of one state that match a filter, page by page. It stops at the job that was last at the start, so it also
 * ends if retried jobs fail again at once, or if new ones keep coming.
 * @returns how often `change` has returned true.
 */
export async function changeAll(
  state: JobState,
  { name, group, age = 0 }: JobFilter,
  list: (request: PageRequest) => Promise<StoredPage>,
  change: (selector: JobSelector) => Promise<boolean>,
): Promise<number> {
  const { jobs: newest, timeOfDay } = await list({ state, after: 0, limit: 1, reverse: true, isBrief: true })
  const last = newest[0]?.job.position ?? 0
  const minAge = toMilliseconds('age', age)
  const matches = ({ position, since, spec }: JobRecord): boolean =>
    position <= last
    && (minAge === 0 || since <= timeOfDay - minAge)
    && spec.name === (name ?? spec.name)
    && spec.group === (group ?? spec.group)

  let count = 0
  for (let after = 0; after < last;) {
    const page = await list({ state, after, limit: pageLength, reverse: false, isBrief: true })
    const jobs = page.jobs.map(({ job }) => job)
    const changed = await Promise.all(jobs.filter(matches).map(({ id, position }) => change({ id, key: '', position })))
    count += changed.filter(Boolean).length
    after = page.hasMore ? jobs.at(-1)!.position : last
  }

  return count
}
