import { assert } from '@copycat/utils'
import type { LogIndex } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { takeFirst } from '@copycat/utils/internal'
import type { Epoch, PersistId } from '../effects.ts'

interface PendingPersist {
  readonly id: PersistId
  /** The index up to which the log is durable when this persist completes. */
  through: LogIndex
}

/**
 * Tracks the writes that the disk has not confirmed yet. They become durable in order, so a completion covers all earlier ones.
 *
 * A new leader may replace entries while they are still being written. If the old write then counted, this server would take
 * the new entries at the same indexes for durable, acknowledge them, and could lose them in a crash. So each truncation starts
 * a new epoch, and completions from older epochs are ignored.
 */
export class UnstableTail {
  /** Sorted by id. The driver bounds its length by limiting what may wait for the disk. */
  readonly #pending: PendingPersist[] = []
  #epoch: Epoch = 0
  #durableIndex: LogIndex
  #durableId: PersistId = 0
  #lastId: PersistId = 0

  constructor(durableIndex: LogIndex) {
    this.#durableIndex = durableIndex
  }

  get epoch(): Epoch {
    return this.#epoch
  }

  get durableIndex(): LogIndex {
    return this.#durableIndex
  }

  /** Records a persist after which the log is durable up to `through`, and returns its id. */
  start(through: LogIndex): PersistId {
    this.#lastId++
    this.#pending.push({ id: this.#lastId, through })
    return this.#lastId
  }

  /** Called when the entries from `index` on are removed. Neither finished nor pending writes cover those indexes any more. */
  truncateFrom(index: LogIndex): void {
    this.#epoch++
    this.#durableIndex = Math.min(this.#durableIndex, index - 1)

    if (this.#pending.length > 0) cover('unstable-tail.truncated-while-writing')
    for (const pending of this.#pending) pending.through = Math.min(pending.through, index - 1)
  }

  /** Called when a snapshot replaces the whole log. Nothing counts as durable until the new start of the log is on disk. */
  reset(): void {
    this.truncateFrom(1)
  }

  /**
   * Records the completion of a persist.
   * @returns false if it is outdated and was ignored.
   */
  complete(id: PersistId, epoch: Epoch): boolean {
    assert(id <= this.#lastId, 'a completion names a persist that was asked for')
    if (epoch !== this.#epoch) {
      cover('unstable-tail.completion-of-old-epoch')
      return false
    }
    if (id <= this.#durableId) return false

    let done = 0
    while (done < this.#pending.length && this.#pending[done]!.id <= id) {
      this.#durableIndex = Math.max(this.#durableIndex, this.#pending[done]!.through)
      done++
    }

    if (done === 1) takeFirst(this.#pending)
    else this.#pending.splice(0, done)
    this.#durableId = id
    return true
  }

  isDurable(id: PersistId): boolean {
    return id <= this.#durableId
  }

  /** The first pending persist effect that makes the log durable up to `index`. Undefined if it is durable already. */
  persistOf(index: LogIndex): PersistId | undefined {
    if (index <= this.#durableIndex) return undefined

    for (const pending of this.#pending) {
      if (pending.through >= index) return pending.id
    }
    assert(false, 'every entry of the log is durable or handed to the disk')
  }
}
