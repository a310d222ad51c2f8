import { countField, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { unlimited } from '../../formats/fields.ts'
import type { JobRateLimit } from '../../job-types.ts'
import type { QueueRule } from '../../revisions.ts'
import type { BucketIndex } from './bucket-index.ts'
import { recordMap } from '../tables.ts'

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

/** Some starts, and a logged time that none of them is after. */
interface Starts {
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
  private readonly index: BucketIndex | undefined

  /** @param index lets the starts of a window keep their times when they are carried over. */
  constructor(owner: WindowOwner, index?: BucketIndex) {
    this.owner = owner
    this.index = index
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

  /** The starts in a window, oldest first. Those that are not in the index count as if they had come with the latest. */
  startsOf(name: string, { duration }: JobRateLimit, time: number): Starts[] {
    const { count = 0, expiry = 0 } = this.windows.get(name) ?? {}
    const latestOf = (key: number): number => Math.min(time, key + this.shift - duration)

    const indexed = (this.index?.bucketsOf(name) ?? []).map(({ key, number }) => ({
      count: this.buckets.get(key, number)!.count,
      latest: latestOf(key),
    }))
    return [...indexed, { count: count - totalOf(indexed), latest: latestOf(expiry) }]
  }

  /** Forgets the starts of a window that are later than `since`, unless it has some from before the index. */
  forget(name: string, { duration }: JobRateLimit, since: number): void {
    const indexed = this.index?.bucketsOf(name) ?? []
    const count = totalOf(indexed.map(({ key, number }) => this.buckets.get(key, number)!))
    if (count !== this.windows.get(name)?.count) return

    const kept = indexed.findLastIndex(({ key }) => key + this.shift - duration <= since)
    for (const { key, number } of indexed.slice(kept + 1)) this.subtract(this.deleteBucket(key, number))

    const last = indexed[kept]
    if (last !== undefined) this.windows.set(name, { ...this.windows.get(name)!, expiry: last.key, number: last.number })
  }

  /**
   * Counts a start.
   * @param mustNotGrow moves the starts of the window's latest bucket into the new one. They then count for longer than needed.
   */
  add(name: string, limit: JobRateLimit, time: number, mustNotGrow: boolean = false): void {
    if (limit.max !== unlimited) this.addToBucket(name, 1, expiryOf(limit, time), mustNotGrow)
  }

  /**
   * Makes a window count the starts that were made under another limit.
   * @param since where that limit's window begins.
   */
  carryOver(name: string, limit: JobRateLimit, starts: readonly Starts[], since: number, time: number): void {
    // After an earlier change, the window may still have the oldest of them.
    let known = totalOf(this.startsOf(name, limit, time).filter(({ latest }) => latest > since))
    let previous: number | undefined

    for (const { count, latest } of starts) {
      const missing = count - known
      known = Math.max(0, -missing)
      if (missing <= 0 || latest + limit.duration <= time) continue

      // The expiry is not rounded up, or frequent changes would keep a start for ever.
      const last = this.windows.has(name) ? this.windows.get(name)!.expiry + this.shift : 0
      this.addToBucket(name, missing, Math.max(last, latest + limit.duration), expiryOf(limit, latest) === previous)
      previous = expiryOf(limit, latest)
    }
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
    const { name } = this.deleteBucket(key, subkey)

    if (!hasExpired && this.owner.has('startsCarryOver')) {
      const expiry = this.keyOf(expiryOf(limit, time))
      const window = this.windows.get(name)!
      this.setBucket(expiry, subkey, value)
      if (window.number === subkey) this.windows.set(name, { ...window, expiry })
    } else this.subtract(value)

    return name
  }

  private subtract({ name, count }: Bucket): void {
    const window = this.windows.get(name)!
    if (window.count === count) this.windows.delete(name)
    else this.windows.set(name, { ...window, count: window.count - count })
  }

  private setBucket(key: number, number: number, bucket: Bucket): void {
    this.buckets.set(key, bucket, number)
    if (this.owner.has('startsCarryOver')) this.index?.set(bucket.name, { key, number })
  }

  private deleteBucket(key: number, number: number): Bucket {
    const bucket = this.buckets.delete(key, number)!
    this.index?.delete(bucket.name, number)
    return bucket
  }

  private addToBucket(name: string, count: number, loggedExpiry: number, mustNotGrow: boolean): void {
    const window = this.windows.get(name)
    if (this.buckets.size === 0) this.shift = 0

    const expiry = this.keyOf(loggedExpiry)
    const isMerged = window !== undefined && (window.expiry === expiry || mustNotGrow)
    const number = isMerged ? window.number : this.owner.nextNumber()
    const earlier = isMerged ? this.deleteBucket(window.expiry, number) : undefined

    this.setBucket(expiry, number, { name, count: (earlier?.count ?? 0) + count })
    this.windows.set(name, { count: (window?.count ?? 0) + count, expiry, number })
  }

  private keyOf(loggedExpiry: number): number {
    return Math.max(0, loggedExpiry - this.shift)
  }
}

function totalOf(starts: readonly { readonly count: number }[]): number {
  return starts.reduce((total, { count }) => total + count, 0)
}

/** The logged time until which a start at `time` counts. */
function expiryOf({ duration }: JobRateLimit, time: number): number {
  // This number decides replicated state.
  const length = Math.ceil(duration / 100)
  return (Math.floor(time / length) + 1) * length + duration
}
