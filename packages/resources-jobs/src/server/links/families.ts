import { countField, flagField, hashRecord, numberKey, NumberMap, recordField, versionedMapOf } from '@copycat/kit'
import { hashNumber, hashText, mixHash, type SnapshotInstallation, type Snapshottable } from '@copycat/state-machine'
import {
  type Horizon,
  horizonField,
  horizonOf,
  isWithin,
  type LastWait,
  smallResultBytes,
  type StoredChild,
  storedChildField,
  type StoredFamily,
  storedFamilyField,
  type StoredParentage,
  storedParentageField,
} from '../../formats/family-records.ts'
import { unlimited } from '../../formats/fields.ts'
import type { JobRecord } from '../../formats/job-records.ts'
import { openEntry, type Optional } from '../../formats/open-records.ts'
import type { Child, ChildEnd, Family, Parentage } from '../../formats/workflow-records.ts'
import type { QueueRule } from '../../revisions.ts'
import { type HasTime, idMap, prefixOf } from '../tables.ts'
import { ChildIndex } from './child-index.ts'

/** Work on all children of one parent, which is done in slices. No job starts while there is any. */
interface FirstSweep {
  /** Whether it cancels the descendants. */
  readonly cancels: boolean
  /** Whether it forgets the children, because the parent will never read them. */
  readonly forgets: boolean
  /** The index of the next child. */
  readonly next: number
}

interface SweepAdditions {
  /** It looks for failed children that were retried. */
  readonly mends: boolean
  /** The children that it marks as written off, if they have failed. */
  readonly writesOff: Horizon
}

type Sweep = FirstSweep & Optional<SweepAdditions>

/** What sweeps do to jobs. */
export interface SweepActions {
  cancel(child: number): void
  /** Updates the copy of a failed child, if that was retried. */
  catchUp(child: number): void
  onMended(parent: number): void
}

/** A child, and where its parent has it. */
export interface ChildLink extends Parentage {
  readonly child: StoredChild
}

const sweepField = openEntry<FirstSweep, SweepAdditions>(
  { cancels: flagField, forgets: flagField, next: countField },
  { mends: flagField, writesOff: horizonField },
)
const membershipField = recordField<{ parent: number; count: number }>({ parent: countField, count: countField })

// Decides replicated state.
const noFamily: Family = { total: 0, completed: 0, failed: 0, cancelled: 0, duplicate: 0, sealed: 0, isReleased: false }

// Decides replicated state.
export const allChildren: Horizon = { sealed: unlimited, timeout: 0 }

/** Estimated bytes of memory for a record, not counting its strings. */
const recordBytes = 80

/** Whether a cancellation must visit a child. A failed one may have been retried, and its own children keep running. */
export function mayGoOn({ state }: Child): boolean {
  return state === 'unfinished' || state === 'failed'
}

/** Which jobs are children of which, and how they have ended. */
export class Families {
  /** By the id of the parent. */
  private readonly families = new NumberMap(storedFamilyField, { hash: hashFamily, bytes: bytesOfFamily })
  /** Keyed by the id of the parent and the child's index. */
  private readonly children = new NumberMap(storedChildField, { hash: hashChild, bytes: bytesOfChild })
  /** By the id of the child. */
  private readonly parentages = new NumberMap(storedParentageField, { hash: hashParentage, bytes: () => recordBytes })
  /** How many unfinished children a parent has in a group, keyed by the group and the parent. */
  private readonly memberships = versionedMapOf(membershipField)
  /** By the id of the parent. */
  private readonly sweeps: NumberMap<Sweep> = new NumberMap(sweepField, { hash: hashRecord, bytes: () => 3 * recordBytes })
  /** The cancelled children whose jobs the queue still has, keyed by the ids of the parent and the child. */
  private readonly cancelled = idMap()
  readonly childIndex: ChildIndex = new ChildIndex()
  private readonly hasRule: (rule: QueueRule) => boolean

  constructor(hasRule: (rule: QueueRule) => boolean) {
    this.hasRule = hasRule
  }

  get parts(): Snapshottable[] {
    return [this.families, this.children, this.parentages, this.memberships, this.sweeps]
  }

  get cancelledParts(): Snapshottable[] {
    return [this.cancelled]
  }

