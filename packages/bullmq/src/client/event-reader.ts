import type { StreamReadRaw } from 'bullmq'
import { decodeEvents, type EventBatch } from '../formats/events.ts'
import { limits } from '../formats/fields.ts'
import { emitted, emittedTopic, GetEvents } from '../formats/queries.ts'
import { Presence } from './presence.ts'
import { type QueueConnection, whole } from './queue-connection.ts'
import { Waits } from './waits.ts'

/** Maximum characters of events buffered for BullMQ. Beyond that, the buffer is dropped and re-read from the cluster later. */
const maxBufferedLength = 16 * 1024 * 1024

/** Reads the events of a queue for `QueueEvents`. An event id is `batch-place`: its batch's id and its index in that batch. */
export class EventReader {
  readonly presence: Presence<EventBatch>
  private readonly connection: QueueConnection
  private readonly waits: Waits
  private buffered: EventBatch[] = []
  private bufferedLength = 0
  /** Whether events may be missing before the buffered ones. */
  private isBehind = true
  /** The id of the last event that was returned to BullMQ. */
  private position: { batch: number; place: number } | undefined
  private starting: Promise<number> | undefined

  constructor(connection: QueueConnection, name: string) {
    this.connection = connection
    this.waits = new Waits(connection.environment.context)
    this.presence = new Presence(connection, name, {
      type: emitted,
      topic: emittedTopic(connection.queue),
      onEvent: (batch) => this.receive(batch),
      onGap: () => this.fallBehind(),
    })
  }

  /**
   * Subscribes to the queue's events.
   * @returns the id of the latest batch; the reader will get all batches after it.
   */
  start(): Promise<number> {
    this.starting ??= this.findStart().catch((error: unknown) => {
      this.starting = undefined
      throw error
    })
    return this.starting
  }

  /**
   * Like Redis's `XREAD`.
   * @param id where to start, used only in the first call; `$`: new events.
   * @param timeout milliseconds; 0: none.
   */
  async read(id: string, timeout: number): Promise<StreamReadRaw> {
    const start = await this.start()
    await this.presence.begin()

    const [batch, place] = id.split('-').map(whole)
    this.position ??= id === '$' ? { batch: start, place: Infinity } : { batch: batch!, place: place ?? 0 }

    const hasNothing = !this.isBehind && this.buffered.length === 0
    if (hasNothing && !this.connection.isClosed) await this.waits.sleep(timeout === 0 ? Infinity : timeout)
    if (this.connection.isClosed) return null

    const batches = this.isBehind ? await this.catchUp() : this.takeBuffered()
    const events = batches.flatMap((each) => this.takeUnread(each))
    return events.length === 0 ? null : [[this.connection.queue, events]]
  }

  interrupt(): void {
    this.waits.wakeAll()
  }

  /**
   * Sends `GetEvents` first, to start as early as possible. A write can still overtake that read, so the application has to await
   * `waitUntilReady()` if it needs the events of its next call.
   */
  private async findStart(): Promise<number> {
    const [{ latest }] = await Promise.all([this.connection.send(GetEvents, { from: limits.number }), this.presence.begin()])
    return latest
  }

  private receive(batch: EventBatch): void {
    this.buffered.push(batch)
    this.bufferedLength += batch.text.length
    if (this.bufferedLength > maxBufferedLength) this.fallBehind()
    this.waits.wakeAll()
  }

  private fallBehind(): void {
    this.takeBuffered()
    this.isBehind = true
    this.waits.wakeAll()
  }

  private takeBuffered(): EventBatch[] {
    this.bufferedLength = 0
    return this.buffered.splice(0)
  }

  private async catchUp(): Promise<readonly EventBatch[]> {
    const { batch, place } = this.position!

    // Clear the flag before the query, so that an event gap during the query can set it again.
    this.isBehind = false
    try {
      const { batches, hasMore, latest } = await this.connection.send(GetEvents, { from: place === Infinity ? batch + 1 : batch })
      this.isBehind ||= hasMore

      // The position is ahead of the stream: it is an old Redis event id, or the cluster was restored from a backup.
      if (batch > latest) this.position = { batch: latest, place: Infinity }
      return batches
    } catch (error) {
      this.isBehind = true
      throw error
    }
  }

  /** The events of a batch that were not returned to BullMQ yet, formatted as Redis stream entries. */
  private takeUnread({ id, text }: EventBatch): [id: string, fields: string[]][] {
    const { batch, place } = this.position!
    if (id < batch) return []

    this.position = { batch: id, place: Infinity }
    const events = decodeEvents(text).map((event, index): [string, string[]] => [`${id}-${index}`, ['event', ...event]])
    return id === batch ? events.slice(place + 1) : events
  }
}
