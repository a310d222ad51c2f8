import type { ServerStatus } from '@copycat/raft'

/** Quiet periods are skipped only in a span of at least this many milliseconds. Simulating an hour takes some seconds. */
export const minSkippedSpan = 3_600_000

/** Milliseconds without a log entry after which a healthy cluster has finished what it was doing. Ticks are further apart. */
export const briefPause = 300

/** What {@link QuietPeriods} needs to know of its cluster. */
export interface QuietCluster {
  /** The status of the leader that a majority knows. */
  readonly leaderStatus: () => ServerStatus | undefined
  /** Milliseconds in which all periodic checks, such as session expiry, have run. */
  readonly settlingTime: () => number
  /** Whether a process is paused or cut off. */
  readonly isImpaired: () => boolean
}

/** A timer of a process, by monotonic time. */
export interface ProcessTimer {
  readonly setAt: number
  readonly at: number
}

/** What the clock knows when it asks. */
export interface ClockState {
  readonly now: number
  readonly wall: number
  /** The timers that a skip would make late. */
  readonly timers: readonly ProcessTimer[]
  /** Whether the application waits for one of them, such as the timeout of a call. */
  readonly isAwaited: boolean
}

/**
 * Decides how much of a quiet period virtual time can skip. A day has a million heartbeats, which take minutes to simulate.
 *
 * A skip moves the time of day and logged time, and ends before the next timer of any resource. The monotonic clocks stand still,
 * so the timers of processes are late. That is harmless for heartbeats and periodic checks, and no other timer may be pending.
 */
export class QuietPeriods {
  private readonly cluster: QuietCluster
  private lastIndex: number | undefined
  /** Monotonic time since which the leader's log has ended at `lastIndex`. */
  private quietSince = 0
  private disturbedAt = 0

  constructor(cluster: QuietCluster) {
    this.cluster = cluster
  }

  /** Notes that the test has had control, or caused a fault. It may have started anything, so all timers must run for a while. */
  disturb(now: number): void {
    this.disturbedAt = now
  }

  /** @returns the milliseconds until anything but heartbeats and regular checks will happen; 0 if that is not known yet. */
  lengthAt({ now, wall, timers, isAwaited }: ClockState): number {
    const status = this.cluster.leaderStatus()
    if (status === undefined) this.disturb(now)
    if (status === undefined || status.lastIndex !== this.lastIndex) {
      this.lastIndex = status?.lastIndex
      this.quietSince = now
      return 0
    }

    const settlingTime = this.cluster.settlingTime()
    if (now - this.disturbedAt < settlingTime) return 0

    const isBusy = isAwaited || this.cluster.isImpaired()
    // After that long, the short timers that are still there must be periodic.
    if (now - this.quietSince < (isBusy ? settlingTime : briefPause)) return 0
    if (timers.some(({ setAt, at }) => at - setAt > settlingTime)) return 0

    return (status.nextTimerAt ?? Infinity) - wall
  }
}
