import type { Parts } from '@copycat/transport'
import { freeBytes, isDisposable } from '@copycat/utils'

/** The parts of queued messages that their senders have given up. Each is freed once the stream is done with it. */
export class DisposableParts {
  readonly #waiting: { readonly part: Uint8Array; end: number }[] = []

  /** @param end how many bytes the connection has queued in all, including these parts. */
  add(parts: Parts, end: number): void {
    for (const part of parts) if (isDisposable(part)) this.#waiting.push({ part, end })
  }

  /** A frame was inserted ahead of some parts, so only the queue's new end is certainly behind them all. */
  postpone(end: number): void {
    for (const waiting of this.#waiting) waiting.end = end
  }

  /** @param sentBytes how many of the connection's bytes the stream no longer holds. */
  freeThrough(sentBytes: number): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.end <= sentBytes) freeBytes(this.#waiting.shift()!.part)
  }

  /** Leaves the parts to the garbage collector, because a stream that has failed may still refer to them. */
  clear(): void {
    this.#waiting.length = 0
  }
}
