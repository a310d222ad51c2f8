import { countField, flagField, numberKey, numberKeyLength, type NumberMap, recordField, versionedMapOf } from '@copycat/kit'
import { SnapshotList, type Snapshottable } from '@copycat/state-machine'
import { definedOptions } from '@copycat/utils'
import { inputField, type JobInput, type JobRecord } from '../../formats/job-records.ts'
import type { Optional } from '../../formats/open-records.ts'
import {
  type Message,
  type MessageDetails,
  messageDetailsField,
  messageField,
  type StoredMessage,
} from '../../formats/workflow-records.ts'
import { idMap, recordMap } from '../tables.ts'

/** Removing this many messages or keys counts as one step of the command's work budget. */
// Decides replicated state.
const removalsPerUnit = 8

/** A job that restarts remembers at least this many of its latest keys. */
// Decides replicated state.
const keysPerGeneration = 1_000

/** An unread message, and the sequence number under which it is stored. */
export interface NumberedMessage extends StoredMessage {
  readonly number: number
}

/** An add that found its key in use. The messages that its log entry sends to that key refer to it by a sequence number. */
export interface IgnoredAdd {
  readonly number: number
  readonly input: JobInput
}

interface SharedAdd {
  readonly input: JobInput
  /** How many unread messages refer to it. */
  readonly messages: number
}

const sharedAddField = recordField<SharedAdd>({ input: inputField, messages: countField })

/** The messages that were sent to jobs. */
export class Mailboxes {
  /** How many accepted messages were dropped unread. */
  dropped = 0
  /** The jobs that have ended with unread messages in this log entry. It is empty between entries. */
  readonly closing: JobRecord[] = []
  /** The unread messages, keyed by job id and sequence number. */
  private readonly messages: NumberMap<Message> = recordMap(messageField)
  /** By sequence number, for the messages that were sent from revision 4 on. */
  private readonly details: NumberMap<Optional<MessageDetails>> = recordMap(messageDetailsField)
  /** By job id. A count outlives the messages of a job that has ended. */
  private readonly unread = idMap()
  /** Job ids followed by the keys of their messages. They stay as long as the job, so a late repetition is still recognized. */
  private readonly keys = versionedMapOf(flagField)
  /** The ignored adds by their numbers. Many messages may share one, whose data may be large. */
  private readonly adds: NumberMap<SharedAdd> = recordMap(sharedAddField)
  /** By job id, the highest number that was handed on to the job, until it reads a message that has an add. */
  private readonly untouched = idMap()
  private readonly nextNumber: () => number
  private readonly consumeStep: () => void

  constructor(nextNumber: () => number, consumeStep: () => void) {
    this.nextNumber = nextNumber
    this.consumeStep = consumeStep
  }

  get parts(): Snapshottable[] {
    return [this.messages, this.unread, this.keys]
  }

  get addedParts(): Snapshottable[] {
    const dropped = new SnapshotList<number>(
      () => [this.dropped],
      ([count]) => void (this.dropped = count!),
    )
    return [this.details, this.adds, this.untouched, dropped]
  }

  /** Whether any message is for one wait only. This looks at all of them. */
  get hasAddressed(): boolean {
    return this.details.entries().some(({ value }) => value.step !== undefined)
  }

  hasMessages(id: number): boolean {
    return this.messages.size > 0 && this.messages.ceiling(id)?.key === id
  }

  addOf({ add }: StoredMessage): JobInput | undefined {
    return add === undefined ? undefined : this.adds.get(add)?.input
  }

  /** The number up to which a job's messages were handed on to it in vain, or 0. */
  untouchedThrough(id: number): number {
    return this.untouched.get(id) ?? 0
  }

  unreadOf(id: number): number {
    return this.unread.get(id) ?? 0
  }

  /** In the order in which they were sent. */
  *messagesOf(id: number): Generator<NumberedMessage, void, undefined> {
    for (const { key, subkey, value } of this.messages.entries(id)) {
      if (key !== id) return
      yield { ...value, ...this.details.get(subkey), number: subkey }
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

  /** A job without end would collect keys for ever. They go by generations, because a run may last only milliseconds. */
  ageKeys(id: number): void {
    const keys = [...this.keysOf(id)].map((key) => numberKey(id) + key)
    if (keys.filter((key) => this.keys.get(key)).length < keysPerGeneration) return

    this.removeEach(keys, (key) => (this.keys.get(key) === true ? this.keys.set(key, false) : this.keys.delete(key)))
  }

  add(id: number, { name, body, ...given }: Omit<StoredMessage, 'add'>, add?: IgnoredAdd): void {
    const number = this.nextNumber()
    const details = definedOptions({ ...given, add: add?.number })
    this.messages.set(id, { name, body }, number)
    if (Object.keys(details).length > 0) this.details.set(number, details)
    this.setUnread(id, this.unreadOf(id) + 1)
    if (add !== undefined)
      this.adds.set(add.number, { input: add.input, messages: (this.adds.get(add.number)?.messages ?? 0) + 1 })
  }

  /** Adds a message from a backup. If it has an add and `input` is left out, it shares that of an earlier message. */
  restore(id: number, { add, ...message }: StoredMessage, input: JobInput | undefined): void {
    if (input !== undefined) return this.add(id, message, { number: this.nextNumber(), input })

    const earlier = add === undefined ? undefined : [...this.messagesOf(id)].findLast((other) => other.add !== undefined)
    this.add(id, message, earlier && { number: earlier.add!, input: this.addOf(earlier)! })
  }

  take(id: number, message: NumberedMessage): void {
    this.delete(id, message)
    this.setUnread(id, this.unreadOf(id) - 1)
    if (message.add !== undefined) this.untouched.delete(id)
  }

  /** Moves messages to another job, unless it has their keys. They keep their numbers, and so their order. */
  handOn(from: number, to: number, messages: readonly NumberedMessage[]): void {
    this.removeEach(messages, (numbered) => {
      const { number, name, body, key = '' } = numbered
      if (this.hasKey(to, key)) return this.take(from, numbered)

      this.messages.delete(from, number)
      this.messages.set(to, { name, body }, number)
      this.setUnread(from, this.unreadOf(from) - 1)
      this.setUnread(to, this.unreadOf(to) + 1)
      this.addKey(to, key)
      this.untouched.set(to, Math.max(this.untouchedThrough(to), number))
    })
  }

  setUnread(id: number, count: number): void {
    if (count > 0) this.unread.set(id, count)
    else this.unread.delete(id)
  }

  /** Drops the messages of a job that will never read them, but keeps their count. */
  dropMessages(id: number): void {
    if (this.messages.size > 0) this.removeEach(this.messagesOf(id), (message) => this.delete(id, message))
  }

  remove(id: number): void {
    this.dropMessages(id)
    this.unread.delete(id)
    if (this.untouched.size > 0) this.untouched.delete(id)
    if (this.keys.size > 0) this.removeEach([...this.keysOf(id)], (key) => this.keys.delete(numberKey(id) + key))
  }

  private delete(id: number, { number, add }: NumberedMessage): void {
    this.messages.delete(id, number)
    this.details.delete(number)
    if (add === undefined) return

    const { input, messages } = this.adds.get(add)!
    if (messages === 1) this.adds.delete(add)
    else this.adds.set(add, { input, messages: messages - 1 })
  }

  private removeEach<T>(items: Iterable<T>, remove: (item: T) => unknown): void {
    let count = 0
    for (const item of items) {
      remove(item)
      if (++count % removalsPerUnit === 0) this.consumeStep()
    }
  }
}
