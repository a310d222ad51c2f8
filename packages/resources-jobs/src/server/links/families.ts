import { countField, flagField, numberKey, NumberMap, recordField, versionedMapOf } from '@copycat/kit'
import { hashNumber, hashText, mixHash, type Snapshottable } from '@copycat/state-machine'
import type { JobRecord } from '../../formats/job-records.ts'
import {
  type Child,
  type ChildEnd,
  childField,
  type Family,
  familyField,
  type Parentage,
  parentageField,
} from '../../formats/workflow-records.ts'
import { type HasTime, prefixOf, recordMap } from '../tables.ts'

/** Work on all children of one parent, which is done in slices. */
interface Sweep {
  /** Whether it cancels the unfinished descendants. */
  readonly cancels: boolean
  /** Whether it forgets the children, because the parent will never read them. */
  readonly forgets: boolean
  /** The index of the next child. */
  readonly next: number
}

const sweepField = recordField<Sweep>({ cancels: flagField, forgets: flagField, next: countField })
const membershipField = recordField<{ parent: number; count: number }>({ parent: countField, count: countField })

// Decides replicated state.
const noFamily: Family = { total: 0, completed: 0, failed: 0, cancelled: 0, duplicate: 0, sealed: 0, isReleased: false }

/** Estimated bytes of memory for a record, not counting its strings. */
const recordBytes = 80

/** Whether a cancellation must visit a child. A failed one may have been retried, and its own children keep running. */
export function mayGoOn({ state }: Child): boolean {
  return state === 'unfinished' || state === 'failed'
}

/** Which jobs are children of which, and how they have ended. */
export class Families {
  /** By the id of the parent. */
  private readonly families = new NumberMap(familyField, { hash: hashFamily, bytes: () => recordBytes })
  /** Keyed by the id of the parent and the child's index. */
  private readonly children = new NumberMap(childField, { hash: hashChild, bytes: bytesOfChild })
  /** By the id of the child. */
  private readonly parentages = new NumberMap(parentageField, {
    hash: ({ parent, index }) => mixHash(hashNumber(parent), index),
    bytes: () => recordBytes,
  })
  /** How many unfinished children a parent has in a group, keyed by the group and the parent. */
  private readonly memberships = versionedMapOf(membershipField)
  /** By the id of the parent. */
  private readonly sweeps: NumberMap<Sweep> = recordMap(sweepField)

  get parts(): Snapshottable[] {
    return [this.families, this.children, this.parentages, this.memberships, this.sweeps]
  }

  get isSweeping(): boolean {
    return this.sweeps.size > 0
  }

  has(parent: number): boolean {
    return this.families.get(parent) !== undefined
  }

  of(parent: number): Family {
    return this.families.get(parent) ?? noFamily
  }

  parentageOf(id: number): Parentage | undefined {
    return this.parentages.get(id)
  }

  /** The parent that has yet to learn how this job ends, or 0. */
  expectantParentOf(id: number): number {
    const parentage = this.parentages.get(id)
    return parentage !== undefined && this.childAt(parentage, id)?.state === 'unfinished' ? parentage.parent : 0
  }

