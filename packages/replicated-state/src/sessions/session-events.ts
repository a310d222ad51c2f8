import type { EventBatch } from '@copycat/protocol/wire'
import type { LogIndex } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import type { Account } from './client-accounts.ts'

/** How many unacknowledged events a session keeps. The limits decide which events are dropped, so all members use the same. */
export interface EventLimits {
  readonly maxEventsPerSession: number
  readonly maxEventBytes: number
  /** A further limit, on the bytes that are not pooled. */
  readonly maxChargedBytes?: number
}

/** An event that is stored and charged once, however many sessions hold it. */
export interface PooledEvent {
  readonly bytes: Uint8Array
  /** How many times open sessions hold it. It counts towards the pool while there are any. */
  holders: number
}

/** The events that one entry published to a session, kept until the client acknowledges them. */
export interface KeptBatch extends EventBatch {
  readonly events: Uint8Array[]
  /** The bytes that these events count towards the limit, including their overhead in memory. */
  bytes: number
  /** Those of the events that are pooled, in their order. */
  pooled: PooledEvent[] | undefined
}

/** An upper bound for the memory overhead of a stored event, in bytes. */
// Decides replicated state.
export const eventOverhead = 200

/** Removed batches leave empty slots at the front of the list. The list is compacted when there are this many. */
const maxGone = 1_024

/**
 * The events of one session that its client has not acknowledged, in batches, one for each log index. Replicated state: it
 * changes only when entries are applied, and alike on all servers.
 */
export class SessionEvents {
  /** The log index of the session's latest batch of events, even if it was dropped since. 0 if there was none. */
  lastIndex: LogIndex = 0
  /** The client has acknowledged all events up to this log index. It is at most `lastIndex`. */
  acknowledged: LogIndex = 0
  /** The batches up to this log index were dropped, because the session exceeded its event limits. 0 if none were. */
  lostThrough: LogIndex = 0
  count = 0
  bytes = 0
  /** The part of `bytes` that is in pooled events. */
  private pooledBytes = 0
  /** The account that pooled events are charged to. Undefined for a copy, and while the session is not open. */
  private pool: Account | undefined
  private batches: (KeptBatch | undefined)[] = []
  /** The position of the oldest kept batch. The slots before it are undefined. */
  private first = 0

  /** The bytes that count towards the quota of the session's client. */
  get chargedBytes(): number {
    return this.bytes - this.pooledBytes
  }

  /** Charges the pooled events to this account from now on. */
  usePool(pool: Account | undefined): void {
    const events = this.pooledBytes === 0 ? [] : this.batchesAfter(0, Infinity).flatMap(({ pooled = [] }) => pooled)
    for (const event of events) this.hold(event, -1)
    this.pool = pool
    for (const event of events) this.hold(event, 1)
  }

  /**
   * Keeps an event of the entry at `index`, and drops the oldest batches if there are too many now.
   * @param pooled the same event, if it is pooled.
   */
  publish(index: LogIndex, event: Uint8Array, limits: EventLimits, pooled?: PooledEvent): void {
    let last = this.batches.at(-1)
    if (last?.index !== index) {
      // Earlier events of this entry were dropped. A batch is delivered whole or not at all, so this one is dropped too.
      if (this.lostThrough === index) return

      last = { index, previousIndex: this.lastIndex, events: [], bytes: 0, pooled: undefined }
      this.batches.push(last)
      this.lastIndex = index
    }

    const bytes = event.length + eventOverhead
    last.events.push(event)
    last.bytes += bytes
    this.count += 1
    this.bytes += bytes

    if (pooled !== undefined) {
      last.pooled ??= []
      last.pooled.push(pooled)
      this.hold(pooled, 1)
    }

    const { maxEventsPerSession, maxEventBytes, maxChargedBytes = Infinity } = limits
    while (this.count > maxEventsPerSession || this.bytes > maxEventBytes || this.chargedBytes > maxChargedBytes) this.lose()
  }

  /** Whether acknowledging the events up to `index` would advance `acknowledged`. */
  isUnacknowledged(index: LogIndex): boolean {
    return this.acknowledged < Math.min(index, this.lastIndex)
  }

  /** Drops the batches up to `index`, which the client has delivered to its application. */
  acknowledge(index: LogIndex): void {
    const reached = Math.min(index, this.lastIndex)
    if (reached <= this.acknowledged) return

    this.acknowledged = reached
    while (this.first < this.batches.length && this.batches[this.first]!.index <= reached) this.shift()
  }

  /** Returns a copy of the unacknowledged events, for a snapshot. */
  copy(): SessionEvents {
    const copy = new SessionEvents()
    for (const batch of this.batchesAfter(this.acknowledged, Infinity)) copy.restore(batch)

    copy.lastIndex = this.lastIndex
    copy.acknowledged = this.acknowledged
    copy.lostThrough = this.lostThrough
    return copy
  }

  /** Adds the next batch from a snapshot. */
  restore({ index, previousIndex, events, pooled }: EventBatch & Partial<Pick<KeptBatch, 'pooled'>>): void {
    const bytes = events.reduce((sum, event) => sum + event.length + eventOverhead, 0)
    this.batches.push({ index, previousIndex, events: [...events], bytes, pooled: pooled?.slice() })
    for (const event of pooled ?? []) this.hold(event, 1)
    this.count += events.length
    this.bytes += bytes
  }

  /** Returns the kept batches after `index`, in order: as many as fit into `maxBytes`, but at least one if there is any. */
  batchesAfter(index: LogIndex, maxBytes: number): readonly KeptBatch[] {
    const start = this.firstAfter(index)
    let end = start
    let bytes = 0
    while (end < this.batches.length) {
      bytes += this.batches[end]!.bytes
      if (end > start && bytes > maxBytes) break
      end += 1
    }

    return this.batches.slice(start, end) as KeptBatch[]
  }

  private hold(event: PooledEvent, change: 1 | -1): void {
    const { length } = event.bytes
    this.pooledBytes += change * length
    if (this.pool === undefined) return

    const wasHeld = event.holders > 0
    event.holders += change
    if (!wasHeld || event.holders === 0) this.pool.add(0, 0, change * length)
  }

  private lose(): void {
    cover('session-events.lost')
    this.lostThrough = this.batches[this.first]!.index
    this.shift()
  }

  private shift(): void {
    const gone = this.batches[this.first]!
    this.count -= gone.events.length
    this.bytes -= gone.bytes
    if (gone.pooled !== undefined) for (const event of gone.pooled) this.hold(event, -1)
    this.batches[this.first] = undefined
    this.first += 1

    if (this.first < this.batches.length && this.first < maxGone) return
    this.batches = this.batches.slice(this.first)
    this.first = 0
  }

  /** The position in `batches` of the first batch after the log index `index`, by binary search. */
  private firstAfter(index: LogIndex): number {
    let low = this.first
    let high = this.batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.batches[middle]!.index <= index) low = middle + 1
      else high = middle
    }
    return low
  }
}
