import { countField, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { unlimited } from '../formats/fields.ts'
import type { JobRateLimit } from '../job-types.ts'
import type { QueueRule } from '../revisions.ts'
import { recordMap } from './tables.ts'

/** The number of jobs started under one name (a group, or `''` for the queue) in one hundredth of the rate limit's window. */
interface Bucket {
  readonly name: string
  readonly count: number
}

interface Window {
  /** Jobs started in the window: the sum of the counts of its buckets. */
  readonly count: number
  /** `expiry` and `number` together are the key of the window's latest bucket in `buckets`. */
  readonly expiry: number
  readonly number: number
}

/** What windows need of their queue. */
export interface WindowOwner {
  nextNumber(): number
  has(rule: QueueRule): boolean
}

/** The starts in a window, and a logged time that none of them is after. */
export interface Starts {
  readonly count: number
  readonly latest: number
}

const bucketField = recordField<Bucket>({ name: textField, count: countField })
const windowField = recordField<Window>({ count: countField, expiry: countField, number: countField })

/**
 * Sliding windows that count job starts, one per name (a group, or `''`). A start counts for `duration` after its bucket ends.
 * So no window has more than the limit, and a name takes about 100 buckets at most. A name without buckets is forgotten.
 */
export class RateWindows {
  /** Milliseconds by which each bucket expires later than its key says. This moves all of them at once. */
  shift = 0
  /** The duration of the last limit, also after it was removed. 0 if that is not known. */
  duration = 0
  private readonly windows = versionedMapOf(windowField)
  /** The buckets of all windows, keyed by the logged time at which they expire, less {@link shift}, and a sequence number. */
  private readonly buckets = recordMap(bucketField)
  private readonly owner: WindowOwner

  constructor(owner: WindowOwner) {
    this.owner = owner
  }

  get parts(): Snapshottable[] {
    return [this.windows, this.buckets]
  }

  /** Logged time at which the first bucket expires, or `Infinity`. */
  get firstExpiry(): number {
    return this.buckets.firstKey + this.shift
  }

  /** Logged time at which the last bucket expires, or `Infinity` if there is none. */
  get lastExpiry(): number {
    return (this.buckets.lower(Infinity)?.key ?? Infinity) + this.shift
  }

  /** How many more jobs of this name may start now. Negative after the limit was lowered. */
  remaining(name: string, { max }: JobRateLimit): number {
    return max === unlimited ? max : max - (this.windows.get(name)?.count ?? 0)
  }

  /** Moves the ends of all windows, as after downtime. */
  shiftBy(millis: number): void {
    this.shift = this.buckets.size === 0 ? 0 : this.shift + millis
  }

  /** Lets the starts so far count for the duration of a new limit. */
  changeLimit(before: JobRateLimit, after: JobRateLimit): void {
    const from = before.max === unlimited ? this.duration : before.duration
    this.duration = after.max === unlimited ? from : after.duration
    if (from !== 0) this.shiftBy(this.duration - from)
  }

  startsOf(name: string, { duration }: JobRateLimit, time: number): Starts {
    const { count = 0, expiry = 0 } = this.windows.get(name) ?? {}
    return { count, latest: Math.min(time, expiry + this.shift - duration) }
  }

  /**
   * Counts a start.
   * @param mustNotGrow moves the starts of the window's latest bucket into the new one. They then count for longer than needed.
   */
  add(name: string, limit: JobRateLimit, time: number, mustNotGrow: boolean = false): void {
    if (limit.max !== unlimited) this.addToBucket(name, 1, expiryOf(limit, time), mustNotGrow)
  }

  /** Makes a window count the starts that were made under another limit, as if they had all come with the latest. */
  carryOver(name: string, limit: JobRateLimit, { count, latest }: Starts, time: number): void {
    // After an earlier change, the window may still have some of them.
    const missing = count - this.startsOf(name, limit, time).count
    const expiry = expiryOf(limit, latest)
    if (limit.max !== unlimited && missing > 0 && expiry > time) this.addToBucket(name, missing, expiry, true)
  }

  /**
   * Whether a bucket has expired, or would outlast a start at `time`. That one is left from a longer `duration`, and must not
   * hold jobs back under the new limit.
   */
  hasObsolete(limit: JobRateLimit, time: number): boolean {
    if (this.buckets.size === 0) return false
    return this.firstExpiry <= time || (limit.max !== unlimited && this.lastExpiry > expiryOf(limit, time))
  }

  /**
   * Removes a bucket that {@link hasObsolete} has found. If it has not expired, its starts count as if they came now.
   * @returns the name of its window.
   */
  removeObsolete(limit: JobRateLimit, time: number): string {
    const hasExpired = this.firstExpiry <= time
    const { key, subkey, value } = hasExpired ? this.buckets.ceiling()! : this.buckets.lower(Infinity)!
    const { name, count } = value
    const window = this.windows.get(name)!
    this.buckets.delete(key, subkey)

    if (!hasExpired && this.owner.has('startsCarryOver')) {
      const expiry = this.keyOf(expiryOf(limit, time))
      this.buckets.set(expiry, value, subkey)
      if (window.number === subkey) this.windows.set(name, { ...window, expiry })
    } else if (window.count === count) this.windows.delete(name)
    else this.windows.set(name, { ...window, count: window.count - count })

    return name
  }

  private addToBucket(name: string, count: number, loggedExpiry: number, mustNotGrow: boolean): void {
    const window = this.windows.get(name)
    if (this.buckets.size === 0) this.shift = 0

    const expiry = this.keyOf(loggedExpiry)
    const isMerged = window !== undefined && (window.expiry === expiry || mustNotGrow)
    const number = isMerged ? window.number : this.owner.nextNumber()
    const earlier = isMerged ? this.buckets.delete(window.expiry, number) : undefined

    this.buckets.set(expiry, { name, count: (earlier?.count ?? 0) + count }, number)
    this.windows.set(name, { count: (window?.count ?? 0) + count, expiry, number })
  }

  private keyOf(loggedExpiry: number): number {
    return Math.max(0, loggedExpiry - this.shift)
  }
}

/** The logged time until which a start at `time` counts. */
function expiryOf({ duration }: JobRateLimit, time: number): number {
  // This number decides replicated state.
  const length = Math.ceil(duration / 100)
  return (Math.floor(time / length) + 1) * length + duration
}
