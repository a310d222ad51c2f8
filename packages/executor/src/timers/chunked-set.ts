/** A `Set` of this size grows in about a millisecond. */
const maxChunkSize = 16_384

/**
 * A set in the order of insertion that grows without long pauses. A `Set` rehashes all its items at once when it grows, which
 * blocks the event loop if there are a million. This one is a list of small sets. The caller keeps the number of each item's set.
 */
export class ChunkedSet<T> implements Iterable<T> {
  private readonly chunks = new Map<number, Set<T>>()
  /** The number of the chunk that takes new items. */
  private last = 0
  private count = 0

  get size(): number {
    return this.count
  }

  /**
   * Adds an item that is not in the set.
   * @returns its chunk, for {@link delete}.
   */
  add(item: T): number {
    if (this.chunks.get(this.last)?.size === maxChunkSize) this.last += 1

    let items = this.chunks.get(this.last)
    if (items === undefined) {
      items = new Set()
      this.chunks.set(this.last, items)
    }

    items.add(item)
    this.count += 1
    return this.last
  }

  /** @returns whether the item was in the set. */
  delete(item: T, chunk: number): boolean {
    const items = this.chunks.get(chunk)
    if (items?.delete(item) !== true) return false

    if (items.size === 0 && chunk !== this.last) this.chunks.delete(chunk)
    this.count -= 1
    return true
  }

  clear(): void {
    this.chunks.clear()
    this.count = 0
  }

  /** Like `[...this]`, but without a generator step for each item. */
  toArray(): T[] {
    const all: T[] = []
    for (const items of this.chunks.values()) for (const item of items) all.push(item)
    return all
  }

  *[Symbol.iterator](): Iterator<T> {
    for (const items of this.chunks.values()) yield* items
  }
}
