import type { LogIndex } from '@copycat/utils'

const indexesPerPage = 4096

/** A set of log indexes with one bit for each. A `Set` holds only 16 million values, and blocks the event loop when it grows. */
export class IndexSet {
  private readonly pages = new Map<number, Uint8Array>()

  get isEmpty(): boolean {
    return this.pages.size === 0
  }

  has(index: LogIndex): boolean {
    const page = this.pages.get(pageOf(index))
    return page !== undefined && (page[byteOf(index)]! & maskOf(index)) !== 0
  }

  add(index: LogIndex): void {
    const page = this.pages.get(pageOf(index)) ?? new Uint8Array(indexesPerPage / 8)
    page[byteOf(index)]! |= maskOf(index)
    this.pages.set(pageOf(index), page)
  }

  deleteAll(other: IndexSet): void {
    for (const [number, page] of this.pages) {
      const deleted = other.pages.get(number)
      if (deleted === undefined) continue

      for (let at = 0; at < page.length; at++) page[at]! &= ~deleted[at]!
      if (page.every((byte) => byte === 0)) this.pages.delete(number)
    }
  }

  copy(): IndexSet {
    const copy = new IndexSet()
    for (const [number, page] of this.pages) copy.pages.set(number, page.slice())
    return copy
  }
}

function pageOf(index: LogIndex): number {
  return Math.floor(index / indexesPerPage)
}

function byteOf(index: LogIndex): number {
  return (index % indexesPerPage) >> 3
}

function maskOf(index: LogIndex): number {
  return 1 << (index % 8)
}
