import type { LogIndex } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { SentSnapshot } from '../inputs.ts'

/** Milliseconds until an unanswered chunk is sent again. The wait doubles each time, from the minimum to the maximum. */
const minResendTimeout = 2_000
const maxResendTimeout = 30_000

/**
 * How much of a snapshot a follower has. One chunk is in flight at a time, and the follower's answer says where to go on. So it
 * does not matter what was lost, what came twice, or whether the follower has restarted meanwhile.
 */
export class SnapshotProgress {
  /** The last entry that the snapshot covers. It is 0 until the driver reports which snapshot it is sending. */
  lastIndex: LogIndex = 0
  /** The offset of the chunk in flight, or else of the next chunk. */
  offset = 0
  #size = 0
  #isChunkOut = false
  #askedAt = -Infinity
  #resendTimeout = minResendTimeout

  /** Whether the chunk at `offset` is being sent, and the follower has not answered it yet. */
  get isChunkOut(): boolean {
    return this.#isChunkOut
  }

  /** Whether the log still has all entries after this snapshot, so that the follower can continue from it. */
  isUseful(logStart: LogIndex): boolean {
    return this.lastIndex === 0 || this.lastIndex >= logStart
  }

  ask(now: number): void {
    this.#isChunkOut = true
    this.#askedAt = now
  }

  /** Restarts the wait for an answer, because the chunk is still on its way. */
  postponeResend(now: number): void {
    this.#askedAt = now
  }

  /** Records that the driver has sent a chunk. If it had to choose another snapshot, it has started at offset 0. */
  handleSent({ index, size }: SentSnapshot): void {
    if (index !== this.lastIndex) this.offset = 0
    this.lastIndex = index
    this.#size = size
  }

  /**
   * Marks the chunk in flight to be sent again, because it or its response may be lost. The response says how much the follower
   * has.
   */
  askAgain(): void {
    this.#isChunkOut = false
  }

  /**
   * Called with each heartbeat, to repeat an unanswered chunk. A large chunk or the installation may simply take long. So it is
   * repeated only if the follower has answered something else much later, and after a longer wait each time. An early answer
   * proves nothing, because its request may have left before the chunk.
   */
  beat(heardAt: number): void {
    if (!this.#isChunkOut || heardAt - this.#askedAt < this.#resendTimeout) return

    cover('snapshot-progress.chunk-unanswered')
    this.#resendTimeout = Math.min(2 * this.#resendTimeout, maxResendTimeout)
    this.askAgain()
  }

  /**
   * Handles the follower's response: it wants the byte at `offset` of the snapshot that ends at `lastIndex`.
   * @returns whether that snapshot is installed.
   */
  handleAnswer(lastIndex: LogIndex, offset: number): boolean {
    if (lastIndex !== this.lastIndex || offset > this.#size) {
      cover('snapshot-progress.answer-of-another-snapshot')
      return false
    }
    if (offset === this.#size) return true

    // The requested chunk is in flight already. So this response is a duplicate, or the follower could not store the chunk.
    if (this.#isChunkOut && offset === this.offset) {
      cover('snapshot-progress.repeated-answer')
      return false
    }

    if (offset < this.offset) cover('snapshot-progress.goes-back')
    this.offset = offset
    this.#resendTimeout = minResendTimeout
    this.#isChunkOut = false
    return false
  }
}
