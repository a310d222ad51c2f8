import { numberKey, numberKeyLength, type NumberMap } from '@copycat/kit'
import type { JobRecord } from '../../formats/job-records.ts'
import type { GroupIndex } from './group-index.ts'
import { idMap, sortedNames } from '../tables.ts'

/** Keeps the groups in the orders that operators ask for, so that no query reads them all. Like `GroupIndex`, it is derived. */
export class GroupRanks {
  /** The groups with failed or retrying jobs, by {@link failingKey}. */
  private readonly byFailures = sortedNames()
  /** The id of each group's first waiting job, by its `since` and its id. */
  private readonly firstWaiting = idMap()
  private readonly groups: GroupIndex
  private readonly jobs: NumberMap<JobRecord>

  constructor(groups: GroupIndex, jobs: NumberMap<JobRecord>) {
    this.groups = groups
    this.jobs = jobs
  }

  /** The groups with most failed and retrying jobs first. */
  *failing(): Generator<string, void, undefined> {
    for (const key of this.byFailures.keys()) yield key.slice(numberKeyLength)
  }

  /** The groups whose first waiting job has waited longest first. */
  *behind(): Generator<string, void, undefined> {
    for (const { value } of this.firstWaiting.entries()) yield this.jobs.get(value)!.spec.group
  }

  /** A job was added, moved or removed. The `GroupIndex` must know that already. */
  onChange(before: JobRecord | undefined, job: JobRecord | undefined): void {
    const wasFailingIn = failingGroupOf(before)
    const isFailingIn = failingGroupOf(job)
    if (wasFailingIn !== isFailingIn) {
      if (wasFailingIn !== '') this.recount(wasFailingIn, -1)
      if (isFailingIn !== '') this.recount(isFailingIn, 1)
    }

    const wasFirst = isWaitingInGroup(before) && this.firstWaiting.delete(before.since, before.id) !== undefined
    if (wasFirst) this.markFirst(before.spec.group)
    if (isWaitingInGroup(job)) this.onWaiting(job)
  }

  clear(): void {
    this.byFailures.clear()
    this.firstWaiting.clear()
  }

  private recount(group: string, change: number): void {
    const count = this.groups.count(group, 'failed') + this.groups.count(group, 'retrying')
    this.byFailures.delete(failingKey(group, count - change))
    if (count > 0) this.byFailures.set(failingKey(group, count), true)
  }

  private markFirst(group: string): void {
    const [first] = this.groups.idsOf(group, 'waiting', 0, false)
    if (first !== undefined) this.firstWaiting.set(this.jobs.get(first)!.since, first, first)
  }

  /** A job that is retried returns to its old position, so it may displace the first one. */
  private onWaiting({ id, since, spec }: JobRecord): void {
    const ids = this.groups.idsOf(spec.group, 'waiting', 0, false)
    if (ids.next().value !== id) return

    const [second] = ids
    if (second !== undefined) this.firstWaiting.delete(this.jobs.get(second)!.since, second)
    this.firstWaiting.set(since, id, id)
  }
}

function isWaitingInGroup(job: JobRecord | undefined): job is JobRecord {
  return job?.state === 'waiting' && job.spec.group !== ''
}

/** The group of a failed or retrying job, or else `''`. */
function failingGroupOf(job: JobRecord | undefined): string {
  return job?.state === 'failed' || job?.state === 'retrying' ? job.spec.group : ''
}

function failingKey(group: string, count: number): string {
  return numberKey(Number.MAX_SAFE_INTEGER - count) + group
}
