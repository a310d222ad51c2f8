import { buggify } from '@copycat/utils/instruments'
/** How often the wait after a vote doubles. So no wait is longer than nine election timeouts. */
const maxDoublings = 3

/**
 * Decides when a server campaigns. Each wait has a random length, so that servers rarely split the vote (§3.4).
 *
 * On slow disks an election takes longer than an election timeout, because the candidate and then the voters store their votes.
 * So the timer backs off during elections. That only delays campaigns: leases and promises never depend on it
 * (design/consensus.md).
 */
export class ElectionTimer {
  readonly #electionTimeout: number
  readonly #random: () => number
  #wait = 0
  #deadline = Infinity
  #notBefore = -Infinity
  /** Whether this wait was extended after a stall. Only one extension is allowed, or repeated stalls could prevent elections. */
  #hadGrace = false
  /** The elections in which this server has voted since it last knew a leader, up to {@link maxDoublings}. */
  #fruitless = 0

  constructor(electionTimeout: number, random: () => number) {
    this.#electionTimeout = electionTimeout
    this.#random = random
  }

  get due(): number {
    return Math.max(this.#deadline, this.#notBefore)
  }

  get isRunning(): boolean {
    return this.#deadline < Infinity
  }

  /** Draws a wait from [electionTimeout, 2 × electionTimeout) and starts it. */
  start(now: number): void {
    this.#wait = this.#electionTimeout * this.#drawFactor()
    this.restart(now)
  }

  /** Draws the length of the next wait, in election timeouts. */
  #drawFactor(): number {
    if (buggify('election-timer.hasty')) return 0.1
    if (buggify('election-timer.shortest')) return 1
    return 1 + this.#random()
  }

  /** Starts the wait for the outcome of an election. It is longer after each one that produced no leader. */
  startAfterVote(now: number): void {
    this.start(now)
    this.#deadline += this.#electionTimeout * (2 ** this.#fruitless - 1)
    this.#fruitless = Math.min(this.#fruitless + 1, maxDoublings)
  }

  /**
   * Storing a term or a vote has taken `millis`. Extends the wait by that time, and by two more such writes, which a voter with
   * the same kind of disk needs for its term and its vote.
   */
  extendForWrite(now: number, millis: number): void {
    if (!this.isRunning) return

    const latest = now + this.#electionTimeout * (2 ** maxDoublings + 1)
    this.#deadline = Math.min(this.#deadline + 3 * millis, latest)
  }

  resetBackoff(): void {
    this.#fruitless = 0
  }

  /** Starts the wait again with the same length. Called whenever the leader is heard. */
  restart(now: number): void {
    this.#deadline = now + this.#wait
    this.#hadGrace = false
  }

  /** Makes the election timer due at the monotonic `time`, unless it is due earlier already. */
  hasten(time: number): void {
    this.#deadline = Math.min(this.#deadline, time)
  }

  /** Keeps the timer from being due before `time`, even after {@link hasten} or {@link restart}. */
  forbidBefore(time: number): void {
    this.#notBefore = Math.max(this.#notBefore, time)
  }

  /**
   * Extends the wait to `until` after a stall, so that waiting heartbeats are read first.
   * @returns false if this wait was extended before; nothing changes then.
   */
  grantGrace(until: number): boolean {
    if (this.#hadGrace) return false

    this.#hadGrace = true
    this.#deadline = until
    return true
  }

  stop(): void {
    this.#deadline = Infinity
  }
}
