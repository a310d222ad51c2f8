import type { LogIndex } from '@copycat/utils'

/**
 * Tracks how stale a follower's state may be. Each message of the leader carries a commit index. When that index is applied,
 * the state is as fresh as the arrival of the message. While applying lags behind, only two messages are remembered: the one
 * that is being waited for, and the newest. Skipping those in between can only make the state seem older than it is.
 */
export class Freshness {
  /** The monotonic time at which the applied state was last known to be current, or -Infinity. */
  time: number = -Infinity
  #waitsFor: LogIndex = 0
  #waitsSince: number = -Infinity
  #isWaiting = false
  #newestCommit: LogIndex = 0
  #newestAt: number = -Infinity

  /** Records that a message of the leader with this commit index arrived at `now`. */
  handleLeaderCommit(now: number, commitIndex: LogIndex, lastApplied: LogIndex): void {
    if (commitIndex <= lastApplied) {
      this.time = now
      return
    }

    this.#newestAt = now
    this.#newestCommit = commitIndex
    if (!this.#isWaiting) this.#waitForNewest()
  }

  handleApplied(lastApplied: LogIndex): void {
    while (this.#isWaiting && lastApplied >= this.#waitsFor) {
      this.time = Math.max(this.time, this.#waitsSince)
      this.#isWaiting = false
      if (this.#newestAt > this.#waitsSince) this.#waitForNewest()
    }
  }

  #waitForNewest(): void {
    this.#waitsFor = this.#newestCommit
    this.#waitsSince = this.#newestAt
    this.#isWaiting = true
  }
}