  /** Derives what snapshots don't have. */
  rebuild(): SnapshotInstallation {
    return this.childIndex.rebuild(this.parentages)
  }

  get isSweeping(): boolean {
    return this.sweeps.size > 0
  }

  /** Whether any job is a child. */
  get hasChildren(): boolean {
    return this.parentages.size > 0
  }

  has(parent: number): boolean {
    return this.families.get(parent) !== undefined
  }

  of(parent: number): StoredFamily {
    return this.families.get(parent) ?? noFamily
  }

  parentageOf(id: number): StoredParentage | undefined {
    return this.parentages.get(id)
  }

  /** Undefined if the job is no child, or its parent has forgotten it. */
  linkOf(id: number): ChildLink | undefined {
    const parentage = this.parentages.get(id)
    const child = parentage && this.childAt(parentage, id)
    return child && { parent: parentage.parent, index: parentage.index, child }
  }

  /** Whether a parent that has completed, was cancelled or was removed has gone on without this job, if that has failed. */
  isWrittenOff(id: number): boolean {
    const parentage = this.parentages.get(id)
    if (parentage === undefined) return false
    if (parentage.isWrittenOff === true) return true

    // The mark is missing if the sweep has yet to get there, or was made before revision 4.
    const { parent, index } = parentage
    const family = this.of(parent)
    const child = this.childAt(parentage, id)
    const horizon = this.sweeps.get(parent)?.writesOff
    if (horizon !== undefined && child !== undefined) return isWithin(horizon, index, child)

    // A wait from revision 4 on may belong to a later run of the parent, and has left its marks.
    return family.isReleased && family.lastWait === undefined && index < family.sealed
  }

  /** Whether a wait for children has a timeout, or has had one that its parent may still replay. Looks at every parent. */
  hasTimeouts(): boolean {
    return this.families
      .entries()
      .some(({ value: { isReleased, timeouts = 0, lastWait } }) => !isReleased && (timeouts > 0 || (lastWait?.deadline ?? 0) > 0))
  }

  isMending(parent: number): boolean {
    return this.sweeps.get(parent)?.mends === true
  }

  /** Whether a job has an unfinished child in a group. */
  hasChildIn(group: string, parent: number): boolean {
    return this.memberships.get(prefixOf(group) + numberKey(parent)) !== undefined
  }

  /** The parent that has yet to learn how this job ends, or 0. */
  expectantParentOf(id: number): number {
    const parentage = this.parentages.get(id)
    return parentage !== undefined && this.childAt(parentage, id)?.state === 'unfinished' ? parentage.parent : 0
  }

  *childrenOf(parent: number, from: number = 0): Generator<{ index: number; child: StoredChild }, void, undefined> {
    for (const { key, subkey, value } of this.children.entries(parent, from)) {
      if (key !== parent) return
      yield { index: subkey, child: value }
    }
  }

  firstCancelledChildOf(parent: number): number | undefined {
    const entry = this.cancelled.ceiling(parent)
    return entry?.key === parent ? entry.value : undefined
  }

  /** The jobs that have an unfinished child in a group. */
  *parentsIn(group: string): Generator<number, void, undefined> {
    const prefix = prefixOf(group)
    for (const [key, { parent }] of this.memberships.entries(prefix)) {
      if (!key.startsWith(prefix)) return
      yield parent
    }
  }

  /** The jobs whose descendants are being cancelled. */
  *cancelling(): Generator<number, void, undefined> {
    for (const { key, value } of this.sweeps.entries()) if (value.cancels) yield key
  }

  add(parent: number, child: Child, inheritsGroup: boolean): void {
    const family = this.of(parent)
    const index = family.total
    this.families.set(parent, { ...family, total: index + 1 })

    this.change({ parent, index }, child)
    if (child.state === 'unfinished')
      this.setParentage(child.id, inheritsGroup ? { parent, index, inheritsGroup } : { parent, index })
  }

  /** @returns the parent that has thereby learnt how the job has ended, or 0. */
  onEnded(id: number, state: ChildEnd, error: string, output: string): number {
    const parent = this.expectantParentOf(id)
    if (parent === 0) return 0

    const parentage = this.parentages.get(id)!
    const child = this.childAt(parentage, id)!
    this.change(parentage, { ...child, group: '', state, error, output: state === 'completed' ? output : '' })
    return parent
  }

