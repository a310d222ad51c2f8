import type { ScheduledCommand } from '@copycat/protocol'
import { countField } from '@copycat/protocol/codecs'
import type { Executor, Scheduled } from '@copycat/state-machine'
import type { DeadlineExecutor } from '@copycat/state-machine/internal'
import { NumberMap } from './number-map.ts'

/** When a value expires. */
export interface Expiry {
  /** A logged time plus the downtime that the index has counted. */
  readonly due: number
  /** Counts the times to live that the resource has set, from 1. Values that are due together expire in this order. */
  readonly sequence: number
}

/**
 * The values that have a time to live, in the order in which they expire. Only the first has a timer, because a timer takes more
 * memory than a typical value. Removing that value sets the timer of the next.
 *
 * Snapshots do not contain the index. Its owner stores each {@link Expiry} with the value, and calls {@link restore}.
 */
export class ExpiryIndex {
  /** The `sequence` of the latest expiry. */
  lastSequence = 0
  /** Milliseconds for which the cluster was off while the index had values. Times to live pass then too. */
  downtime = 0
  /** Values that are due by this time expired while the cluster was off. They may be so many that removing them takes a while. */
  expiredThrough = 0
  /** The timer of the first value. */
  timer: Scheduled | undefined
  /** Holds ordinals instead of keys, because each command that renews a value brings another copy of its key. */
  private readonly ordinals = new NumberMap(countField, { hash: () => 0, bytes: () => 0 })
  private readonly createOperation: (ordinal: number) => ScheduledCommand<unknown>
  private executor: DeadlineExecutor | undefined

  /** @param createOperation makes the command that expires a value. Its handler must call {@link remove}. */
  constructor(createOperation: (ordinal: number) => ScheduledCommand<unknown>) {
    this.createOperation = createOperation
  }

  get size(): number {
    return this.ordinals.size
  }

  /** Whether values that expired while the cluster was off are still in the index. */
  get hasExpired(): boolean {
    return this.expiredThrough > 0 && this.size > 0 && this.ordinals.firstKey <= this.expiredThrough
  }

  configure(executor: Executor): void {
    this.executor = executor as DeadlineExecutor
    executor.onDowntime((millis, { time }) => {
      if (this.size === 0) return

      this.downtime += millis
      this.expiredThrough = time + this.downtime
      this.setTimer()
    })
  }

  /**
   * A new expiry in `ttl` milliseconds, for {@link add}.
   * @throws {TypeError} when `ttl` is not finite.
   */
  createExpiry(ttl: number): Expiry {
    const due = this.executor!.addDeadline(ttl) + this.downtime
    this.lastSequence += 1
    return { due, sequence: this.lastSequence }
  }

  /** @param ordinal identifies a value that is not in the index. */
  add(ordinal: number, expiry: Expiry): void {
    this.restore(ordinal, expiry)
    if (this.ordinals.firstValue === ordinal) this.setTimer()
  }

  remove({ due, sequence }: Expiry): void {
    const first = this.ordinals.firstValue
    const removed = this.ordinals.delete(due, sequence)
    if (removed === first) this.setTimer()
  }

  /** Adds a value from a snapshot. It sets no timer, because the executor restores that. */
  restore(ordinal: number, { due, sequence }: Expiry): void {
    this.ordinals.set(due, ordinal, sequence)
  }

  /** Forgets all values. The caller must have cancelled the timer. */
  clear(): void {
    this.ordinals.clear()
    this.timer = undefined
  }

  private setTimer(): void {
    const { firstKey, firstValue } = this.ordinals
    this.timer?.cancel()
    this.timer = undefined
    if (firstValue === undefined) return

    const loggedDue = Math.max(firstKey, this.expiredThrough) - this.downtime
    this.timer = this.executor!.scheduleDeadline(loggedDue, this.createOperation(firstValue))
  }
}
