import type { AcknowledgedEntry, Incarnation } from '@copycat/raft-types'
import { isLater } from './raft-log.ts'

/**
 * The latest entry that each server is known to have acknowledged. An acknowledgement is a fact about the past, so reports from
 * any source and of any age can be merged by keeping the latest.
 */
export class AcknowledgedEntries {
  readonly #latest: Map<Incarnation, AcknowledgedEntry> = new Map()
  /** Whether anything has changed since the leader last sent its ack reports. */
  hasChanged = false

  constructor(known: readonly AcknowledgedEntry[]) {
    for (const entry of known) this.learn(entry)
  }

  get all(): readonly AcknowledgedEntry[] {
    return [...this.#latest.values()]
  }

  of(server: Incarnation): AcknowledgedEntry | undefined {
    return this.#latest.get(server)
  }

  learn(entry: AcknowledgedEntry): void {
    const known = this.#latest.get(entry.server)
    if (known !== undefined && !isLater(entry, known)) return

    this.#latest.set(entry.server, entry)
    this.hasChanged = true
  }

  /** Forgets the servers for which `isNeeded` returns false. */
  keepOnly(isNeeded: (server: Incarnation) => boolean): void {
    for (const server of this.#latest.keys()) {
      if (!isNeeded(server)) this.#latest.delete(server)
    }
  }
}
