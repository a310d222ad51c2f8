import type { ServerStatus } from '@copycat/raft'

/** Quiet periods are skipped only if more than this many milliseconds remain to pass. Simulating an hour takes some seconds. */
export const minSkippedSpan = 3_600_000

/**
 * A skip ends this many milliseconds before the next due date. The leader needs up to two seconds to log a change of the clocks.
 */
export const skipMargin = 5_000

/** What {@link QuietPeriods} needs to know of its cluster. */
export interface QuietCluster {
  /** The status of the leader that a majority knows. */
  readonly leaderStatus: () => ServerStatus | undefined
  /** Milliseconds that the log must be quiet before a skip, so that periodic checks, such as session expiry, have all run. */
  readonly settlingTime: () => number
}

/**
 * Decides how much of a quiet period virtual time can skip. A day has a million heartbeats, which take minutes to simulate.
 *
 * A skip moves only the time of day. That is safe when the log has been quiet: while anything waits for logged time, the leader
 * ticks every minute or sooner (design/state-machines.md). So all resource timers wait for dates, and the skip ends before the
 * first one.
 */
export class QuietPeriods {
  private readonly cluster: QuietCluster
  private lastIndex: number | undefined
  /** Monotonic time since which the leader's log has ended at `lastIndex`. */
  private quietSince = 0

  constructor(cluster: QuietCluster) {
    this.cluster = cluster
  }

  /**
   * @param now the monotonic time.
   * @param wall the time of day.
   * @param timers when the timers of all processes were set and are due, by monotonic time.
   * @returns the milliseconds until anything but heartbeats and regular checks will happen; 0 if that is not known yet.
   */
  lengthAt(now: number, wall: number, timers: readonly { readonly setAt: number; readonly at: number }[]): number {
    const status = this.cluster.leaderStatus()
    if (status === undefined || status.lastIndex !== this.lastIndex) {
      this.lastIndex = status?.lastIndex
      this.quietSince = now
      return 0
    }

    const settlingTime = this.cluster.settlingTime()
    if (now - this.quietSince < settlingTime) return 0

    const length = (status.nextTimerAt ?? Infinity) - wall
    // Allow only one long timer: the leader's, for `nextTimerAt`. Any other, such as a call's timeout, would be late after a
    // skip.
    const long = timers.filter(({ setAt, at }) => at - setAt > settlingTime)
    const isOnlyDate = long.every(({ at }, place) => place === 0 && Math.abs(at - now - length) < skipMargin)
    return isOnlyDate ? length : 0
  }
}