  *childrenOf(parent: number, from: number = 0): Generator<{ index: number; child: Child }, void, undefined> {
    for (const { key, subkey, value } of this.children.entries(parent, from)) {
      if (key !== parent) return
      yield { index: subkey, child: value }
    }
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

  add(parent: number, child: Child): void {
    const family = this.of(parent)
    const index = family.total
    this.families.set(parent, { ...family, total: index + 1 })

    this.change({ parent, index }, child)
    if (child.state === 'unfinished') this.parentages.set(child.id, { parent, index })
  }

  /** @returns the parent that has thereby learnt how the job has ended, or 0. */
  onEnded(id: number, state: ChildEnd, error: string, output: string): number {
    const parent = this.expectantParentOf(id)
    if (parent === 0) return 0

    const parentage = this.parentages.get(id)!
    const outcome = { group: '', state, error, output: state === 'completed' ? output : '' }
    this.change(parentage, { ...this.childAt(parentage, id)!, ...outcome })
    return parent
  }

  /** Makes a failed child unfinished again, unless its parent knows of the failure. */
  reopen({ id, spec: { group } }: JobRecord): void {
    const parentage = this.parentages.get(id)
    const child = parentage && this.childAt(parentage, id)
    if (parentage === undefined || child?.state !== 'failed' || parentage.index < this.of(parentage.parent).sealed) return

    this.change(parentage, { ...child, group, state: 'unfinished', error: '' })
  }

  seal(parent: number): void {
    const family = this.families.get(parent)
    if (family !== undefined) this.families.set(parent, { ...family, sealed: family.total })
  }

  /** Called when a job has completed or was cancelled, and so will never read its children. */
  release(parent: number, cancels: boolean): void {
    const family = this.families.get(parent)
    if (family === undefined) return

    this.families.set(parent, { ...family, isReleased: true })
    this.startSweep(parent, { cancels, forgets: true })
  }

  /** Called when a job is removed. */
  remove(id: number): void {
    this.parentages.delete(id)
    if (this.families.delete(id)?.isReleased === false) this.startSweep(id, { cancels: false, forgets: true })
  }

  /**
   * Continues to cancel and forget children, while the command's work budget lasts.
   * @param cancel cancels a job, if it is unfinished.
   */
  sweep(cancel: (id: number) => void, hasTime: HasTime): void {
    while (this.isSweeping && hasTime()) {
      const { key: parent, value: sweep } = this.sweeps.ceiling()!
      const [first] = this.childrenOf(parent, sweep.next)
      if (first === undefined) {
        this.sweeps.delete(parent)
        continue
      }

      const { index, child } = first
      this.sweeps.set(parent, { ...sweep, next: index + 1 })
      if (sweep.forgets) this.store({ parent, index }, undefined)
      if (!sweep.cancels || !mayGoOn(child)) continue

      cancel(child.id)
      if (child.state === 'failed' && this.has(child.id)) this.startSweep(child.id, { cancels: true, forgets: false })
    }
  }

  restoreFamily(parent: number, family: Family): void {
    this.families.set(parent, family)
  }

  restoreParentage(id: number, parentage: Parentage): void {
    this.parentages.set(id, parentage)
  }

  /** Sets or deletes a child, without changing its parent's counts. @returns what it was before. */
  store({ parent, index }: Parentage, child: Child | undefined): Child | undefined {
    const before = child === undefined ? this.children.delete(parent, index) : this.children.set(parent, child, index)
    this.countMember(parent, before?.group, -1)
    this.countMember(parent, child?.group, 1)
    return before
  }

  private childAt({ parent, index }: Parentage, id: number): Child | undefined {
    const child = this.children.get(parent, index)
    return child?.id === id ? child : undefined
  }

  private change(parentage: Parentage, child: Child): void {
    const before = this.store(parentage, child)
    const family = this.families.get(parentage.parent)
    if (family === undefined || family.isReleased) return

    const counts = { ...family }
    if (before !== undefined && before.state !== 'unfinished') counts[before.state] = Math.max(0, counts[before.state] - 1)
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

  private startSweep(parent: number, { cancels, forgets }: Omit<Sweep, 'next'>): void {
    const running = this.sweeps.get(parent)
    this.sweeps.set(parent, {
      cancels: cancels || running?.cancels === true,
      forgets: forgets || running?.forgets === true,
      next: 0,
    })
  }
}

// These records change with every child, for which the generic hash and size would be too slow.

function hashFamily({ total, completed, failed, cancelled, duplicate, sealed, isReleased }: Family): number {
  const ends = mixHash(mixHash(completed, failed), mixHash(cancelled, duplicate))
  return mixHash(ends, mixHash(total, 2 * sealed + Number(isReleased)))
}

function hashChild({ id, state, error, output }: Child): number {
  return mixHash(mixHash(hashNumber(id), hashText(state, 4)), mixHash(error.length, hashText(output, 4)))
}

function bytesOfChild({ key, group, error, output }: Child): number {
  return recordBytes + output.length + 2 * (key.length + group.length + error.length)
}
