import type { Context } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'

/** An answer is slow, or late, if it takes more than this fraction of the request timeout. */
const slowPart = 0.1
const latePart = 0.5

/** Initial and minimum size of the window, as fractions of the configured limits. */
const partAtFirst = 1 / 4
const minPart = 1 / 256

/** The step by which the window grows. */
const growth = 1 / 64

/** What a {@link SendWindow} uses of its client's options. */
export interface SendWindowOptions {
  readonly context: Pick<Context, 'monotonic'>
  readonly maxInFlight: number
  readonly maxInFlightBytes: number
  readonly requestTimeout: number
}

/**
 * Limits how much may be in flight: everything that the options allow while answers are fast, and less while they are not.
 *
 * Commands that an overloaded server receives faster than it can apply them would only wait there until their requests time out
 * and all of them are sent again. The window halves and reopens in small steps, as TCP's does (Chiu and Jain 1989), so that
 * clients that do not know each other get equal shares.
 *
 * Slow answers don't prove an overload, because a slow disk or network causes them too, and then a smaller window only loses
 * throughput. So they lead back to the initial size. The window shrinks further only when requests are about to time out.
 */
export class SendWindow {
  private readonly options: SendWindowOptions
  private part = partAtFirst
  /** Whether a frame had to wait because the send window was full. */
  private isFull = false
  private closedAt = -Infinity
  private grownAt = -Infinity
  private count = 0
  private bytes = 0

  constructor(options: SendWindowOptions) {
    this.options = options
  }

  /** Whether `count` more operations of `bytes` bytes fit into the window. A single frame always fits, whatever its size. */
  admits(count: number, bytes: number): boolean {
    if (this.count === 0) return true

    const { maxInFlight, maxInFlightBytes } = this.options
    if (this.count + count <= maxInFlight * this.part && this.bytes + bytes <= maxInFlightBytes * this.part) return true

    this.isFull = true
    return false
  }

  occupy(count: number, bytes: number): void {
    this.count += count
    this.bytes += bytes
  }

  /** Removes operations that are no longer in flight. */
  release(count: number, bytes: number): void {
    this.count -= count
    this.bytes -= bytes
  }

  /** A frame that was sent at `sentAt` (monotonic) was answered. */
  recordAnswer(sentAt: number): void {
    const now = this.options.context.monotonic()
    const target = this.targetFor(now - sentAt)

    if (this.part > target) {
      // Only frames sent after the window last shrank say anything about the current load.
      if (sentAt > this.closedAt) this.halve(target)
      return
    }

    // An answer shows spare capacity only if the window was full.
    if (!this.isFull) return
    // Slow answers allow one step per round trip. Otherwise many clients would overshoot together, and run into timeouts.
    if (target < 1 && sentAt < Math.max(this.grownAt, this.closedAt)) return

    this.part = Math.min(target, this.part + growth)
    this.grownAt = now
    this.isFull = false
  }

  /** Halves the window, because a frame timed out or was refused for overload. */
  close(): void {
    this.halve(minPart)
  }

  /** The size towards which the window moves while answers take this many milliseconds. */
  private targetFor(millis: number): number {
    const { requestTimeout } = this.options
    if (millis <= requestTimeout * slowPart) return 1
    if (millis <= requestTimeout * latePart) return partAtFirst
    return minPart
  }

  private halve(floor: number): void {
    cover('send-window.closes')
    this.closedAt = this.options.context.monotonic()
    this.part = Math.max(floor, this.part / 2)
  }
}
