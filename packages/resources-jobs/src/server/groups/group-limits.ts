import { numberKey, numberKeyLength, versionedMapOf } from '@copycat/kit'
import type { SnapshotInstallation, Snapshottable } from '@copycat/state-machine'
import { definedOptions } from '@copycat/utils'
import { unlimited } from '../../formats/fields.ts'
import { type GroupChange, type GroupSettings, groupSettingsField, noGroupSettings } from '../../formats/group-operations.ts'
import { noRateLimit, type Settings } from '../../formats/settings.ts'
import type { JobRateLimit } from '../../job-types.ts'
import { BucketIndex } from './bucket-index.ts'
import { RateWindows, type WindowOwner } from './rate-windows.ts'
import { sortedNames } from '../tables.ts'

const groupsPerSlice = 1_000

/** The limits of each group: those of the queue, unless the group has its own. */
export class GroupLimits {
  /** Counts the starts under the queue's `groupRateLimit`. */
  readonly sharedWindows: RateWindows
  /** Counts the starts under the groups' own limits, by {@link windowName}. */
  readonly ownWindows: RateWindows
  /** Only the own windows have one, because a group can change their duration again and again. */
  readonly ownIndex: BucketIndex = new BucketIndex()
  private readonly overrides = versionedMapOf(groupSettingsField)
  /** Follows from `overrides`, most of which may be limits. */
  private readonly paused = sortedNames()
  private readonly settings: () => Settings
  private readonly owner: WindowOwner

  constructor(settings: () => Settings, owner: WindowOwner) {
    this.settings = settings
    this.owner = owner
    this.sharedWindows = new RateWindows(owner)
    this.ownWindows = new RateWindows(owner, this.ownIndex)
  }

  get ownLimitParts(): Snapshottable[] {
    return [this.overrides, ...this.ownWindows.parts]
  }

  /** Logged time at which the first bucket of any window expires, or `Infinity`. */
  get firstExpiry(): number {
    return Math.min(this.sharedWindows.firstExpiry, this.ownWindows.firstExpiry)
  }

  /** Logged time at which the shared or the own windows are all empty, or `Infinity` if both are. */
  get lastExpiry(): number {
    return Math.min(this.sharedWindows.lastExpiry, this.ownWindows.lastExpiry)
  }

  get isOrdered(): boolean {
    return this.settings().orderedGroups
  }

  of(group: string): GroupSettings {
    return (this.overrides.size === 0 ? undefined : this.overrides.get(group)) ?? noGroupSettings
  }

  /** The groups that are paused or have limits of their own, from this name on. */
  entries(from: string = ''): Generator<[group: string, settings: GroupSettings], void, undefined> {
    return this.overrides.entries(from)
  }

  /** The paused groups whose names sort after this one. */
  *pausedAfter(after: string): Generator<string, void, undefined> {
    yield* this.paused.keys(`${after}\0`)
  }

  /** Derives what snapshots don't have from the installed settings. */
  *rebuild(): SnapshotInstallation {
    this.paused.clear()

    let count = 0
    for (const [group, { isPaused }] of this.overrides.entries()) {
      if (isPaused) this.paused.set(group, true)
      if (++count % groupsPerSlice === 0) yield
    }
  }

  change({ group, ...change }: GroupChange, time: number): void {
    const before = this.windowOf(group)
    const settings = { ...this.of(group), ...(definedOptions(change) as Partial<GroupSettings>) }
    if (settings.isPaused || settings.concurrency !== 0 || settings.rateLimit.max !== 0) this.overrides.set(group, settings)
    else this.overrides.delete(group)

    if (settings.isPaused) this.paused.set(group, true)
    else this.paused.delete(group)

    const { windows, name, limit } = this.windowOf(group)
    if (!this.owner.has('startsCarryOver') || limit.max === unlimited || (windows === before.windows && name === before.name))
      return

    windows.carryOver(name, limit, before.windows.startsOf(before.name, before.limit, time), time - before.limit.duration, time)
    // What a shorter window doesn't take stays, in case the longer one comes back.
    if (windows === before.windows) windows.forget(before.name, before.limit, time - limit.duration)
  }

  shiftBy(millis: number): void {
    this.sharedWindows.shiftBy(millis)
    this.ownWindows.shiftBy(millis)
  }

  concurrencyOf(group: string): number {
    const { orderedGroups, groupConcurrency } = this.settings()
    const own = this.of(group).concurrency
    if (orderedGroups) return 1
    return own === 0 ? groupConcurrency : own
  }

  /** How many more jobs of the group its pause and its rate limit allow now. */
  allowedStarts(group: string): number {
    if (this.of(group).isPaused) return 0

    const { windows, name, limit } = this.windowOf(group)
    return windows.remaining(name, limit)
  }

  countStart(group: string, time: number, isOverQuota: boolean): void {
    const { windows, name, limit } = this.windowOf(group)
    windows.add(name, limit, time, isOverQuota)
  }

  hasObsolete(time: number): boolean {
    return this.sharedWindows.hasObsolete(this.settings().groupRateLimit, time) || this.ownWindows.hasObsolete(noRateLimit, time)
  }

  /**
   * Removes a bucket that {@link hasObsolete} has found.
   * @returns its group.
   */
  removeObsolete(time: number): string {
    if (!this.ownWindows.hasObsolete(noRateLimit, time))
      return this.sharedWindows.removeObsolete(this.settings().groupRateLimit, time)
    return this.ownWindows.removeObsolete(noRateLimit, time).slice(numberKeyLength)
  }

  /** The rate limit that applies to a group, and where its starts are counted. */
  private windowOf(group: string): { windows: RateWindows; name: string; limit: JobRateLimit } {
    const { rateLimit } = this.of(group)
    if (rateLimit.max === 0) return { windows: this.sharedWindows, name: group, limit: this.settings().groupRateLimit }
    return { windows: this.ownWindows, name: windowName(group, rateLimit), limit: rateLimit }
  }
}

/** Each duration has its own window, so that starts under a longer one don't hold jobs back once it is shortened. */
function windowName(group: string, { duration }: GroupSettings['rateLimit']): string {
  return numberKey(duration) + group
}
