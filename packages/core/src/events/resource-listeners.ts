import { type Listener, Listeners, type Logger } from '@copycat/utils'
import type { PublishedEvent } from './event-type.ts'
import { subscribed } from './subscription-operations.ts'

/** Selects the events of one subscription. */
export interface Interest {
  readonly id: number
  /** `''`: all topics. */
  readonly topic: string
}

interface Entry {
  readonly order: number
  /** Holds the entry's only callback. A `Listeners` object is used because it logs what the callback throws. */
  readonly callbacks: Listeners<unknown>
}

/**
 * The listeners that a client has for one resource, called in the order of registration. A client may listen to thousands of
 * topics, so an event that names a topic or a subscription does not reach the listeners of the others.
 */
export class ResourceListeners {
  private readonly logger: Logger
  private readonly all = new Set<Entry>()
  /** Listeners, indexed both by topic and by subscription id. Listeners under `''` get every event. */
  private readonly byKey = new Map<string | number, Set<Entry>>()
  private added = 0

  constructor(logger: Logger) {
    this.logger = logger
  }

  get size(): number {
    return this.all.size
  }

  add(callback: (event: unknown) => void, interest?: Interest): Listener {
    const entry: Entry = { order: this.added, callbacks: new Listeners(this.logger) }
    this.added += 1
    entry.callbacks.add(callback)

    const keys = interest === undefined || interest.topic === '' ? [''] : [interest.topic, interest.id]
    this.all.add(entry)
    for (const key of keys) {
      const entries = this.byKey.get(key) ?? new Set<Entry>()
      entries.add(entry)
      this.byKey.set(key, entries)
    }

    const close = (): void => {
      if (!this.all.delete(entry)) return

      entry.callbacks.clear()
      for (const key of keys) {
        const entries = this.byKey.get(key)!
        entries.delete(entry)
        if (entries.size === 0) this.byKey.delete(key)
      }
    }
    return { close, [Symbol.dispose]: close }
  }

  notify(event: unknown): void {
    for (const { callbacks } of this.entriesFor(event)) callbacks.notify(event)
  }

  private entriesFor(event: unknown): Entry[] {
    const topic = Array.isArray(event) ? (event[2] as PublishedEvent<unknown>[2]) : undefined
    const key = subscribed.match(event)?.value ?? topic
    if (key === undefined || key === '') return [...this.all]

    const keys = [...new Set(['', key].flat())]
    return keys.flatMap((each) => [...(this.byKey.get(each) ?? [])]).sort((a, b) => a.order - b.order)
  }
}
