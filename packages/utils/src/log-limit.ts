import { TokenBucket } from './token-bucket.ts'

/**
 * Limits the rate of one source of log lines, so that it cannot fill the disk: a burst, and then one line per interval. It counts
 * the lines that it leaves out. It reads no clock: callers pass monotonic milliseconds.
 * @experimental
 */
export class LogLimit {
  private readonly bucket: TokenBucket
  private readonly interval: number
  private omitted = 0

  /** @param rate `interval` is in milliseconds. */
  constructor(rate: { readonly burst: number; readonly interval: number }) {
    // Count in milliseconds instead of lines, so that no rounding error delays a line that is due.
    this.bucket = new TokenBucket({ capacity: rate.burst * rate.interval, perSecond: 1_000 }, 0)
    this.interval = rate.interval
  }

  /**
   * Counts a line.
   * @returns how many lines were left out just before it, or undefined if it must be left out too.
   */
  admit(now: number): number | undefined {
    const { bucket, omitted } = this
    bucket.refill(now)
    const isAdmitted = bucket.tryTake(this.interval)
    this.omitted = isAdmitted ? 0 : omitted + 1
    return isAdmitted ? omitted : undefined
  }

  /**
   * Counts a warning.
   * @returns the line to write, which mentions the warnings that were left out, or undefined.
   */
  line(message: string, now: number): string | undefined {
    const omitted = this.admit(now)
    if (omitted === undefined) return undefined
    return omitted === 0 ? message : `${message} (${omitted} earlier warnings were omitted)`
  }
}
