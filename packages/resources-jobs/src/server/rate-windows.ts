import { countField, recordField, textField, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { unlimited } from '../formats/fields.ts'
import type { JobRateLimit } from '../job-types.ts'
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

const bucketField = recordField<Bucket>({ name: textField, count: countField })
const windowField = recordField<Window>({ count: countField, expiry: countField, number: countField })

/**
 * Sliding windows that count job starts, one per name (a group, or `''`). A start counts for `duration` after its bucket ends.
 * So no window has more than the limit, and a name takes about 100 buckets at most. A name without buckets is forgotten.
 */
export class RateWindows {
  private readonly windows = versionedMapOf(windowField)
  /** The buckets of all windows, keyed by the logged time at which they expire and a unique sequence number. */
  private readonly buckets = recordMap(bucketField)
  private readonly nextNumber: () => number

  constructor(nextNumber: () => number) {
    this.nextNumber = nextNumber
  }

  get parts(): Snapshottable[] {
    return [this.windows, this.buckets]
  }

  /** Logged time at which the first bucket expires, or `Infinity`. */
  get firstExpiry(): number {
    return this.buckets.firstKey
  }

  /** Logged time at which the last bucket expires, or `Infinity` if there is none. */
  get lastExpiry(): number {
    return this.buckets.lower(Infinity)?.key ?? Infinity
  }

  /** How many more jobs of this name may start now. Negative after the limit was lowered. */
  remaining(name: string, { max }: JobRateLimit): number {
    return max === unlimited ? max : max - (this.windows.get(name)?.count ?? 0)
  }

  /**
   * Counts a start.
   * @param mustNotGrow moves the starts of the window's latest bucket into the new one. They then count for longer than needed.
   */
  add(name: string, limit: JobRateLimit, time: number, mustNotGrow: boolean = false): void {
    if (limit.max === unlimited) return

    const expiry = expiryOf(limit, time)
    const window = this.windows.get(name)
    const isMerged = window !== undefined && (window.expiry === expiry || mustNotGrow)
    const number = isMerged ? window.number : this.nextNumber()
    const earlier = isMerged ? this.buckets.delete(window.expiry, number) : undefined

    this.buckets.set(expiry, { name, count: (earlier?.count ?? 0) + 1 }, number)
    this.windows.set(name, { count: (window?.count ?? 0) + 1, expiry, number })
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
   * Removes a bucket that {@link hasObsolete} has found.
   * @returns the name of its window.
   */
  removeObsolete(time: number): string {
    const { key, subkey, value } = this.firstExpiry <= time ? this.buckets.ceiling()! : this.buckets.lower(Infinity)!
    const { name, count } = value
    const window = this.windows.get(name)!

    this.buckets.delete(key, subkey)
    if (window.count === count) this.windows.delete(name)
    else this.windows.set(name, { ...window, count: window.count - count })
    return name
  }
}

/** The logged time until which a start at `time` counts. */
function expiryOf({ duration }: JobRateLimit, time: number): number {
  // This number decides replicated state.
  const length = Math.ceil(duration / 100)
  return (Math.floor(time / length) + 1) * length + duration
}
