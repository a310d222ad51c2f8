import { countField, flagField, recordField, versionedMapOf } from '@copycat/kit'
import { SnapshotList, type Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'
import type { GroupLimits } from './group-limits.ts'
import { positionField, type QueuePosition, rankInGroup } from './queue-positions.ts'
import { type HasTime, idMap, prefixOf } from '../tables.ts'

interface Group {
  /** Number of the group's active jobs, plus jobs that block an ordered group between two attempts. */
  readonly active: number
  /** Number of the group's waiting jobs, and how many of those are ready to start (`offered`). */
  readonly waiting: number
  readonly offered: number
}

const groupField = recordField<Group>({ active: countField, waiting: countField, offered: countField })
const emptyGroup: Group = { active: 0, waiting: 0, offered: 0 }

/** How many ready jobs of a group are searched for one that must start earlier. */
// Decides replicated state.
const maxSearchedJobs = 100

/** How many jobs of changed groups are made ready or held back at a time. The remaining budget is for the other groups. */
// Decides replicated state.
const maxAdjustments = 200

/** Follows the ready jobs and the waiting members of groups, to order them by name too. */
export interface LineFollower {
  addToLine(position: QueuePosition): void
  removeFromLine(position: QueuePosition): void
  addMember(job: JobRecord): void
  removeMember(job: JobRecord): void
  reopen(group: string): void
}

/**
 * The order in which waiting jobs start. A job is *ready* if it may be assigned to a worker now. Of each group, only the first
 * waiting jobs are ready: as many as its concurrency and its rate limit allow. So a large group does not hold up the others.
 */
export class ReadyQueue {
  /** The ids of ready jobs, sorted by priority and turn. */
  private readonly ready = idMap()
  /** Waiting jobs of groups, keyed by {@link memberKey}. `offered` jobs are ready, and sort before their group's `held` jobs. */
  private readonly offered = versionedMapOf(positionField)
  private readonly held = versionedMapOf(positionField)
  private readonly groups = versionedMapOf(groupField)
  /** The groups whose own settings have changed, and whose ready jobs are not adjusted yet. */
  private readonly changed = versionedMapOf(flagField)
  /** After a change of the group limits: the name of the next group whose ready jobs must be adjusted. Null: all are done. */
  private unsettled: string | null = null
  /** The group whose rate limit has just freed capacity, and which may have more jobs to make ready. Null: none. */
  private refilling: string | null = null
  /** Whether only one job of each group is ready at a time, so that the groups take turns. */
  isFair = false
  /** Learns of every change, once the queue has had a worker with names. */
  nameLines: LineFollower | undefined
  private readonly limits: GroupLimits
  private readonly nextNumber: () => number

  constructor(limits: GroupLimits, nextNumber: () => number) {
    this.limits = limits
    this.nextNumber = nextNumber
  }

  get parts(): Snapshottable[] {
    const unsettled = new SnapshotList(
      () => [this.unsettled, this.refilling],
      (names) => {
        this.unsettled = names[0] ?? null
        this.refilling = names[1] ?? null
      },
    )
    return [this.ready, this.offered, this.held, this.groups, ...this.limits.sharedWindows.parts, unsettled]
  }

  get groupSettingParts(): Snapshottable[] {
    return [this.changed, ...this.limits.ownLimitParts]
  }

  get turnParts(): Snapshottable[] {
    return [
      new SnapshotList(
        () => [this.isFair],
        ([isFair]) => (this.isFair = isFair === true),
      ),
    ]
  }

  /** Whether {@link settle} has left work for changed groups. */
  get hasChangedGroups(): boolean {
    return this.changed.size > 0
  }

  /** The id of the first ready job. */
  get first(): number | undefined {
    return this.ready.firstValue
  }

  /** The ids of the first ready job of each priority, the most urgent first. */
  *firstOfEachPriority(): Generator<number, void, undefined> {
    for (let entry = this.ready.ceiling(); entry !== undefined; entry = this.ready.higher(entry.key)) yield entry.value
  }

  /** Adds a waiting job. */
  add(job: JobRecord): void {
    const { id, place } = job
    const { group, priority } = job.spec
    if (group === '') {
      this.ready.set(priority, id, place)
      this.nameLines?.addToLine({ id, priority, turn: place })
      return
    }

    const position = { id, priority, turn: place }
    const key = memberKey(job)
    this.count(group, { waiting: 1 })
    this.nameLines?.addMember(job)

    const bestHeld = this.held.first(prefixOf(group))
    if (bestHeld !== undefined && bestHeld[0] < key) {
      this.held.set(key, position)
      return
    }

    if (this.room(group) <= 0) {
      const last = this.lastOffered(group)
      if (last === undefined || last < key) {
        this.held.set(key, position)
        return
      }
      this.held.set(last, this.withdraw(group, last))
    }

    this.offer(group, key, position)
  }

  /** Removes a waiting job without starting it, for example because it was cancelled. */
  remove(job: JobRecord): void {
    const { group, priority } = job.spec
    if (group === '') {
      this.ready.delete(priority, job.place)
      this.nameLines?.removeFromLine({ id: job.id, priority, turn: job.place })
      return
    }

    if (!this.held.delete(memberKey(job))) this.withdraw(group, memberKey(job))
    this.count(group, { waiting: -1 })
    this.nameLines?.removeMember(job)
    this.adjust(group)
  }

  /** Tells {@link nameLines} of a waiting job that may have been added before they existed. */
  addToNameLines(job: JobRecord): void {
    const { id, place, spec } = job
    const lines = this.nameLines!
    if (spec.group === '') {
      if (this.ready.get(spec.priority, place) === id) lines.addToLine({ id, priority: spec.priority, turn: place })
      return
    }

    const position = this.offered.get(memberKey(job))
    if (position !== undefined) lines.addToLine(position)
    if (position !== undefined || this.held.has(memberKey(job))) lines.addMember(job)
  }

  /** Whether a job of a group is ready. */
  isOffered(job: JobRecord): boolean {
    return this.offered.has(memberKey(job))
  }

  /** Whether a job of the group may start now, ahead of jobs that no free worker takes. */
  allowsOvertaking(group: string): boolean {
    return !this.limits.isOrdered && !this.isBusy(group) && this.limits.allowedStarts(group) > 0
  }

  /**
   * Swaps the turns of a ready job and of an earlier one of its group, if there is one. Turns decide between groups, but within a
   * group jobs start in order. The two can disagree: `adjust` gives a job a new turn, and a later job may return with an old one.
   * @returns whether it did.
   */
  yieldTurn(job: JobRecord): boolean {
    const { group } = job.spec
    if (group === '') return false

    const key = memberKey(job)
    const own = this.offered.get(key)!
    let searched = 0
    for (const [otherKey, other] of this.offered.entries(memberKey({ ...job, place: 0 }))) {
      searched += 1
      if (otherKey === key || searched > maxSearchedJobs) break
      if (other.priority !== own.priority) continue

      this.swap(key, otherKey)
      return true
    }

    return false
  }

  /** Swaps the turns of two ready jobs that have the same group and priority. */
  swapTurns(job: JobRecord, other: JobRecord): void {
    this.swap(memberKey(job), memberKey(other))
  }

  /** Removes a job, and counts it for the limits of its group. It is ready, unless it overtakes jobs of other names. */
  start(job: JobRecord, time: number, isOverQuota: boolean): void {
    const { group } = job.spec
    if (group === '') return this.remove(job)

    const key = memberKey(job)
    if (this.nameLines === undefined || !this.held.delete(key)) this.withdraw(group, key)
    this.count(group, { active: 1, waiting: -1 })
    this.nameLines?.removeMember(job)
    this.limits.countStart(group, time, isOverQuota)
    if (this.isFair) this.adjust(group)
  }

  /** Changes how many of a group's slots are taken. Only {@link adjust} gives a free one to another job. */
  countActive(group: string, change: number): void {
    if (group !== '' && change !== 0) this.count(group, { active: change })
  }

  /** Whether a group has as many active jobs as it may. */
  isBusy(group: string): boolean {
    return group !== '' && (this.groups.get(group) ?? emptyGroup).active >= this.limits.concurrencyOf(group)
  }

  /**
   * Whether the group has more ready jobs than its limits allow. That happens after a limit was lowered, until it is adjusted.
   */
  isOverLimit(group: string): boolean {
    return group !== '' && this.room(group) < 0
  }

  /**
   * Makes one job of the group ready, or holds one back, if the group has too few or too many ready jobs.
   * @returns whether it did.
   */
  adjust(group: string): boolean {
    if (group === '') return false
    if (this.nameLines !== undefined && this.allowsOvertaking(group)) this.nameLines.reopen(group)

    const room = this.room(group)
    const last = room < 0 ? this.lastOffered(group) : undefined
    if (last !== undefined) this.held.set(last, this.withdraw(group, last))

    const best = room > 0 ? this.held.first(prefixOf(group)) : undefined
    if (best === undefined) return last !== undefined

    const [key, position] = best
    this.held.delete(key)
    // Give the job a new turn. With its old one, a large group's backlog would run before all newer jobs of other groups.
    this.offer(group, key, { ...position, turn: this.nextNumber() })
    return true
  }

  onLimitsChanged(): void {
    this.unsettled = ''
  }

  onGroupChanged(group: string): void {
    this.changed.set(group, true)
  }

  /** Adjusts each group's ready jobs after its limits have changed, or after a bucket of its rate window has expired. */
  settle(time: number, hasTime: HasTime): void {
    while (this.unsettled !== null && hasTime()) {
      const { value: group } = this.groups.keys(this.unsettled).next()
      if (group === undefined) this.unsettled = null
      else this.unsettled = this.adjust(group) ? group : `${group}\0`
    }

    for (let count = 0; this.hasChangedGroups && count < maxAdjustments && hasTime(); count++) {
      const [group] = this.changed.first()!
      if (!this.adjust(group)) this.changed.delete(group)
    }

    // One expired bucket can allow many more jobs, so stay with its group (`refilling`) until `adjust` has nothing to do.
    while ((this.refilling !== null || this.limits.hasObsolete(time)) && hasTime()) {
      const group = this.refilling ?? this.limits.removeObsolete(time)
      this.refilling = this.adjust(group) ? group : null
    }
  }

  /** How many more jobs of the group may be ready. */
  private room(group: string): number {
    const { active, offered } = this.groups.get(group) ?? emptyGroup
    const allowed = Math.min(this.limits.concurrencyOf(group) - active, this.limits.allowedStarts(group))
    return (this.isFair ? Math.min(allowed, 1) : allowed) - offered
  }

  private lastOffered(group: string): string | undefined {
    const prefix = prefixOf(group)
    const key = this.offered.entriesBefore(`${prefix}\x7f`).next().value?.[0]
    return key?.startsWith(prefix) === true ? key : undefined
  }

  private offer(group: string, key: string, position: QueuePosition): void {
    this.setPosition(key, position)
    this.count(group, { offered: 1 })
  }

  private swap(key: string, otherKey: string): void {
    const own = this.offered.get(key)!
    const other = this.offered.get(otherKey)!
    this.setPosition(otherKey, { ...other, turn: own.turn })
    this.setPosition(key, { ...own, turn: other.turn })
  }

  private setPosition(key: string, position: QueuePosition): void {
    const before = this.offered.set(key, position)
    this.ready.set(position.priority, position.id, position.turn)
    this.nameLines?.addToLine(position)
    if (before !== undefined) this.nameLines?.removeFromLine(before)
  }

  private withdraw(group: string, key: string): QueuePosition {
    const position = this.offered.get(key)!
    this.offered.delete(key)
    this.ready.delete(position.priority, position.turn)
    this.nameLines?.removeFromLine(position)
    this.count(group, { offered: -1 })
    return position
  }

  private count(name: string, { active = 0, waiting = 0, offered = 0 }: Partial<Group>): void {
    const before = this.groups.get(name) ?? emptyGroup
    const group = { active: before.active + active, waiting: before.waiting + waiting, offered: before.offered + offered }
    if (group.active + group.waiting === 0) this.groups.delete(name)
    else this.groups.set(name, group)
  }
}

function memberKey(job: JobRecord): string {
  return prefixOf(job.spec.group) + rankInGroup(job)
}
