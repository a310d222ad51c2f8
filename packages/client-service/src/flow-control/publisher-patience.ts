import { maxStep } from './listener-lag.ts'

/** The milliseconds in all for which a publisher waits for late listeners. */
const patience = 250

/** A publisher's patience comes back this much more slowly than it goes. */
const recovery = 4

/** What a publisher's message waits for. */
export type Wait = 'late listener' | 'other' | 'nothing'

/** Adds up how long one session waits for late listeners, or several slow ones would hold it up one after another. */
export class PublisherPatience {
  private used = 0
  private wait: Wait = 'nothing'
  private checkedAt = 0

  get isWhole(): boolean {
    return this.used === 0 && this.wait !== 'late listener'
  }

  /** Accounts for the time since the last call. */
  isSpentAt(now: number): boolean {
    const elapsed = now - this.checkedAt
    this.checkedAt = now
    if (this.wait === 'late listener') this.used += Math.min(elapsed, maxStep)

    // A longer pause means that the message has gone on.
    const idle = this.wait === 'nothing' ? elapsed : Math.max(0, elapsed - maxStep)
    this.used = Math.max(0, this.used - idle / recovery)
    return this.used >= patience
  }

  waitsFor(wait: Wait, now: number): void {
    this.wait = wait
    this.checkedAt = now
  }
}
