import { toMilliseconds } from '@copycat/utils'
import type { JobSelector } from '../formats/operations.ts'
import type { JobFilter, JobState } from '../job-types.ts'
import type { JobReader } from './job-reader.ts'

/** Jobs changed per command. Other calls wait for it, so pages are small. */
const pageLength = 250

/** Changes some or all of the jobs, beginning with the first, and says for each of those whether it did. */
export type Change = (selectors: readonly JobSelector[]) => Promise<readonly boolean[]>

/**
 * Changes the jobs in some states that match a filter, page by page. It stops at the jobs that were last at the start, so it also
 * ends if retried jobs fail again at once, or if new ones keep coming.
 * @returns how many it has changed.
 */
export async function changeAll(
  reader: JobReader,
  states: readonly JobState[],
  { name = '', group = '', age = 0 }: JobFilter,
  change: Change,
): Promise<number> {
  const minAge = toMilliseconds('age', age)
  const ends = await Promise.all(states.map(async (state) => ({ state, ...(await reader.endOf(state)) })))

  let count = 0
  for (const { state, last, timeOfDay } of ends) {
    const enteredBy = minAge === 0 ? 0 : Math.max(1, Math.floor(timeOfDay - minAge))
    const request = { state, limit: pageLength, reverse: false, isBrief: true, name, group, enteredBy, text: '' }

    for (let after = 0; after < last;) {
      const { jobs, next } = await reader.find({ ...request, after })
      let selectors = jobs.flatMap(({ job: { id, position } }) => (position <= last ? [{ id, key: '', position }] : []))

      while (selectors.length > 0) {
        const answers = await change(selectors)
        count += answers.filter(Boolean).length
        selectors = selectors.slice(answers.length)
      }
      after = next === 0 ? last : next
    }
  }

  return count
}
