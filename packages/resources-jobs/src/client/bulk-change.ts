import { toMilliseconds } from '@copycat/utils'
import type { JobSelector } from '../formats/operations.ts'
import type { LinkedJob } from '../formats/workflow-records.ts'
import type { JobBulkChange, JobExtent, JobFilter, JobState } from '../job-types.ts'
import type { JobReader } from './job-reader.ts'

/** Jobs changed per command. Other calls wait for it, so pages are small. */
const pageLength = 250

/** Changes some or all of the jobs, beginning with the first, and says for each of those whether it did. */
type Change = (selectors: readonly JobSelector[]) => Promise<readonly boolean[]>

/**
 * - `waits`: the delayed jobs that wait for a message, for children or for earlier clean-ups.
 * - `writtenOff`: the failed jobs that were cleaned up after, or that their parents have gone on without.
 * - `cleanups`: the jobs that clean up after another.
 */
export type Skipped = 'waits' | 'writtenOff' | 'cleanups'

/**
 * Changes the jobs in some states that match a filter, page by page. It stops at the jobs that were last at the start, so it also
 * ends if retried jobs fail again at once, or if new ones keep coming.
 */
export class BulkChange implements JobBulkChange {
  private readonly reader: JobReader
  private readonly states: readonly JobState[]
  private readonly filter: JobFilter
  private readonly change: Change
  private readonly skips: Skipped | undefined

  constructor(reader: JobReader, states: readonly JobState[], filter: JobFilter, change: Change, skips?: Skipped) {
    this.skips = skips
    this.reader = reader
    this.states = states
    this.filter = { ...filter }
    this.change = change
  }

  async preview(): Promise<{ count: number; extents: JobExtent[] }> {
    const { name = '', group = '' } = this.filter
    const extents = await this.currentExtents()
    const isFiltered = name !== '' || extents[0]!.enteredBy !== 0 || !this.reader.canCount(group)
    if (isFiltered || (this.skips !== undefined && (await this.reader.mayHaveSkipped())))
      return { count: await this.forEachPage(extents, (selectors) => Promise.resolve(selectors.map(() => true))), extents }

    const counts = await this.reader.counts(group)
    const skipped =
      this.skips === 'waits' && this.states.includes('delayed') ? counts.awaitingMessage + counts.awaitingChildren : 0
    return { count: this.states.reduce((sum, state) => sum + counts[state], 0) - skipped, extents }
  }

  async run(extents?: readonly JobExtent[]): Promise<number> {
    return this.forEachPage(extents ?? (await this.currentExtents()), this.change)
  }

  private isSkipped({ job, wait, story, isWrittenOff = false }: LinkedJob): boolean {
    const isCleanup = story !== undefined && story.cleanupOf !== 0
    if (this.skips === 'waits') return wait !== undefined || (isCleanup && job.state === 'delayed' && job.due === 0)
    return this.skips === 'cleanups' ? isCleanup : this.skips === 'writtenOff' && isWrittenOff
  }

  private currentExtents(): Promise<JobExtent[]> {
    const minAge = toMilliseconds('age', this.filter.age ?? 0)
    const extents = this.states.map(async (state) => {
      const { last, timeOfDay } = await this.reader.endOf(state)
      return { state, last, enteredBy: minAge === 0 ? 0 : Math.max(1, Math.floor(timeOfDay - minAge)) }
    })
    return Promise.all(extents)
  }

  private async forEachPage(extents: readonly JobExtent[], change: Change): Promise<number> {
    const { name = '', group = '' } = this.filter

    let count = 0
    for (const { state, last, enteredBy } of extents) {
      const request = { state, limit: pageLength, reverse: false, isBrief: true, name, group, enteredBy, text: '' }

      for (let after = 0; after < last;) {
        const { jobs, next } = await this.reader.find({ ...request, after })
        const wanted = jobs.filter((job) => !this.isSkipped(job))
        let selectors = wanted.flatMap(({ job: { id, position } }) => (position <= last ? [{ id, key: '', position }] : []))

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
}