  /** Called for each job that is cancelled, also if its parent has forgotten it. */
  onCancelled(id: number): void {
    const parentage = this.parentages.get(id)
    if (parentage !== undefined && this.hasRule('parentsGoLast')) this.cancelled.set(parentage.parent, id, id)
  }

  /** Makes a failed child unfinished again, unless its parent knows of the failure. */
  reopen({ id, spec: { group } }: JobRecord): void {
    const link = this.linkOf(id)
    if (link?.child.state !== 'failed' || isWithin(horizonOf(this.of(link.parent)), link.index, link.child)) return

    this.change(link, { ...link.child, group, state: 'unfinished', error: '' })
  }

  /** Does nothing if the job has no children. */
  update(parent: number, change: Partial<StoredFamily>): void {
    const family = this.families.get(parent)
    if (family !== undefined) this.families.set(parent, { ...family, ...change })
  }

  /** Looks for retried children from this index on, and then tells the parent. */
  startMending(parent: number, from: number): void {
    const running = this.sweeps.get(parent)
    if (running?.cancels === true) return

    this.sweeps.set(parent, { cancels: false, forgets: false, next: Math.min(from, running?.next ?? from), mends: true })
  }

  /** Called when a job has completed or was cancelled, and so will never read its children. */
  release(parent: number, cancels: boolean): void {
    const family = this.families.get(parent)
    if (family === undefined) return

    this.families.set(parent, { ...family, isReleased: true })
    const writesOff = cancels ? allChildren : horizonOf(family)
    this.startSweep(parent, { cancels, forgets: true }, this.hasRule('mendedChildren') ? writesOff : undefined)
  }

  /** Called when a job starts afresh. No job starts during the sweep, so its new children can't meet the old ones. */
  disown(parent: number): void {
    this.release(parent, false)
    this.families.delete(parent)
  }

  /** Called when a job is removed. */
  remove(id: number, writesOff?: Horizon): void {
    const parentage = this.parentages.delete(id)
    if (parentage !== undefined) this.cancelled.delete(parentage.parent, id)
    this.childIndex.onChange(id, parentage, undefined)
    if (this.families.delete(id)?.isReleased === false) this.startSweep(id, { cancels: false, forgets: true }, writesOff)
  }

  /** Continues the sweeps, while the command's work budget lasts. */
  sweep(actions: SweepActions, hasTime: HasTime): void {
    while (this.isSweeping && hasTime()) {
      const { key: parent, value: sweep } = this.sweeps.ceiling()!
      const first = this.children.ceiling(parent, sweep.next)
      if (first?.key !== parent) {
        this.sweeps.delete(parent)
        if (sweep.mends === true) actions.onMended(parent)
        continue
      }

      const { subkey: index, value: child } = first
      const hasFailed = child.state === 'failed'
      this.sweeps.set(parent, { ...sweep, next: index + 1 })
      if (hasFailed && sweep.mends === true) actions.catchUp(child.id)
      if (hasFailed && sweep.writesOff !== undefined && isWithin(sweep.writesOff, index, child))
        this.updateParentage(child.id, { isWrittenOff: true })

      if (sweep.forgets) this.store({ parent, index }, undefined)
      if (!sweep.cancels || !mayGoOn(child)) continue

      actions.cancel(child.id)
      if (hasFailed && this.has(child.id)) this.startSweep(child.id, { cancels: true, forgets: false })
    }
  }

  restoreFamily(parent: number, family: Family): void {
    this.families.set(parent, family)
  }

  restoreParentage(id: number, parentage: Parentage): void {
    this.setParentage(id, parentage)
  }

  /** Does nothing if the job is no child. */
  updateParentage(id: number, change: Partial<StoredParentage>): void {
    const parentage = this.parentages.get(id)
    if (parentage !== undefined) this.parentages.set(id, { ...parentage, ...change })
  }

  /** Changes a child, but not its state. Does nothing if there is none. */
  updateChild(at: Parentage, change: Partial<Omit<StoredChild, 'state'>>): void {
    const child = this.children.get(at.parent, at.index)
    if (child !== undefined) this.store(at, { ...child, ...change })
  }

