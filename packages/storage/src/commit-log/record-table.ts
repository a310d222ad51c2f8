import type { LogIndex } from '@copycat/utils'
import { chunkHeaderBytes, snapshotHeaderBytes } from '../snapshot/snapshot-format.ts'
import { recordBytes, type StoredEntry } from './entry-format.ts'

/** Where the records are in a file of kept entries. Each has a row, which costs 16 bytes of memory outside of the heap. */
export class RecordTable {
  rows = 0
  /** The offset after the last record. */
  end: number = snapshotHeaderBytes
  /** The index and the offset of each record in turn. */
  private cells = new Float64Array(64)

  startChunk(): void {
    this.end += chunkHeaderBytes
  }

  add(entry: StoredEntry): void {
    if (2 * this.rows === this.cells.length) {
      const larger = new Float64Array(2 * this.cells.length)
      larger.set(this.cells)
      this.cells = larger
    }

    this.cells[2 * this.rows] = entry.firstIndex
    this.cells[2 * this.rows + 1] = this.end
    this.rows += 1
    this.end += recordBytes(entry)
  }

  indexAt(row: number): LogIndex {
    return this.cells[2 * row]!
  }

  /** Where a record starts, or {@link end} after the last row. */
  offsetAt(row: number): number {
    return row < this.rows ? this.cells[2 * row + 1]! : this.end
  }

  /** The first row with an index of at least `index`, or {@link rows} if there is none. */
  find(index: LogIndex): number {
    let low = 0
    let high = this.rows
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.indexAt(middle) < index) low = middle + 1
      else high = middle
    }
    return low
  }
}
