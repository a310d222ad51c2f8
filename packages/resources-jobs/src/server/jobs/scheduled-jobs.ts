import { countField, numberKey, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { prefixOf } from '../tables.ts'

/** For each schedule, the jobs it added that have not ended. After a `retry`, these may include older jobs than its latest. */
export class ScheduledJobs {
  /** Called when a job of a schedule has ended or was replaced. Set when the state machine is configured. */
  onDeleted!: (schedule: string) => void
  private readonly counts = versionedMapOf(countField)
  /** The job ids, keyed by schedule name and job id. */
  private readonly ids = versionedMapOf(countField)

  get parts(): Snapshottable[] {
    return [this.counts, this.ids]
  }

  countOf(schedule: string): number {
    return this.counts.get(schedule) ?? 0
  }

  /** The id of the schedule's oldest job that has not ended, or 0. */
  oldestOf(schedule: string): number {
    return this.ids.first(prefixOf(schedule))?.[1] ?? 0
  }

  add(schedule: string, id: number): void {
    if (schedule === '') return

    this.counts.set(schedule, this.countOf(schedule) + 1)
    this.ids.set(prefixOf(schedule) + numberKey(id), id)
  }

  delete(schedule: string, id: number): void {
    if (schedule === '') return

    const count = this.countOf(schedule) - 1
    if (count === 0) this.counts.delete(schedule)
    else this.counts.set(schedule, count)
    this.ids.delete(prefixOf(schedule) + numberKey(id))
    this.onDeleted(schedule)
  }
}
