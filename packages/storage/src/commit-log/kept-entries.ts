import type { LogPosition } from '@copycat/raft-types'
import type { Context, LogIndex } from '@copycat/utils'
import { StorageCorruptionError } from '../errors.ts'
import type { SnapshotStore, StoredSnapshot } from '../snapshot/snapshot-store.ts'
import { decodeRecord, encodeRecords, recordBytes, type StoredEntry, viewOf } from './entry-format.ts'
import { RecordTable } from './record-table.ts'

/** Entries in ascending order, a few at a time. No batch is empty. */
export type Batches = AsyncIterable<readonly StoredEntry[]>

/** Limits how long a batch of tiny entries blocks the event loop. */
const maxBatchEntries = 8192

/**
 * The file of the entries that have outlived their segments. It is a snapshot, because recovery treats missing segments as
 * corruption unless a snapshot covers them. In a log that was only compacted, it is empty.
 */
export class KeptEntries {
  private readonly snapshots: SnapshotStore
  private readonly context: Context
  private file: StoredSnapshot | undefined
  private table: RecordTable
  private publishing: Promise<void> | undefined

  private constructor(snapshots: SnapshotStore, context: Context, table: RecordTable) {
    this.snapshots = snapshots
    this.context = context
    this.file = snapshots.stored[0]
    this.table = table
  }

  /** Verifies the whole file, if there is one, and finds its entries. */
  static async open(snapshots: SnapshotStore, context: Context): Promise<KeptEntries> {
    const [file] = snapshots.stored
    const table = file === undefined ? new RecordTable() : await scan(file)
    return new KeptEntries(snapshots, context, table)
  }

  /** Entries up to this index are either here or gone. Later ones are in the segments. */
  get throughIndex(): LogIndex {
    return this.file?.index ?? 0
  }

  /** The first index from `index` on that is not gone. */
  skipHoles(index: LogIndex): LogIndex {
    if (index > this.throughIndex) return index

    const row = this.table.find(index)
    return row < this.table.rows ? this.table.indexAt(row) : this.throughIndex + 1
  }

  /** Bytes that the entries from `index` on take up. */
  bytesFrom(index: LogIndex): number {
    const { table } = this
    return table.end - table.offsetAt(table.find(index))
  }

  /** Reads and verifies the entries from `fromIndex` on, at most until they reach `maxBytes`. */
  async read(fromIndex: LogIndex, maxBytes: number): Promise<StoredEntry[]> {
    // A file that is replaced under the same name becomes unreadable just before `publish` resolves.
    if (this.file !== this.snapshots.stored[0]) await this.publishing

    const { file, table } = this
    if (file === undefined) return []

    const firstRow = table.find(fromIndex)
    const start = table.offsetAt(firstRow)
    const rowLimit = Math.min(table.rows, firstRow + maxBatchEntries)
    let endRow = firstRow
    while (endRow < rowLimit && table.offsetAt(endRow) - start < maxBytes) endRow += 1

    const view = viewOf(await file.read(start, table.offsetAt(endRow) - start))

    const entries: StoredEntry[] = []
    for (let row = firstRow; row < endRow; row++) {
      const index = table.indexAt(row)
      const offset = table.offsetAt(row)
      const entry = decodeRecord(view, offset - start)
      if (entry?.firstIndex !== index || entry.bodyCrc !== this.context.checksum(entry.body))
        throw new StorageCorruptionError(file.path, offset, index, 'the entry cannot be read back')

      entries.push(entry)
    }
    return entries
  }

  /** Replaces the file atomically. The old one can be read meanwhile. Calls must not overlap. */
  async replace(position: LogPosition, batches?: Batches): Promise<void> {
    const table = new RecordTable()
    const writer = await this.snapshots.create(position)

    try {
      for await (const batch of batches ?? []) {
        writer.append(encodeRecords(batch))
        table.startChunk()
        for (const entry of batch) table.add(entry)
      }
    } catch (error) {
      await writer.discard().catch(() => undefined)
      throw error
    }

    this.publishing = writer.publish().then((file) => {
      this.file = file
      this.table = table
    })
    await this.publishing
  }
}

async function scan(file: StoredSnapshot): Promise<RecordTable> {
  const table = new RecordTable()

  for await (const chunk of file.chunks()) {
    const view = viewOf(chunk)
    table.startChunk()

    for (let at = 0; at < chunk.length;) {
      const entry = decodeRecord(view, at)
      if (entry === undefined) throw new StorageCorruptionError(file.path, table.end, 0, 'an entry is cut off')

      table.add(entry)
      at += recordBytes(entry)
    }
  }

  return table
}
