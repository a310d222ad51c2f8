import type { JobRecord } from '../../formats/job-records.ts'
import { idMap } from '../tables.ts'

/**
 * The jobs of a state are sorted by `position`, and nearly always also by `since`. This lists the exceptions, such as retried or
 * restored jobs, so that a search by age can stop early. It follows from the jobs, and may differ between members.
 */
export class AgeOrder {
  /** The ids of the exceptions, by position. */
  private readonly exceptions = idMap()
  /** How many jobs are in order, and upper bounds for their `position` and `since`. */
  private count = 0
  private lastPosition = 0
  private lastSince = 0

  add({ id, position, since }: JobRecord): void {
    if (this.count > 0 && (position < this.lastPosition || since < this.lastSince)) {
      this.exceptions.set(position, id)
      return
    }

    this.count += 1
    this.lastPosition = position
    this.lastSince = since
  }

  delete({ position }: JobRecord): void {
    if (this.exceptions.delete(position) === undefined) this.count -= 1
  }

  clear(): void {
    this.exceptions.clear()
    this.count = 0
  }

  /** Whether all later jobs, other than exceptions, entered the state at the same time as this one or after it. */
  isInOrder({ position }: JobRecord): boolean {
    return this.exceptions.get(position) === undefined
  }

  hasExceptionsAfter({ position }: JobRecord): boolean {
    return this.exceptions.higher(position) !== undefined
  }

  /** The ids of the exceptions after a job, by position. */
  exceptionsAfter({ position }: JobRecord): Iterable<number> {
    return this.exceptions.entries(position + 1).map(({ value }) => value)
  }
}
