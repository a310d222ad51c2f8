import type { LogIndex } from '@copycat/utils'

/** A full listener that acknowledges all it has within this many milliseconds keeps up, however long a burst lasts. */
const graceMillis = 100

/** A listener is slow once it has made publishers wait for this many milliseconds in all, beyond its grace periods. */
const maxLag = 250

/** The most milliseconds that one check adds. After a longer pause nobody was waiting, or the leader itself was paused. */
export const maxStep = 100

/** What the leader sees of a listener when a message for it arrives. */
export interface ListenerSample {
  /** The index of its newest event, and the index up to which it has acknowledged events. */
  readonly lastIndex: LogIndex
  readonly acknowledged: LogIndex
  /** Whether it has no room for the message. */
  readonly isFull: boolean
  /** Whether it has acknowledged everything, and is full only until the log has applied more entries. */
  readonly awaitsLog: boolean
}

/**
 * Adds up how long one listener makes publishers wait. A client sends a burst in parts, so a limit on each message's wait would
 * let a listener hold up that client's other calls once for each part.
 */
export class ListenerLag {
  /** Whether publishers have stopped waiting for this listener. That lasts until it has caught up. */
  isSlow = false
  private millis = 0
  /** The events that the listener had when it was found full, and what is left of its time to acknowledge them. */
  private backlog: { readonly lastIndex: LogIndex; graceLeft: number } | undefined
  private isBlocking = false
  private checkedAt = 0

  /** Whether nothing counts against the listener any more. */
  get hasCaughtUp(): boolean {
    return this.backlog === undefined && this.millis === 0
  }

  /** Whether its time to acknowledge is used up. */
  get isLate(): boolean {
    return this.backlog?.graceLeft === 0
  }

  update(now: number, { lastIndex, acknowledged, isFull, awaitsLog }: ListenerSample): void {
    const elapsed = now - this.checkedAt
    const waited = this.isBlocking ? Math.min(elapsed, maxStep) : 0
    this.checkedAt = now
    this.isBlocking = isFull && !awaitsLog

    if (this.backlog !== undefined) {
      const excused = Math.min(waited, this.backlog.graceLeft)
      this.backlog.graceLeft -= excused
      this.millis = Math.min(maxLag, this.millis + waited - excused)
      if (acknowledged >= this.backlog.lastIndex) this.backlog = undefined
    }

    // Only time makes up for lag. A slow listener is also empty for a moment whenever it acknowledges everything at once.
    if (this.backlog === undefined && !isFull) this.millis = Math.max(0, this.millis - (elapsed - waited))
    this.isSlow = this.millis >= maxLag || (this.isSlow && this.millis > 0)

    // A listener that lacks quota may have nothing to acknowledge, which must not earn it one grace period after another.
    if (this.isBlocking) this.backlog ??= { lastIndex: Math.max(lastIndex, acknowledged + 1), graceLeft: graceMillis }
  }
}
