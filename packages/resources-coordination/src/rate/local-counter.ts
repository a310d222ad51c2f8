import type { RateLimitResult } from './key-tokens.ts'
import { SharedCounters } from './shared-counters.ts'
import { backAtOf, expiryOf, type RateRule, remainingOf, type Slot, slotsInUse, timeOfReturn, withTokens } from './slots.ts'

/** Bounds on the counter's memory. Keys may come from untrusted input, which could send many keys, long keys or busy keys. */
const maxKeys = 100_000
const maxBytes = 100 * maxKeys

/** Estimated bytes of memory for one {@link Slot}. */
const slotBytes = 64

/** Counts the calls of one limit in this instance alone, while the cluster cannot count them. */
export class LocalCounter {
  private readonly rule: RateRule
  /** The tokens in use for each key, least recently allowed key first. */
  private readonly keys = new Map<string, readonly Slot[]>()
  /** The tokens of evicted keys, in one group without a name. */
  private counters = new SharedCounters()
  /** The sum of {@link variableBytes} of all keys. */
  private bytes = 0
  /** Monotonic time at which all tokens of all keys are available again. */
  private expiry = 0

  constructor(rule: RateRule) {
    this.rule = rule
  }

  /** @param now the monotonic time. */
  take(key: string, cost: number, now: number): RateLimitResult {
    const slots = slotsInUse(this.keys.get(key) ?? this.counters.slotsOf('', key, now), now)
    const remaining = remainingOf(slots, this.rule.max)
    if (remaining < cost) {
      const retryAfter = Math.ceil(timeOfReturn(slots, cost - remaining) - now)
      return { allowed: false, remaining, retryAfter, isUnreachable: true }
    }

    const updated = withTokens(slots, backAtOf(now, this.rule), cost)
    this.store(key, updated, now)
    this.expiry = expiryOf(updated)

    return { allowed: true, remaining: remaining - cost, retryAfter: 0, isUnreachable: true }
  }

  reset(key: string, now: number): void {
    // An empty list hides the shared counters.
    if (this.counters.slotsOf('', key, now).length > 0) this.store(key, [], now)
    else this.remove(key)
  }

  /** Frees the memory once all tokens are available again. Until then the counts are kept, because the cluster may fail again. */
  clearIfExpired(now: number): void {
    if (this.keys.size === 0 || now < this.expiry) return

    this.keys.clear()
    this.counters = new SharedCounters()
    this.bytes = 0
  }

  private store(key: string, slots: readonly Slot[], now: number): void {
    this.remove(key)
    this.keys.set(key, slots)
    this.bytes += variableBytes(key, slots)
    if (this.keys.size > maxKeys || this.bytes > maxBytes) this.evictOldest(now)
  }

  private remove(key: string): void {
    const slots = this.keys.get(key)
    if (slots === undefined) return

    this.keys.delete(key)
    this.bytes -= variableBytes(key, slots)
  }

  /** Evicts 1 % of the capacity at a time, because finding the first key of a `Map` is slow after many deletions. */
  private evictOldest(now: number): void {
    const limit = { id: '', duration: this.rule.duration, keys: this.keys.size }
    this.counters.expire('', now, () => true)

    for (const [key, slots] of this.keys) {
      if (this.keys.size <= 0.99 * maxKeys && this.bytes <= 0.99 * maxBytes) return
      this.counters.add('', key, slotsInUse(slots, now), limit)
      this.remove(key)
    }
  }
}

/** The memory that a key takes beyond that of an empty key with one slot. */
function variableBytes(key: string, slots: readonly Slot[]): number {
  return key.length + Math.max(0, slots.length - 1) * slotBytes
}
