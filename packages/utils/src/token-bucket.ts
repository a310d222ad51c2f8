/**
 * A token bucket: it allows a burst of `capacity`, and `perSecond` in the long run. It begins full. It reads no clock: the caller
 * passes monotonic milliseconds to {@link refill} before it asks for tokens.
 * @experimental
 */
export class TokenBucket {
  /** The bucket refills up to this many tokens. Changing it changes the current tokens by the same amount. */
  capacity: number
  perSecond: number
  /** Capacity minus current tokens. Negative if the caller has added more than the capacity. */
  private missing = 0
  private refilledAt: number

  constructor({ capacity, perSecond }: { readonly capacity: number; readonly perSecond: number }, now: number) {
    this.capacity = capacity
    this.perSecond = perSecond
    this.refilledAt = now
  }

  /** The current tokens. Negative after an overdraft. */
  get tokens(): number {
    return this.capacity - this.missing
  }

  /** Sets the current tokens. Values above the capacity and negative values are allowed. */
  set tokens(tokens: number) {
    this.missing = this.capacity - tokens
  }

  /** Adds the tokens for the time since the last call. */
  refill(now: number): void {
    if (this.missing > 0) this.missing = Math.max(0, this.missing - (this.perSecond * (now - this.refilledAt)) / 1_000)
    this.refilledAt = now
  }

  /** Takes `count` tokens if that many are available, and otherwise none. */
  tryTake(count: number): boolean {
    if (this.tokens < count) return false

    this.missing += count
    return true
  }
}
