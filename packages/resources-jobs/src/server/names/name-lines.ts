import { countField, flagField, numberKey, versionedMapOf } from '@copycat/kit'
import type { Snapshottable, VersionedMap } from '@copycat/state-machine'
import { type JobRecord, priorityBound } from '../../formats/job-records.ts'
import { positionField, type QueuePosition, rankInGroup } from '../groups/queue-positions.ts'
import type { JobTable } from '../jobs/job-table.ts'
import { type HasTime, prefixOf } from '../tables.ts'
import { namePrefixIn, pastPrefix } from './name-keys.ts'
import type { NamedWorkers } from './named-workers.ts'

/** The first entry among those of several names. */
interface First {
  readonly id: number
  /** The part of its key that follows the name. */
  readonly rank: string
  /** How many names were looked at to find it. */
  readonly searched: number
}

/** The turn of a stand-in that is out of its line, because its group could start nothing. */
const noTurn = 0

/**
 * The order in which workers with names get jobs. The line of a name has its jobs that are ready in the `ReadyQueue`, with the
 * same turns. Those are only each group's first jobs, so the line also has a *stand-in* for each group with jobs of that name,
 * which lets the first of them overtake jobs of other names.
 *
 * A group may have any number of names, so its stand-ins stay in their lines when it reaches a limit. Each is *benched* only when
 * a worker comes to it, and only those have to return.
 */
export class NameLines {
  /** The ids of ready jobs and of stand-ins, by name and {@link rankInLine}. */
  private readonly lines = versionedMapOf(countField)
  /** The ids of the waiting jobs of groups, by {@link laneOf} and `rankInGroup`. */
  private readonly members = versionedMapOf(countField)
  /** By {@link laneOf}. Each has the id and the priority of the first job there. */
  private readonly standIns = versionedMapOf(positionField)
  private readonly benched = versionedMapOf(flagField)
  /** The groups whose benched stand-ins must return. */
  private readonly reopened = versionedMapOf(flagField)
  /** For each name with a line, the time of day at which a worker for it last stopped while it had that line. */
  private readonly departures = versionedMapOf(countField)
  private readonly jobs: JobTable
  private readonly nextNumber: () => number

  constructor(jobs: JobTable, nextNumber: () => number) {
    this.jobs = jobs
    this.nextNumber = nextNumber
  }

  get parts(): Snapshottable[] {
    return [this.lines, this.members, this.standIns, this.benched, this.reopened, this.departures]
  }

  /** The first entry in the lines of the names for which a worker has room. */
  first(workers: NamedWorkers): First | undefined {
    return firstOfFreeNames(this.lines, '', workers)
  }

  /** The first job of a group among those of the names for which a worker has room. */
  firstInGroup(group: string, workers: NamedWorkers): First | undefined {
    return firstOfFreeNames(this.members, prefixOf(group), workers)
  }

  /** Whether the entry that {@link first} has found for this job is a stand-in. */
  isStandIn({ spec: { group, name } }: JobRecord, { rank }: First): boolean {
    const standIn = this.standIns.get(laneOf(group, name))
    return standIn !== undefined && rankInLine(standIn) === rank
  }

  /** The names that have a line. */
  *names(): Generator<string, void, undefined> {
    for (let entry = this.lines.first(); entry !== undefined;) {
      const { name } = this.jobs.get(entry[1])!.spec
      yield name
      entry = this.lines.entries(pastPrefix(prefixOf(name))).next().value ?? undefined
    }
  }

  /** The first job of each priority in the line of a name. It goes on to the next job after each that `isSkipped`. */
  *firstOfEachPriority(name: string, isSkipped: (job: JobRecord) => boolean): Generator<JobRecord, void, undefined> {
    const prefix = prefixOf(name)
    for (let entry = this.lines.first(prefix); entry !== undefined;) {
      const job = this.jobs.get(entry[1])!
      yield job

      const from = isSkipped(job) ? `${entry[0].slice(prefix.length)}\0` : priorityKey(job.spec.priority + 1)
      entry = this.lines.entriesWithPrefix(prefix, from).next().value ?? undefined
    }
  }

  /** The time of day since which a name that no worker takes has had none, or 0 if its jobs came later. */
  lastDeparture(name: string): number {
    return this.departures.get(name) ?? 0
  }

  noteDeparture(name: string, timeOfDay: number): void {
    if (this.lines.first(prefixOf(name)) !== undefined) this.departures.set(name, timeOfDay)
  }

