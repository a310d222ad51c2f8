import type { SeededRandom } from '@copycat/utils/testing'

/** A message that was sent earlier. Nothing changes its bytes. */
export interface RecordedMessage {
  readonly type: number
  readonly bytes: Uint8Array
}

/** Most messages of one type that are recorded for replay, for each sender and receiver. */
const maxRecorded = 32
/** Messages with more bytes than this are not recorded for replay. */
const maxRecordedBytes = 65_536

/** The recorded messages of one type, from which replays are drawn. */
interface Sample {
  readonly messages: RecordedMessage[]
  seen: number
}

/**
 * Old messages from one process to another, also from before restarts. They are a reservoir sample for each type: the oldest
 * messages stay possible, and rare types such as votes are not crowded out.
 */
export class Recordings {
  private readonly samples = new Map<number, Sample>()

  /** @returns whether the message is kept. */
  add(message: RecordedMessage, random: SeededRandom): boolean {
    if (message.bytes.length > maxRecordedBytes) return false

    let sample = this.samples.get(message.type)
    if (sample === undefined) this.samples.set(message.type, (sample = { messages: [], seen: 0 }))
    sample.seen += 1
    const place = sample.messages.length < maxRecorded ? sample.messages.length : random.integer(sample.seen)
    if (place >= maxRecorded) return false

    sample.messages[place] = message
    return true
  }

  clear(): void {
    this.samples.clear()
  }

  /** A random recorded message; undefined when there is none. */
  pick(random: SeededRandom): RecordedMessage | undefined {
    return this.samples.size === 0 ? undefined : random.pick(random.pick([...this.samples.values()]).messages)
  }
}
