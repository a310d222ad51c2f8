import { flagField, numberKey, numberKeyLength, type NumberMap, versionedMapOf } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { type Message, messageField } from '../../formats/workflow-records.ts'
import { idMap, recordMap } from '../tables.ts'

/** Removing this many messages or keys counts as one step of the command's work budget. */
// Decides replicated state.
const removalsPerUnit = 8

/** An unread message, and the sequence number under which it is stored. */
export interface NumberedMessage extends Message {
  readonly number: number
}

/** The messages that were sent to jobs. */
export class Mailboxes {
  /** The unread messages, keyed by job id and sequence number. */
  private readonly messages: NumberMap<Message> = recordMap(messageField)
  /** By job id. A count outlives the messages of a job that has ended. */
  private readonly unread = idMap()
  /** Job ids followed by the keys of their messages. They stay as long as the job, so a late repetition is still recognized. */
  private readonly keys = versionedMapOf(flagField)
  private readonly nextNumber: () => number
  private readonly consumeStep: () => void

  constructor(nextNumber: () => number, consumeStep: () => void) {
    this.nextNumber = nextNumber
    this.consumeStep = consumeStep
  }

  get parts(): Snapshottable[] {
    return [this.messages, this.unread, this.keys]
  }

  unreadOf(id: number): number {
    return this.unread.get(id) ?? 0
  }

  /** In the order in which they were sent. */
  *messagesOf(id: number): Generator<NumberedMessage, void, undefined> {
    for (const { key, subkey, value } of this.messages.entries(id)) {
      if (key !== id) return
      yield { ...value, number: subkey }
    }
  }

  *keysOf(id: number): Generator<string, void, undefined> {
    if (this.keys.size === 0) return

    const prefix = numberKey(id)
    for (const key of this.keys.keys(prefix)) {
      if (!key.startsWith(prefix)) return
      yield key.slice(numberKeyLength)
    }
  }

  hasKey(id: number, key: string): boolean {
    return key !== '' && this.keys.has(numberKey(id) + key)
  }

  addKey(id: number, key: string): void {
    if (key !== '') this.keys.set(numberKey(id) + key, true)
  }

  add(id: number, message: Message): void {
    this.messages.set(id, message, this.nextNumber())
    this.setUnread(id, this.unreadOf(id) + 1)
  }

  take(id: number, { number }: NumberedMessage): void {
    this.messages.delete(id, number)
    this.setUnread(id, this.unreadOf(id) - 1)
  }

  setUnread(id: number, count: number): void {
    if (count > 0) this.unread.set(id, count)
    else this.unread.delete(id)
  }

  /** Drops the messages of a job that will never read them, but keeps their count. */
  dropMessages(id: number): void {
    if (this.messages.size > 0) this.removeEach(this.messagesOf(id), ({ number }) => this.messages.delete(id, number))
  }

  remove(id: number): void {
    this.dropMessages(id)
    this.unread.delete(id)
    if (this.keys.size > 0) this.removeEach([...this.keysOf(id)], (key) => this.keys.delete(numberKey(id) + key))
  }

  private removeEach<T>(items: Iterable<T>, remove: (item: T) => unknown): void {
    let count = 0
    for (const item of items) {
      remove(item)
      if (++count % removalsPerUnit === 0) this.consumeStep()
    }
  }
}
