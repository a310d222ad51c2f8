import { countField, recordField, versionedMapOf } from '@copycat/kit'
import { type JobRecord, jobStates } from '../formats/job-records.ts'
import { stateCountFields } from '../formats/operations.ts'
import type { JobState } from '../job-types.ts'
import { idMap } from './tables.ts'

/** A group's number of jobs in each state. `slot` stands for its name in the index, and differs between members. */
type GroupEntry = Record<JobState | 'slot', number>

const entryField = recordField<GroupEntry>({ slot: countField, ...stateCountFields })
const entryBytes = 90

/** The jobs of each group, by state. It follows from the jobs, so it is neither hashed nor written to snapshots. */
export class GroupIndex {
  /** Entries are changed in place, which is safe because their hash and size are constant. */
  private readonly groups = versionedMapOf(entryField, { hash: () => 0, memoryBytes: () => entryBytes })
  /** Job ids, keyed by {@link keyOf} and `JobRecord.position`. */
  private readonly ids = idMap()
  private lastSlot = 0

  has(group: string): boolean {
    return this.groups.has(group)
  }

  count(group: string, state: JobState): number {
    return this.groups.get(group)?.[state] ?? 0
  }

  /** The first group with jobs whose name is at or after `from`. */
  firstName(from: string): string | undefined {
    return this.groups.keys(from).next().value ?? undefined
  }

  /** Like `JobTable.inState`. */
  *idsOf(group: string, state: JobState, after: number, reverse: boolean): Generator<number, void, undefined> {
    const entry = this.groups.get(group)
    if (entry === undefined) return

    const key = keyOf(entry, state)
    const step = (from: number) => (reverse ? this.ids.lower(key, from) : this.ids.higher(key, from))
    for (let found = step(reverse && after === 0 ? Infinity : after); found?.key === key; found = step(found.subkey))
      yield found.value
  }

  add({ id, spec: { group }, state, position }: JobRecord): void {
    if (group === '') return

    let entry = this.groups.get(group)
    if (entry === undefined) {
      entry = { slot: ++this.lastSlot, waiting: 0, delayed: 0, retrying: 0, active: 0, completed: 0, failed: 0, cancelled: 0 }
      this.groups.set(group, entry)
    }

    entry[state] += 1
    this.ids.set(keyOf(entry, state), id, position)
  }

  delete({ spec: { group }, state, position }: JobRecord): void {
    if (group === '') return

    const entry = this.groups.get(group)!
    entry[state] -= 1
    this.ids.delete(keyOf(entry, state), position)
    if (entry[state] === 0 && jobStates.every((each) => entry[each] === 0)) this.groups.delete(group)
  }

  clear(): void {
    this.groups.clear()
    this.ids.clear()
  }
}

function keyOf({ slot }: GroupEntry, state: JobState): number {
  return slot * jobStates.length + jobStates.indexOf(state)
}
