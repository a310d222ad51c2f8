import type { NumberMap } from '@copycat/kit'
import { type ValueCodec, VersionedMap } from '@copycat/state-machine'
import { type JobRecord, jobStates } from '../../formats/job-records.ts'
import type { JobState } from '../../job-types.ts'
import { idMap } from '../tables.ts'

/** A group's number of jobs in each state. `slot` stands for its name in the index, and differs between members. */
type GroupEntry = Record<JobState | 'slot', number>

/** The id or ids of a group's jobs. Many groups never have more than a few, for which an entry would take too much memory. */
type FewJobs = number | readonly number[]

const maxFewJobs = 4
const entryBytes = 90

/** The map is only a sorted index here, so its values are never encoded. */
const unstored: ValueCodec<GroupEntry | FewJobs> = {
  encode: () => new Uint8Array(),
  decode: () => 0,
  hash: () => 0,
  memoryBytes: (entry) => (typeof entry === 'number' ? 0 : entryBytes),
}

/** The jobs of each group, by state. It follows from the jobs, so it is neither hashed nor written to snapshots. */
export class GroupIndex {
  /** Entries are changed in place, which is safe because their hash and size are constant. */
  private readonly groups = new VersionedMap<GroupEntry | FewJobs>({ codec: unstored })
  /** The ids of the jobs of groups with an entry, keyed by {@link keyOf} and `JobRecord.position`. */
  private readonly ids = idMap()
  private readonly jobs: NumberMap<JobRecord>
  private lastSlot = 0

  constructor(jobs: NumberMap<JobRecord>) {
    this.jobs = jobs
  }

  has(group: string): boolean {
    return this.groups.has(group)
  }

  count(group: string, state: JobState): number {
    const entry = this.groups.get(group) ?? []
    return isFew(entry) ? this.jobsOf(entry, state).length : entry[state]
  }

  /** The first group with jobs whose name is at or after `from`. */
  firstName(from: string): string | undefined {
    return this.groups.keys(from).next().value ?? undefined
  }

  /** Like `JobTable.inState`. */
  *idsOf(group: string, state: JobState, after: number, reverse: boolean): Generator<number, void, undefined> {
    const entry = this.groups.get(group) ?? []
    const start = reverse && after === 0 ? Infinity : after

    if (isFew(entry)) {
      const sign = reverse ? -1 : 1
      const later = this.jobsOf(entry, state).filter(({ position }) => sign * position > sign * start)
      for (const { id } of later.sort((a, b) => sign * (a.position - b.position))) yield id
      return
    }

    const key = keyOf(entry, state)
    const step = (from: number) => (reverse ? this.ids.lower(key, from) : this.ids.higher(key, from))
    for (let found = step(start); found?.key === key; found = step(found.subkey)) yield found.value
  }

  add(job: JobRecord): void {
    const { group } = job.spec
    if (group === '') return

    const entry = this.groups.get(group)
    if (entry === undefined) this.groups.set(group, job.id)
    else if (!isFew(entry)) this.addTo(entry, job)
    else if (listOf(entry).length < maxFewJobs) this.groups.set(group, listOf(entry).concat(job.id))
    else this.addTo(this.createEntry(group, listOf(entry)), job)
  }

  /** A job has got another state or position. If it was replaced, it may also have another group. */
  move(before: JobRecord, job: JobRecord): void {
    const { group } = job.spec
    if (group === before.spec.group && (group === '' || isFew(this.groups.get(group)!))) return

    // Add first, so that a group's entry isn't dropped and created again.
    this.add(job)
    this.delete(before)
  }

  delete({ id, spec: { group }, state, position }: JobRecord): void {
    if (group === '') return

    const entry = this.groups.get(group)!
    if (isFew(entry)) {
      const others = listOf(entry).toSpliced(listOf(entry).indexOf(id), 1)
      if (others.length === 0) this.groups.delete(group)
      else this.groups.set(group, others)
      return
    }

    entry[state] -= 1
    this.ids.delete(keyOf(entry, state), position)
    if (entry[state] === 0 && jobStates.every((each) => entry[each] === 0)) this.groups.delete(group)
  }

  clear(): void {
    this.groups.clear()
    this.ids.clear()
  }

  private jobsOf(few: FewJobs, state: JobState): JobRecord[] {
    const jobs = listOf(few).map((id) => this.jobs.get(id)!)
    return jobs.filter((job) => job.state === state)
  }

  private createEntry(group: string, ids: readonly number[]): GroupEntry {
    const entry = { slot: ++this.lastSlot, waiting: 0, delayed: 0, retrying: 0, active: 0, completed: 0, failed: 0, cancelled: 0 }
    this.groups.set(group, entry)
    for (const id of ids) this.addTo(entry, this.jobs.get(id)!)
    return entry
  }

  private addTo(entry: GroupEntry, { id, state, position }: JobRecord): void {
    entry[state] += 1
    this.ids.set(keyOf(entry, state), id, position)
  }
}

function isFew(entry: GroupEntry | FewJobs): entry is FewJobs {
  return typeof entry === 'number' || Array.isArray(entry)
}

function listOf(few: FewJobs): readonly number[] {
  return typeof few === 'number' ? [few] : few
}

function keyOf({ slot }: GroupEntry, state: JobState): number {
  return slot * jobStates.length + jobStates.indexOf(state)
}
