import { countField, numberKey, type NumberMap, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'
import { type Wait, waitField, type WaitKind } from '../../formats/workflow-records.ts'
import { prefixOf, recordMap } from '../tables.ts'

/** What jobs wait for, other than time. A job is *parked* while it is `delayed` for such a wait. */
export class WaitTable {
  /** By job id. */
  private readonly waits: NumberMap<Wait> = recordMap(waitField)
  /** How many jobs are parked, keyed by their group and the kind of wait. The group `''` stands for the whole queue. */
  private readonly counts = versionedMapOf(countField)
  /** When each parked job began to wait, sorted by its group, that time and its id. */
  private readonly starts = versionedMapOf(countField)

  get parts(): Snapshottable[] {
    return [this.waits, this.counts, this.starts]
  }

  get(id: number): Wait | undefined {
    return this.waits.get(id)
  }

  isParked(id: number): boolean {
    return this.waits.get(id)?.isParked === true
  }

  count(group: string, kind: WaitKind): number {
    return this.counts.get(prefixOf(group) + kind) ?? 0
  }

  /** The time of day at which the longest wait of a parked job began. */
  oldestSince(group: string): number | undefined {
    return this.starts.first(prefixOf(group))?.[1]
  }

  /** Only the wait of a job that is not in the table yet may be set by its id alone, and it must not be parked. */
  restore(id: number, wait: Wait): void {
    this.waits.set(id, { ...wait, isParked: false })
  }

  /** Undoes {@link restore}. */
  discard(id: number): void {
    this.waits.delete(id)
  }

  set(job: JobRecord, wait: Wait): void {
    this.index(job, this.waits.set(job.id, wait), -1)
    this.index(job, wait, 1)
  }

  delete(job: JobRecord): void {
    this.index(job, this.waits.delete(job.id), -1)
  }

  private index({ id, spec }: JobRecord, wait: Wait | undefined, change: 1 | -1): void {
    if (wait?.isParked !== true) return

    for (const group of new Set(['', spec.group])) {
      const count = this.count(group, wait.kind) + change
      if (count === 0) this.counts.delete(prefixOf(group) + wait.kind)
      else this.counts.set(prefixOf(group) + wait.kind, count)

      const key = prefixOf(group) + numberKey(wait.since) + numberKey(id)
      if (change === 1) this.starts.set(key, wait.since)
      else this.starts.delete(key)
    }
  }
}
