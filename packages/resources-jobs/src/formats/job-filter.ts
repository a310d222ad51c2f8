import type { JobRecord } from './job-records.ts'

/** Which jobs of a state are wanted. `''` and 0 match all jobs. */
export interface JobConditions {
  readonly name: string
  readonly group: string
  /** The latest time of day at which the job may have entered its state. */
  readonly enteredBy: number
}

export function meets({ since, spec }: JobRecord, { name, group, enteredBy }: JobConditions): boolean {
  return (enteredBy === 0 || since <= enteredBy) && (name === '' || spec.name === name) && (group === '' || spec.group === group)
}
