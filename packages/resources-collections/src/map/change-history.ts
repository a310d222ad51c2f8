import { defineScheduledCommand, noField, type ScheduledCommandType, type StoredChange } from '@copycat/kit'
import { type Executor, hashNumber, mixHash, SnapshotList, type Snapshottable } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'
import { hasCollectionRule } from '../revisions.ts'

/** Maximum changes that are kept. */
// Decides replicated state.
const maxChanges = 1024

/** Maximum bytes of keys and values that are kept. They fit into one chunk of a snapshot, and into one answer. */
// Decides replicated state.
const maxBytes = 256 * 1024

/** Milliseconds for which a change is kept, so that a deleted value doesn't stay in snapshots and backups. */
// Decides replicated state.
const maxAge = 10 * 60_000

/** Milliseconds by which the removal of old changes waits, so that a busy map needs only one timer in this time. */
// Decides replicated state.
const sweepDelay = 60_000

/** Removes the changes that are older than {@link maxAge}. */
export const ExpireChanges: ScheduledCommandType = defineScheduledCommand('expireChanges', noField, {
  allowedOverQuota: true,
  since: 2,
})

/** A change with its time of day. Revision 1 records none. */
type DatedChange = StoredChange & { readonly at?: number }

/**
 * The latest changes of a map, for watches that have missed some. The history starts with the first listener. It is small,
 * because it is part of the state of every replica. Its timer waits for a date, because a delay makes an idle cluster log ticks.
 */
export class ChangeHistory implements Snapshottable {
  private changes: DatedChange[] = []
  private bytes = 0
  /** The history has every change after this index. Infinity: there was no listener yet. */
  private since: LogIndex = Infinity
  /** How many changes the entry at {@link since} has made, if they were removed for their age. Otherwise 0. */
  private expiredCount = 0
  private executor: Executor | undefined
  private readonly list = new SnapshotList<number | DatedChange>(
    () => (this.expiredCount === 0 ? [this.since, ...this.changes] : [this.since, this.expiredCount, ...this.changes]),
    ([since, ...rest]) => {
      this.since = since as LogIndex
      this.expiredCount = typeof rest[0] === 'number' ? (rest.shift() as number) : 0
      this.changes = rest as DatedChange[]
      this.bytes = this.changes.reduce((sum, change) => sum + bytesOf(change), 0)
    },
    // The map's values are hashed separately, so hashing only the start and the size of the history is enough.
    (items) => mixHash(hashNumber(this.since), mixHash(items.length, this.bytes)),
  )

  get isKept(): boolean {
    return this.since !== Infinity
  }

  configure(executor: Executor): void {
    this.executor = executor
    executor.register(ExpireChanges, () => this.expire())
  }

  /** Starts the time of the changes that have none, or whose date lies in the future because the clocks were set back. */
  resetDates(): void {
    const now = this.executor!.context.timeOfDay()
    this.changes = this.changes.map((change) => ({ ...change, at: Math.min(change.at ?? now, now) }))
    this.resume()
  }

  /** Sets the timer for the oldest change. Call it after `executor.cancelAll()`. */
  resume(): void {
    const executor = this.executor!
    for (const timer of executor.scheduled()) if (timer.operation instanceof ExpireChanges) timer.cancel()

    const oldest = this.changes[0]?.at
    if (oldest !== undefined) executor.scheduleAt(oldest + maxAge + sweepDelay, new ExpireChanges())
  }

  /** Keeps changes from the entry with this index on. Does nothing if the history has already started. */
  start(index: LogIndex): void {
    if (!this.isKept) this.since = index - 1
  }

  /**
   * Drops the history, because the changes of the entry at `index` are not recorded and earlier ones are useless without them.
   */
  skip(index: LogIndex): void {
    this.since = index
    this.expiredCount = 0
    this.changes = []
    this.bytes = 0
  }

  add(change: StoredChange): void {
    const { revision, context } = this.executor!
    const isDated = hasCollectionRule(revision, 'datedChanges')
    this.changes.push(isDated ? { ...change, at: context.timeOfDay() } : change)
    if (isDated && this.changes.length === 1) this.resume()

    this.bytes += bytesOf(change)
    if (this.changes.length > 2 * maxChanges || this.bytes > 2 * maxBytes) this.trim()
  }

  /**
   * Returns the changes from index `from` on, without the `expiredCount` changes of that entry if they were removed for their
   * age. A watch that has seen those has missed nothing, however long the map has been quiet.
   * @returns undefined if other changes are missing.
   */
  from(from: LogIndex): { readonly changes: StoredChange[]; readonly expiredCount: number } | undefined {
    const expiredCount = from === this.since ? this.expiredCount : 0
    if (from <= this.since && expiredCount === 0) return undefined

    let first = this.changes.length
    while (first > 0 && this.changes[first - 1]!.version >= from) first -= 1

    return { changes: this.changes.slice(first), expiredCount }
  }

  snapshot(): Iterable<Uint8Array> {
    return this.list.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.list.install(chunks)
  }

  private trim(): void {
    this.dropWhile((dropped) => this.changes.length - dropped > maxChanges || this.bytes > maxBytes)
    this.expiredCount = 0
  }

  private expire(): void {
    const limit = this.executor!.context.timeOfDay() - maxAge
    const count = this.dropWhile((dropped) => this.changes[dropped]!.at! <= limit)
    if (count > 0) this.expiredCount = count
    this.resume()
  }

  /**
   * Removes the oldest changes while the test passes. The changes of one log entry are removed together.
   * @returns how many changes the last of these entries has made.
   */
  private dropWhile(test: (dropped: number) => boolean): number {
    let dropped = 0
    let lastCount = 0
    while (dropped < this.changes.length && test(dropped)) {
      this.since = this.changes[dropped]!.version
      for (lastCount = 0; this.changes[dropped]?.version === this.since; lastCount++) {
        this.bytes -= bytesOf(this.changes[dropped]!)
        dropped += 1
      }
    }

    this.changes = this.changes.slice(dropped)
    return lastCount
  }
}

/** Bytes of the key and the values of a change. */
function bytesOf({ key, value, previous }: StoredChange): number {
  return key.length + (value?.length ?? 0) + (previous?.length ?? 0)
}
