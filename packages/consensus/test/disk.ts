import { assert, type LogIndex, type Term } from '@copycat/utils'
import type { AcknowledgedEntry, Configuration, HardState, LoggedConfiguration, LogPosition } from '@copycat/raft-types'
import type { PersistEffect } from '../src/effects.ts'

/** An entry is told apart by index, term and origin: `value` is unique per proposal. */
export interface Entry {
  readonly term: Term
  readonly value: string
  /** What an entry says that holds a configuration. */
  readonly configuration?: Configuration
}

/** The state after its last entry, which in these tests is the list of all entries. */
export interface Snapshot extends LogPosition {
  readonly entries: readonly Entry[]
  readonly configuration: LoggedConfiguration
  /** In chunks, as each has one byte. */
  readonly size: number
}

/** What waits for the disk: entries, with term and vote, or the removal of entries that a snapshot covers. */
export type PendingWrite = { readonly effect: PersistEffect; readonly entries: readonly Entry[] } | { readonly compact: LogIndex }

/** Snapshots have 1 to 4 chunks. */
export function snapshotSize(lastIndex: LogIndex): number {
  return 1 + (lastIndex % 4)
}

/** What survives a crash of a server. */
export class Disk {
  hardState: HardState
  /** All entries since the first, also those that are gone: the core is only told of what is after `logStart`. */
  log: Entry[]
  logStart: LogIndex = 0
  /** Whole ones, newest last. */
  readonly snapshots: Snapshot[] = []
  /** What the server knew of the others when it ended. */
  acknowledged: readonly AcknowledgedEntry[] = []
  /** The part of another server's snapshot that has arrived. */
  received: { readonly lastIndex: LogIndex; readonly size: number } | undefined

  constructor(hardState: HardState, log: Entry[]) {
    this.hardState = hardState
    this.log = log
  }

  /** As a backup or a volume snapshot has it. */
  copy(): Disk {
    const copy = new Disk(this.hardState, [...this.log])
    copy.logStart = this.logStart
    copy.snapshots.push(...this.snapshots)
    copy.acknowledged = this.acknowledged
    return copy
  }

  get newest(): Snapshot | undefined {
    return this.snapshots.at(-1)
  }

  /** Whether the entry survives a crash. */
  holds(index: LogIndex, value: string): boolean {
    return this.log[index - 1]?.value === value || this.newest?.entries[index - 1]?.value === value
  }

  /** One write, in the order that the persist effect gives. */
  write(write: PendingWrite): void {
    if ('compact' in write) {
      this.logStart = Math.max(this.logStart, write.compact)
      return
    }

    const { effect, entries } = write
    if (effect.hardState !== undefined) this.hardState = effect.hardState
    if (effect.resetTo !== undefined) this.#reset(this.#snapshotAt(effect.resetTo))
    if (effect.truncateFrom !== undefined) {
      assert(effect.truncateFrom > this.logStart, 'what is gone is not truncated')
      this.log.length = Math.min(this.log.length, effect.truncateFrom - 1)
    }

    const first = effect.blocks[0]?.firstIndex
    if (first === undefined) return

    assert(first <= this.log.length + 1 && first > this.logStart, 'the disk has no gap')

    this.log.length = first - 1
    this.log.push(...entries)
  }

  /** As a member opens its files: a log that does not hold the newest snapshot's last entry is replaced by that snapshot. */
  recover(): void {
    const { newest } = this
    if (newest === undefined) assert(this.logStart === 0, 'a snapshot stands for what is gone')
    else if (this.log[newest.index - 1]?.term !== newest.term) this.#reset(newest)
  }

  #snapshotAt({ index, term }: LogPosition): Snapshot {
    const found = this.snapshots.find((snapshot) => snapshot.index === index && snapshot.term === term)

    assert(found !== undefined, 'a log starts after a durable snapshot')
    return found
  }

  #reset(snapshot: Snapshot): void {
    this.log = [...snapshot.entries]
    this.logStart = snapshot.index
  }
}
