import type { Timer } from '../context.ts'

/** A timer of a {@link VirtualClock}. Times are in milliseconds on that clock. */
export interface VirtualTimer {
  readonly setAt: number
  readonly at: number
  readonly callback: () => void
}

/** A clock that stands still, with its timers. A subclass decides when time passes, and how the timers that are due run. */
export abstract class VirtualClock {
  protected now = 0
  /** Sorted by time. Timers of the same time are in the order in which they were set. */
  protected readonly timers: VirtualTimer[] = []

  /** The virtual time in milliseconds. */
  monotonic(): number {
    return this.now
  }

  /** Calls `callback` when the virtual time reaches `at`. Timers for the same time run in the order in which they were set. */
  timer(at: number, callback: () => void): Timer {
    const timer = { setAt: this.now, at, callback }
    this.timers.splice(this.countDueBy(at), 0, timer)

    return {
      cancel: () => {
        const place = this.timers.indexOf(timer)
        if (place !== -1) this.timers.splice(place, 1)
      },
    }
  }

  /**
   * Jumps to the next timer that is due by `end`, and removes it.
   * @returns undefined if there is none, and jumps to `end`.
   */
  protected takeNext(end: number): VirtualTimer | undefined {
    const next = this.timers.length > 0 && this.timers[0]!.at <= end ? this.timers.shift() : undefined
    this.now = Math.max(this.now, next?.at ?? end)
    return next
  }

  protected countDueBy(time: number): number {
    let low = 0
    let high = this.timers.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.timers[middle]!.at <= time) low = middle + 1
      else high = middle
    }
    return low
  }
}
