import type { RateLimitResult } from './key-tokens.ts'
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
  /** The sum of {@link variableBytes} of all keys. */
  private bytes = 0
  /** Monotonic time at which all tokens of all keys are available again. */
  private expiry = 0

  constructor(rule: RateRule) {
    this.rule = rule
  }

  /** @param now the monotonic time. */
  take(key: string, cost: number, now: number): RateLimitResult {
    const slots = slotsInUse(this.keys.get(key) ?? [], now)
    const remaining = remainingOf(slots, this.rule.max)
    if (remaining < cost) {
      const retryAfter = Math.ceil(timeOfReturn(slots, cost - remaining) - now)
      return { allowed: false, remaining, retryAfter, isUnreachable: true }
    }

    const updated = withTokens(slots, backAtOf(now, this.rule), cost)
    this.reset(key)
    this.keys.set(key, updated)
    this.bytes += variableBytes(key, updated)
    this.expiry = expiryOf(updated)
    if (this.keys.size > maxKeys || this.bytes > maxBytes) this.evictOldest()

    return { allowed: true, remaining: remaining - cost, retryAfter: 0, isUnreachable: true }
  }

  reset(key: string): void {
    const slots = this.keys.get(key)
    if (slots === undefined) return

    this.keys.delete(key)
    this.bytes -= variableBytes(key, slots)
  }

  /** Frees the memory once all tokens are available again. Until then the counts are kept, because the cluster may fail again. */
  clearIfExpired(now: number): void {
    if (this.keys.size === 0 || now < this.expiry) return

    this.keys.clear()
    this.bytes = 0
  }

  /** Evicts 1 % of the capacity at a time, because finding the first key of a `Map` is slow after many deletions. */
  private evictOldest(): void {
    for (const key of this.keys.keys()) {
      if (this.keys.size <= 0.99 * maxKeys && this.bytes <= 0.99 * maxBytes) return
      this.reset(key)
    }
  }
}

/** The memory that a key takes beyond that of an empty key with one slot. */
function variableBytes(key: string, slots: readonly Slot[]): number {
  return key.length + (slots.length - 1) * slotBytes
}
