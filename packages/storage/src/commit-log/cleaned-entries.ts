import type { LogIndex } from '@copycat/utils'
import type { EntryFiles } from './entry-files.ts'
import { IndexSet } from './index-set.ts'

/** A prefix of the calls of `clean`, which a pass removes all at once. */
export interface Garbage {
  readonly indexes: IndexSet
  /** An estimate of the disk space that the entries take up. */
  bytes: number
  highestIndex: LogIndex
  /** How far the log was compacted before the last of the calls. Those entries must not outlive the cleaned ones. */
  compactedIndex: LogIndex
}

/** Consecutive calls of `clean` that wait for the same sync. */
interface Group {
  readonly sync: Promise<void>
  readonly indexes: LogIndex[]
  compactedIndex: LogIndex
}

/**
 * The entries that were cleaned, but are still in the files. They become garbage in the order of the calls, each when everything
 * that was appended before its call is durable. Passes remove nothing else, which is what makes a crash safe.
 */
export class CleanedEntries {
  /** The highest index that was cleaned since the log was opened, or 0. */
  highestIndex: LogIndex = 0
  /** Resolves when all entries that were cleaned so far are garbage. Rejects if the log fails before that. */
  settled: Promise<void> = Promise.resolve()
  readonly garbage: Garbage = { indexes: new IndexSet(), bytes: 0, highestIndex: 0, compactedIndex: 0 }
  private readonly all = new IndexSet()
  private readonly files: EntryFiles
  private readonly onGarbage: () => void
  private openGroup: Group | undefined

  constructor(files: EntryFiles, onGarbage: () => void) {
    this.files = files
    this.onGarbage = onGarbage
  }

  has(index: LogIndex): boolean {
    return this.all.has(index)
  }

  add(index: LogIndex, compactedIndex: LogIndex): void {
    this.all.add(index)
    this.highestIndex = Math.max(this.highestIndex, index)

    const { lastSync } = this.files
    if (this.openGroup?.sync !== lastSync) this.openGroup = this.startGroup(lastSync)
    this.openGroup.indexes.push(index)
    this.openGroup.compactedIndex = compactedIndex
  }

  /** The garbage as it is now. Later calls don't change the result. */
  copyGarbage(): Garbage {
    return { ...this.garbage, indexes: this.garbage.indexes.copy() }
  }

  /** Forgets the entries that a pass has removed. */
  forget(removed: Garbage): void {
    this.all.deleteAll(removed.indexes)
    this.garbage.indexes.deleteAll(removed.indexes)
    this.garbage.bytes -= removed.bytes
  }

  private startGroup(sync: Promise<void>): Group {
    const group: Group = { sync, indexes: [], compactedIndex: 0 }
    this.settled = Promise.all([this.settled, sync]).then(() => this.settle(group))

    // The append or truncation that has failed reports the error.
    this.settled.catch(() => undefined)
    return group
  }

  private settle(group: Group): void {
    const { garbage, files } = this
    if (this.openGroup === group) this.openGroup = undefined

    for (const index of group.indexes) {
      garbage.indexes.add(index)
      garbage.bytes += files.bytesFrom(index) - files.bytesFrom(index + 1)
      garbage.highestIndex = Math.max(garbage.highestIndex, index)
    }
    garbage.compactedIndex = group.compactedIndex

    this.onGarbage()
  }
}