  /** Sets or deletes a child, without changing its parent's counts. @returns what it was before. */
  store({ parent, index }: Parentage, child: StoredChild | undefined): StoredChild | undefined {
    const before = child === undefined ? this.children.delete(parent, index) : this.children.set(parent, child, index)
    this.countMember(parent, before?.group, -1)
    this.countMember(parent, child?.group, 1)
    return before
  }

  private setParentage(id: number, parentage: StoredParentage): void {
    this.childIndex.onChange(id, this.parentages.set(id, parentage), parentage)
  }

  private childAt({ parent, index }: Parentage, id: number): StoredChild | undefined {
    const child = this.children.get(parent, index)
    return child?.id === id ? child : undefined
  }

  private change(parentage: Parentage, child: Child): void {
    const family = this.families.get(parentage.parent)
    const timeouts = family?.timeouts
    const before = this.store(parentage, timeouts === undefined ? child : { ...child, timeouts })
    if (family === undefined || family.isReleased) return

    const hadEnded = before !== undefined && before.state !== 'unfinished'
    if (!hadEnded && child.state === 'unfinished') return

    const counts = { ...family }
    if (hadEnded) counts[before.state] = Math.max(0, counts[before.state] - 1)
    if (child.state !== 'unfinished') counts[child.state] += 1
    this.families.set(parentage.parent, counts)
  }

  private countMember(parent: number, group: string | undefined, change: number): void {
    if (group === undefined || group === '') return

    const key = prefixOf(group) + numberKey(parent)
    const count = (this.memberships.get(key)?.count ?? 0) + change
    if (count === 0) this.memberships.delete(key)
    else this.memberships.set(key, { parent, count })
  }

  private startSweep(parent: number, { cancels, forgets }: Omit<FirstSweep, 'next'>, horizon?: Horizon): void {
    const running = this.sweeps.get(parent)
    const writesOff = horizon ?? running?.writesOff
    this.sweeps.set(parent, {
      cancels: cancels || running?.cancels === true,
      forgets: forgets || running?.forgets === true,
      next: 0,
      ...(writesOff !== undefined && { writesOff }),
    })
  }
}

// These records change with every child, for which the generic hash and size would be too slow.

function hashFamily(family: StoredFamily): number {
  const { total, completed, failed, cancelled, duplicate, sealed, isReleased, timeouts = 0, toldTimeout = 0, lastWait } = family
  const ends = mixHash(mixHash(completed, failed), mixHash(cancelled, duplicate))
  const hash = mixHash(ends, mixHash(total, 2 * sealed + Number(isReleased)))
  return lastWait === undefined ? hash : mixHash(mixHash(hash, hashWait(lastWait)), mixHash(timeouts, toldTimeout))
}

function hashWait({ position, before, deadline, token, isClosed, isParentRetried, isStale }: LastWait): number {
  const flags = 8 * position + 4 * Number(isClosed) + 2 * Number(isParentRetried) + Number(isStale)
  return mixHash(mixHash(flags, mixHash(before.sealed, before.timeout)), mixHash(hashNumber(deadline), hashNumber(token)))
}

function hashParentage({ parent, index, inheritsGroup = false, isWrittenOff = false }: StoredParentage): number {
  const hash = mixHash(hashNumber(parent), index)
  return inheritsGroup || isWrittenOff ? mixHash(hash, 2 * Number(inheritsGroup) + Number(isWrittenOff)) : hash
}

function hashChild({ id, state, error, output, timeouts }: StoredChild): number {
  const hash = mixHash(mixHash(hashNumber(id), hashText(state, 4)), mixHash(error.length, hashText(output, 4)))
  return timeouts === undefined ? hash : mixHash(hash, timeouts)
}

function bytesOfFamily({ lastWait }: StoredFamily): number {
  return lastWait === undefined ? recordBytes : 3 * recordBytes + 2 * lastWait.step.length
}

/** No quota can refuse a small result, so an unfinished child is charged for one already. */
function bytesOfChild({ key, group, state, error, output }: Child): number {
  const resultBytes = state === 'unfinished' ? smallResultBytes : output.length
  return recordBytes + resultBytes + 2 * (key.length + group.length + error.length)
}
