import type { StoredChange } from '@copycat/kit'
import { hashNumber, mixHash, SnapshotList, type Snapshottable } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'

/** Maximum changes that are kept. */
// Decides replicated state.
const maxChanges = 1024

/** Maximum bytes of keys and values that are kept. They fit into one chunk of a snapshot, and into one answer. */
// Decides replicated state.
const maxBytes = 256 * 1024

/**
 * The latest changes of a map, for watches that have missed some. The history starts with the first listener. It is small,
 * because it is part of the state of every replica.
 */
export class ChangeHistory implements Snapshottable {
  private changes: StoredChange[] = []
  private bytes = 0
  /** The history has every change after this index. Infinity: there was no listener yet. */
  private since: LogIndex = Infinity
  private readonly list = new SnapshotList<LogIndex | StoredChange>(
    () => [this.since, ...this.changes],
    ([since, ...changes]) => {
      this.since = since as LogIndex
      this.changes = changes as StoredChange[]
      this.bytes = this.changes.reduce((sum, change) => sum + bytesOf(change), 0)
    },
    // The map's values are hashed separately, so hashing only the start and the size of the history is enough.
    (items) => mixHash(hashNumber(this.since), mixHash(items.length, this.bytes)),
  )

  get isKept(): boolean {
    return this.since !== Infinity
  }

  /** Keeps changes from the entry with this index on. Does nothing if the history has already started. */
  start(index: LogIndex): void {
    if (!this.isKept) this.since = index - 1
  }

  /**
   * Drops the history, because the changes of the entry at `index` are not recorded and earlier ones are useless without them.
   */
  skip(index: LogIndex): void {
    this.since = index
    this.changes = []
    this.bytes = 0
  }

  add(change: StoredChange): void {
    this.changes.push(change)
    this.bytes += bytesOf(change)
    if (this.changes.length > 2 * maxChanges || this.bytes > 2 * maxBytes) this.trim()
  }

  /** Returns the changes from index `from` on, of one key or of all (`''`). Undefined: some of them are not kept any more. */
  from(from: LogIndex, key: string): StoredChange[] | undefined {
    if (from <= this.since) return undefined

    let first = this.changes.length
    while (first > 0 && this.changes[first - 1]!.version >= from) first -= 1

    const changes = this.changes.slice(first)
    return key === '' ? changes : changes.filter((change) => change.key === key)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.list.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.list.install(chunks)
  }

  /** Removes the oldest changes until `maxChanges` and `maxBytes` hold. The changes of one log entry are removed together. */
  private trim(): void {
    let dropped = 0
    while (dropped < this.changes.length && (this.changes.length - dropped > maxChanges || this.bytes > maxBytes)) {
      this.since = this.changes[dropped]!.version
      while (this.changes[dropped]?.version === this.since) {
        this.bytes -= bytesOf(this.changes[dropped]!)
        dropped += 1
      }
    }
    this.changes = this.changes.slice(dropped)
  }
}

/** Bytes of the key and the values of a change. */
function bytesOf({ key, value, previous }: StoredChange): number {
  return key.length + (value?.length ?? 0) + (previous?.length ?? 0)
}