  addToLine(position: QueuePosition): void {
    this.lines.set(prefixOf(this.jobs.get(position.id)!.spec.name) + rankInLine(position), position.id)
  }

  removeFromLine(position: QueuePosition): void {
    const { name } = this.jobs.get(position.id)!.spec
    this.lines.delete(prefixOf(name) + rankInLine(position))
    if (this.departures.has(name) && this.lines.first(prefixOf(name)) === undefined) this.departures.delete(name)
  }

  /** Adds a waiting job of a group. */
  addMember(job: JobRecord): void {
    const lane = laneOf(job.spec.group, job.spec.name)
    this.members.set(lane + rankInGroup(job), job.id)
    this.updateStandIn(lane)
  }

  removeMember(job: JobRecord): void {
    const lane = laneOf(job.spec.group, job.spec.name)
    if (this.members.delete(lane + rankInGroup(job))) this.updateStandIn(lane)
  }

  /** Moves a stand-in to the end of its line, if it is in there. */
  sendBack(group: string, name: string): void {
    const lane = laneOf(group, name)
    const standIn = this.standIns.get(lane)
    if (standIn !== undefined && standIn.turn !== noTurn) this.setStandIn(lane, { ...standIn, turn: this.nextNumber() })
  }

  bench(group: string, name: string): void {
    const lane = laneOf(group, name)
    this.setStandIn(lane, { ...this.standIns.get(lane)!, turn: noTurn })
  }

  /** The group can start jobs out of order again. */
  reopen(group: string): void {
    if (this.benched.first(prefixOf(group)) !== undefined) this.reopened.set(group, true)
  }

  /** Returns the stand-ins of reopened groups to their lines. */
  settle(hasTime: HasTime): void {
    while (this.reopened.size > 0 && hasTime()) {
      const [group] = this.reopened.first()!
      const lane = this.benched.first(prefixOf(group))?.[0]
      if (lane === undefined) this.reopened.delete(group)
      else this.setStandIn(lane, { ...this.standIns.get(lane)!, turn: this.nextNumber() })
    }
  }

  /** Makes a stand-in stand for the first job of its lane. It keeps its turn. */
  private updateStandIn(lane: string): void {
    const id = this.members.first(lane)?.[1]
    const before = this.standIns.get(lane)
    if (id === undefined) this.setStandIn(lane, undefined)
    else if (id !== before?.id)
      this.setStandIn(lane, { id, priority: this.jobs.get(id)!.spec.priority, turn: before?.turn ?? this.nextNumber() })
  }

  private setStandIn(lane: string, standIn: QueuePosition | undefined): void {
    const before = this.standIns.get(lane)
    if (standIn === undefined) this.standIns.delete(lane)
    else this.standIns.set(lane, standIn)

    if (standIn?.turn === noTurn) this.benched.set(lane, true)
    else this.benched.delete(lane)

    // Add first, so that the line doesn't seem to end in between.
    if (standIn !== undefined && standIn.turn !== noTurn) this.addToLine(standIn)
    if (before !== undefined && before.turn !== noTurn) this.removeFromLine(before)
  }
}

/** Skips ahead in the table and among the free workers by turns, so a name that only one of them has costs next to nothing. */
function firstOfFreeNames(table: VersionedMap<number>, scope: string, workers: NamedWorkers): First | undefined {
  let first: Omit<First, 'searched'> | undefined
  let searched = 0

  for (let free = workers.firstFreePrefix(''); free !== undefined; searched++) {
    const { value: entry } = table.entriesWithPrefix(scope, free).next()
    if (entry === undefined) break

    const key = entry[0].slice(scope.length)
    const prefix = namePrefixIn(key)
    const rank = key.slice(prefix.length)
    if (prefix === free && (first === undefined || rank < first.rank)) first = { id: entry[1], rank }
    free = workers.firstFreePrefix(prefix === free ? pastPrefix(prefix) : prefix)
  }

  return first && { ...first, searched }
}

/** The key prefix of a group's jobs with one name. */
function laneOf(group: string, name: string): string {
  return prefixOf(group) + prefixOf(name)
}

/** It ends with the id, because two jobs have the same turn while they swap theirs. */
function rankInLine({ id, priority, turn }: QueuePosition): string {
  return priorityKey(priority) + numberKey(turn) + numberKey(id)
}

function priorityKey(priority: number): string {
  return numberKey(priority + priorityBound).slice(-5)
}
