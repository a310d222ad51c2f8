import { NumberMap, type Subscribers, textField } from '@copycat/kit'
import { hashText, SnapshotList, type Snapshottable } from '@copycat/state-machine'
import { type EventBatch, eventBatchField } from '../../formats/events.ts'
import { limits } from '../../formats/fields.ts'
import { emitted, emittedTopic, type EventPage } from '../../formats/queries.ts'
import { isWide } from './job-memory.ts'
import type { Queue } from './queue.ts'

/** BullMQ's default of `streams.events.maxLen`. */
const defaultMaxLength = 10_000

/** An event stream may exceed its maximum length by this many events, so that most commands need not trim it. */
const slack = 100

/**
 * Bytes of memory that the stored events of one queue, and of all queues, may take. Events contain the results of jobs, so their
 * number alone says little. The first limit keeps a single busy queue from pushing out the events of all others.
 */
const maxQueueBytes = 8 * 1024 * 1024
const maxTotalBytes = 12 * 1024 * 1024

/**
 * A quota alarm is raised only some seconds after the command that caused it, and that may have been the last command. So after
 * the events have grown beyond this many bytes, a timer looks for an alarm for this many milliseconds.
 */
const watchedBytes = 2 * 1024 * 1024
const watchDuration = 10_000

/** Batches that one command drops while the resource is over quota. */
const maxShedBatches = 5_000

/** What the streams need of the store. */
export interface StreamOwner {
  readonly subscribers: Subscribers
  readonly time: number
  next(): number
  open(name: string): Queue
}

/** The latest events of each queue. Listeners get events live, and read stored ones only to start earlier or to fill a gap. */
export class EventStreams {
  /** The stored event batches, keyed by the `stream` of their queue and by their id. */
  private readonly batches = new NumberMap(eventBatchField, { hash: ({ text }) => hashText(text, 8), bytes: sizeOf })
  /** The names of the queues that have stored events, keyed by the id of their oldest batch. */
  private readonly byAge = new NumberMap(textField, { hash: hashText })
  private totalBytes = 0
  /** The logged time until which {@link needsTimer} holds. */
  private watchEnd = 0
  private readonly owner: StreamOwner

  constructor(owner: StreamOwner) {
    this.owner = owner
  }

  get parts(): Snapshottable[] {
    const numbers = new SnapshotList(
      () => [this.totalBytes, this.watchEnd],
      ([totalBytes = 0, watchEnd = 0]) => {
        this.totalBytes = totalBytes
        this.watchEnd = watchEnd
      },
    )
    return [numbers, this.batches, this.byAge]
  }

  /** Whether a timer must keep running, so that {@link shed} is called even if no further command arrives. */
  needsTimer(isOverQuota: boolean): boolean {
    return this.totalBytes > 0 && (isOverQuota || this.owner.time < this.watchEnd)
  }

  /**
   * Publishes and stores the events that a command has emitted, in batches that are small enough to deliver. Over quota they are
   * only published, or permitted commands would grow the state.
   */
  append(queue: Queue, isOverQuota: boolean): void {
    const { events } = queue
    const { subscribers } = this.owner

    for (let index = 0; index < events.length;) {
      const first = index
      let text = events[first]!
      index += 1
      while (index < events.length && text.length + events[index]!.length <= limits.pageLength) {
        text += events[index]!
        index += 1
      }

      const batch = { id: this.owner.next(), count: index - first, text }
      subscribers.publish(emitted.of(batch), emittedTopic(queue.name))
      if (!isOverQuota && queue.exists) this.store(queue, batch)
    }

    events.length = 0
  }

  /**
   * Removes a page of the oldest batches, but leaves at least `maxLength` events.
   * @returns how many events it has removed.
   */
  trim(queue: Queue, maxLength: number): number {
    const { record } = queue
    const before = record.eventCount
    let left: number = limits.page
    this.dropWhile(queue, ({ count }) => {
      left -= 1
      return left >= 0 && record.eventCount - count >= maxLength
    })

    return before - record.eventCount
  }

  /** Drops the oldest events of all queues. Over quota, the room is better spent on jobs. */
  shed(): void {
    for (let left = maxShedBatches; left > 0 && this.totalBytes > 0; left--) this.dropOldest()
  }

  page({ record }: Queue, from: number): Omit<EventPage, 'latest'> {
    const batches: EventBatch[] = []
    let length = 0
    for (const { key, value: batch } of this.batches.entries(record.stream, from)) {
      if (key !== record.stream) break
      if (batches.length === limits.page || length >= limits.pageLength) return { batches, hasMore: true }
      batches.push(batch)
      length += batch.text.length
    }

    return { batches, hasMore: false }
  }

  /** Stores a batch and makes room for it. It is kept even if it exceeds the limits alone, so that listeners can read it. */
  private store(queue: Queue, batch: EventBatch): void {
    const { name, record } = queue

    if (record.stream === 0) {
      record.stream = batch.id
      this.byAge.set(batch.id, name)
    }
    this.batches.set(record.stream, batch, batch.id)
    const bytes = this.count(queue, batch, 1)

    const maxLength = queue.setting('opts.maxLenEvents') ?? defaultMaxLength
    if (record.eventCount > maxLength + slack) this.trim(queue, maxLength)
    if (record.eventBytes > maxQueueBytes) this.dropWhile(queue, () => record.eventBytes > Math.max(maxQueueBytes, bytes))
    while (this.totalBytes > Math.max(maxTotalBytes, bytes)) this.dropOldest()

    if (this.totalBytes > watchedBytes) this.watchEnd = this.owner.time + watchDuration
  }

  private dropOldest(): void {
    const id = this.byAge.firstKey
    this.dropWhile(this.owner.open(this.byAge.firstValue!), (batch) => batch.id === id)
  }

  /** Drops a queue's batches, oldest first, until `mayDrop` rejects one. */
  private dropWhile(queue: Queue, mayDrop: (batch: EventBatch) => boolean): void {
    const { name, record } = queue
    let oldest = this.oldestOf(queue)
    if (oldest === undefined) return

    this.byAge.delete(oldest.id)
    for (; oldest !== undefined && mayDrop(oldest); oldest = this.oldestOf(queue)) {
      this.batches.delete(record.stream, oldest.id)
      this.count(queue, oldest, -1)
    }

    if (oldest === undefined) record.stream = 0
    else this.byAge.set(oldest.id, name)
  }

  private oldestOf({ record }: Queue): EventBatch | undefined {
    return record.eventCount === 0 ? undefined : this.batches.ceiling(record.stream)!.value
  }

  /**
   * Adds a batch to the counters, or subtracts it.
   * @returns its size in bytes.
   */
  private count({ record }: Queue, batch: EventBatch, sign: 1 | -1): number {
    const bytes = sizeOf(batch)
    record.eventCount += sign * batch.count
    record.eventBytes += sign * bytes
    this.totalBytes += sign * bytes
    return bytes
  }
}

/** Estimated bytes of memory of a batch. It decides which events are kept, so it must be the same on all members. */
function sizeOf({ text }: EventBatch): number {
  return 100 + (isWide(text) ? 2 : 1) * text.length
}
