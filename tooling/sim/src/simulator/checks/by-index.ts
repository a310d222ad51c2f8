import type { LogIndex } from '@copycat/utils'

/** The first log index of a cluster, shared by all `ByIndex` arrays. It must be set before any of them stores an item. */
export interface IndexOrigin {
  first: LogIndex
}

/** An array by log index. The indexes of a restored cluster begin near 2^51, far beyond those of a plain array. */
export class ByIndex<T> {
  private readonly origin: Readonly<IndexOrigin>
  private readonly items: (T | undefined)[] = []

  constructor(origin: Readonly<IndexOrigin>) {
    this.origin = origin
  }

  /** The log index after that of the last item. */
  get end(): LogIndex {
    return this.origin.first + this.items.length
  }

  get(index: LogIndex): T | undefined {
    return index < this.origin.first ? undefined : this.items[index - this.origin.first]
  }

  set(index: LogIndex, item: T | undefined): void {
    if (index >= this.origin.first) this.items[index - this.origin.first] = item
  }

  /** Removes the items from this index on. */
  truncate(from: LogIndex): void {
    if (from < this.end) this.items.length = Math.max(0, from - this.origin.first)
  }
}
