import { countField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'

/**
 * The deduplication keys whose last owner is a failed job. A failure frees the key and a retry takes it again, so a message that
 * is sent to the key in between is for that job. From revision 4, it also has those of finished jobs with a history,
 * and of jobs that were cancelled while they were active.
 */
export class FailedJobKeys {
  private readonly ids = versionedMapOf(countField)

  get parts(): Snapshottable[] {
    return [this.ids]
  }

  /** The id of the failed job that had this key last, or 0. */
  idOf(key: string): number {
    return this.ids.size === 0 ? 0 : (this.ids.get(key) ?? 0)
  }

  isLastOwner({ id, spec }: JobRecord): boolean {
    return this.idOf(spec.key) === id
  }

  set(key: string, id: number): void {
    this.ids.set(key, id)
  }

  onTaken(key: string): void {
    if (this.idOf(key) !== 0) this.ids.delete(key)
  }

  onRemoved(job: JobRecord): void {
    if (this.isLastOwner(job)) this.ids.delete(job.spec.key)
  }
}
