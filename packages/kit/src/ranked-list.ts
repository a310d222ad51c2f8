/** A chunk that gets more items is split. */
const maxChunkLength = 512

interface Ranked {
  readonly rank: string | number
}

/**
 * Items in the order of their distinct ranks. An iterator shows the list as it was at its creation, and yet is cheap to create:
 * it shares the list's chunks, which are copied when they next change.
 */
export class RankedList<T extends Ranked> {
  /** No chunk is empty, unless it is the only one. */
  private chunks: T[][] = [[]]
  /** The arrays that were created after the latest iterator, and so may change in place. Undefined: there are none. */
  private unshared: WeakSet<object> | undefined

  values(): IteratorObject<T, undefined> {
    this.unshared = undefined
    return this.chunks.values().flatMap((chunk) => chunk)
  }

  /** Adds an item, or replaces the one with its rank. */
  set(item: T): void {
    const index = this.chunkIndexOf(item)
    const chunk = this.writableChunk(index)
    const place = countBefore(chunk.length, (at) => chunk[at]!.rank < item.rank)

    if (place === chunk.length || chunk[place]!.rank === item.rank) chunk[place] = item
    else chunk.splice(place, 0, item)
    if (chunk.length > maxChunkLength) this.chunks.splice(index + 1, 0, chunk.splice(maxChunkLength / 2))
  }

  /** @param item must be in the list. */
  delete(item: T): void {
    const index = this.chunkIndexOf(item)
    const chunk = this.writableChunk(index)

    chunk.splice(chunk.indexOf(item), 1)
    if (chunk.length === 0 && this.chunks.length > 1) this.chunks.splice(index, 1)
  }

  /** The last chunk that doesn't begin after the item, or else the first. */
  private chunkIndexOf({ rank }: T): number {
    const { chunks } = this
    return countBefore(chunks.length - 1, (at) => chunks[at + 1]![0]!.rank <= rank)
  }

  private writableChunk(index: number): T[] {
    if (this.unshared === undefined) {
      this.unshared = new WeakSet()
      this.chunks = [...this.chunks]
    }

    if (!this.unshared.has(this.chunks[index]!)) {
      this.chunks[index] = [...this.chunks[index]!]
      this.unshared.add(this.chunks[index])
    }
    return this.chunks[index]!
  }
}

/** A binary search for the first position at which `isBefore` is false, or else `length`. */
function countBefore(length: number, isBefore: (position: number) => boolean): number {
  // Most items arrive in ascending order.
  if (length === 0 || isBefore(length - 1)) return length

  let low = 0
  let high = length - 1
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(middle)) low = middle + 1
    else high = middle
  }
  return low
}
