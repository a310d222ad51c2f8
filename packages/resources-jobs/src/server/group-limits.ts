import { numberKey, numberKeyLength, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { definedOptions } from '@copycat/utils'
import { type GroupChange, type GroupSettings, groupSettingsField, noGroupSettings } from '../formats/group-operations.ts'
import { noRateLimit, type Settings } from '../formats/settings.ts'
import { RateWindows } from './rate-windows.ts'

/** The limits of each group: those of the queue, unless the group has its own. */
export class GroupLimits {
  /** Counts the starts under the queue's `groupRateLimit`. */
  readonly sharedWindows: RateWindows
  /** Counts the starts under the groups' own limits, by {@link windowName}. */
  private readonly ownWindows: RateWindows
  private readonly overrides = versionedMapOf(groupSettingsField)
  private readonly settings: () => Settings

  constructor(settings: () => Settings, nextNumber: () => number) {
    this.settings = settings
    this.sharedWindows = new RateWindows(nextNumber)
    this.ownWindows = new RateWindows(nextNumber)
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

  of(group: string): GroupSettings {
    return (this.overrides.size === 0 ? undefined : this.overrides.get(group)) ?? noGroupSettings
  }

  /** The groups that are paused or have limits of their own, from this name on. */
  entries(from: string = ''): Generator<[group: string, settings: GroupSettings], void, undefined> {
    return this.overrides.entries(from)
  }

  change({ group, ...change }: GroupChange): void {
    const settings = { ...this.of(group), ...(definedOptions(change) as Partial<GroupSettings>) }
    if (settings.isPaused || settings.concurrency !== 0 || settings.rateLimit.max !== 0) this.overrides.set(group, settings)
    else this.overrides.delete(group)
  }

  concurrencyOf(group: string): number {
    const { orderedGroups, groupConcurrency } = this.settings()
    const own = this.of(group).concurrency
    if (orderedGroups) return 1
    return own === 0 ? groupConcurrency : own
  }

  /** How many more jobs of the group its pause and its rate limit allow now. */
  allowedStarts(group: string): number {
    const { isPaused, rateLimit } = this.of(group)
    if (isPaused) return 0
    if (rateLimit.max === 0) return this.sharedWindows.remaining(group, this.settings().groupRateLimit)
    return this.ownWindows.remaining(windowName(group, rateLimit), rateLimit)
  }

  countStart(group: string, time: number, isOverQuota: boolean): void {
    const { rateLimit } = this.of(group)
    if (rateLimit.max === 0) this.sharedWindows.add(group, this.settings().groupRateLimit, time, isOverQuota)
    else this.ownWindows.add(windowName(group, rateLimit), rateLimit, time, isOverQuota)
  }

  hasObsolete(time: number): boolean {
    return this.sharedWindows.hasObsolete(this.settings().groupRateLimit, time) || this.ownWindows.hasObsolete(noRateLimit, time)
  }

  /**
   * Removes a bucket that {@link hasObsolete} has found.
   * @returns its group.
   */
  removeObsolete(time: number): string {
    if (this.ownWindows.hasObsolete(noRateLimit, time)) return this.ownWindows.removeObsolete(time).slice(numberKeyLength)
    return this.sharedWindows.removeObsolete(time)
  }
}

/** Each duration has its own window, so that starts under a longer one don't hold jobs back once it is shortened. */
function windowName(group: string, { duration }: GroupSettings['rateLimit']): string {
  return numberKey(duration) + group
}
