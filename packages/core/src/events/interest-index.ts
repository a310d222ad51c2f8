import type { PublishedEvent } from './event-type.ts'
import { subscribed } from './subscription-operations.ts'

/**
 * Selects events by their topics.
 * @inline
 */
export interface TopicFilter {
  /** `''`: all topics. */
  readonly topic: string
  /** Servers filter only by `topic`. With a prefix, the client may also skip events whose last topic doesn't start with it. */
  readonly prefix?: string | undefined
}

/** Selects the events of one subscription or local copy. */
export interface Interest extends TopicFilter {
  /** The subscription whose start is of interest. */
  readonly id?: number
}

/** The key of the receivers that get every event. */
const everything = Symbol('everything')

type Key = string | number | typeof everything

/**
 * The receivers that a client has for the events of one resource. There may be thousands, so an event that names its topics or a
 * subscription finds its receivers without visiting the others.
 */
export class InterestIndex<T> {
  /** Each receiver with its number in the order of registration. */
  private readonly order = new Map<T, number>()
  /** Receivers by topic, and by subscription id. */
  private readonly byKey = new Map<Key, Set<T>>()
  /** Receivers by the length of their prefix, and then by that prefix. */
  private readonly byPrefix = new Map<number, Map<Key, Set<T>>>()
  private added = 0

  get size(): number {
    return this.order.size
  }

  all(): T[] {
    return [...this.order.keys()]
  }

  /**
   * @param interest undefined for all events.
   * @returns a function that removes the receiver.
   */
  add(receiver: T, interest?: Interest): () => void {
    const { topic = everything, prefix = '', id } = interest ?? {}
    const table = prefix === '' ? this.byKey : this.byPrefix.getOrInsertComputed(prefix.length, () => new Map())
    const key = prefix === '' ? topic : prefix

    this.order.set(receiver, this.added++)
    insert(table, key, receiver)
    if (id !== undefined) insert(this.byKey, id, receiver)

    return () => {
      if (!this.order.delete(receiver)) return

      remove(table, key, receiver)
      if (id !== undefined) remove(this.byKey, id, receiver)
      if (table.size === 0) this.byPrefix.delete(prefix.length)
    }
  }

  /** The receivers that an event may concern, in the order of registration. */
  receiversOf(event: unknown): T[] {
    const start = subscribed.match(event)
    if (start !== undefined) return this.merge([this.byKey.get(everything), this.byKey.get(start.value)])

    const named = Array.isArray(event) ? (event[2] as PublishedEvent<unknown>[2]) : undefined
    if (named === undefined) return this.all()

    const topics = typeof named === 'string' ? [named] : named
    const sets = Array.from(new Set<Key>([everything, '', ...topics]), (key) => this.byKey.get(key))
    for (const [length, table] of this.byPrefix) sets.push(table.get(topics.at(-1)?.slice(0, length) ?? ''))
    return this.merge(sets)
  }

  private merge(sets: readonly (Set<T> | undefined)[]): T[] {
    const found = sets.filter((set) => set !== undefined)
    if (found.length === 1) return [...found[0]!]

    return found.flatMap((set) => [...set]).sort((a, b) => this.order.get(a)! - this.order.get(b)!)
  }
}

function insert<T>(table: Map<Key, Set<T>>, key: Key, receiver: T): void {
  table.getOrInsertComputed(key, () => new Set()).add(receiver)
}

function remove<T>(table: Map<Key, Set<T>>, key: Key, receiver: T): void {
  const receivers = table.get(key)!
  receivers.delete(receiver)
  if (receivers.size === 0) table.delete(key)
}
