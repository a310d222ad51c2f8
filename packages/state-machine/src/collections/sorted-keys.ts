/** Maximum keys in one chunk. A split usually leaves half of them in each new chunk. */
const maxChunkKeys = 512

/**
 * Distinct strings in the order of their UTF-16 code units, the same on every machine: a list of sorted chunks. Adding and
 * removing move at most one chunk, whatever the number of keys.
 */
export class SortedKeys {
  /** No chunk is empty, unless it is the only one. */
  private chunks: string[][] = [[]]
  private count = 0
  /** The chunks that are not shared with a {@link frozen} list, and may be changed in place. Undefined: all. */
  private own: WeakSet<string[]> | undefined

  get size(): number {
    return this.count
  }

  /** Adds a key that is not in the list yet. */
  add(key: string): void {
    const { chunks } = this
    const chunkIndex = this.chunkOf(key)
    const chunk = this.makeChangeable(chunkIndex)
    const place = chunk.length > 0 && key > chunk.at(-1)! ? chunk.length : firstNotBefore(chunk, key)

    if (place === chunk.length) chunk.push(key)
    else chunk.splice(place, 0, key)
    this.count += 1
    if (chunk.length <= maxChunkKeys) return

    // For keys added in ascending order, split at the end, so that chunks stay full. Otherwise split in the middle.
    const isAppending = chunkIndex === chunks.length - 1 && place === chunk.length - 1
    const tail = chunk.splice(isAppending ? chunk.length - 1 : chunk.length >>> 1)
    chunks.splice(chunkIndex + 1, 0, tail)
  }

  /** Like {@link add}, but needs no search if the key comes after all others, as those of a snapshot do. */
  append(key: string): void {
    const chunk = this.makeChangeable(this.chunks.length - 1)
    const fitsAtEnd = chunk.length > 0 && chunk.length < maxChunkKeys && key > chunk.at(-1)!
    if (!fitsAtEnd) return this.add(key)

    chunk.push(key)
    this.count += 1
  }

  /** Removes a key, if it is in the list. */
  remove(key: string): void {
    const { chunks } = this
    const chunkIndex = this.chunkOf(key)
    const place = firstNotBefore(chunks[chunkIndex]!, key)
    if (chunks[chunkIndex]![place] !== key) return

    const chunk = this.makeChangeable(chunkIndex)
    // Ranges are deleted from the front, and `shift` moves nothing.
    if (place === 0) chunk.shift()
    else chunk.splice(place, 1)
    this.count -= 1
    if (chunk.length === 0 && chunks.length > 1) chunks.splice(chunkIndex, 1)
  }

  /** The keys as they are now, in chunks. Only the list is copied; a chunk is copied when it next changes. */
  frozen(): readonly (readonly string[])[] {
    this.own = new WeakSet()
    return [...this.chunks]
  }

  /** The first key after `key`, or `key` itself if `isIncluded`. Undefined when there is none. */
  next(key: string, isIncluded: boolean): string | undefined {
    let chunkIndex = this.chunkOf(key)
    let place = firstNotBefore(this.chunks[chunkIndex]!, key)
    if (!isIncluded && this.chunks[chunkIndex]![place] === key) place += 1

    if (place === this.chunks[chunkIndex]!.length) {
      chunkIndex += 1
      place = 0
    }
    return this.chunks[chunkIndex]?.[place]
  }

  /** The last key before `key`. Undefined when there is none. */
  previous(key: string): string | undefined {
    const chunkIndex = this.chunkOf(key)
    const chunk = this.chunks[chunkIndex]!
    return chunk[firstNotBefore(chunk, key) - 1] ?? this.chunks[chunkIndex - 1]?.at(-1)
  }

  /**
   * The keys from `key` on, in order. The list may change during the iteration: a key that is added after the current one is
   * visited, and a key that is removed is not.
   */
  *from(key: string): Generator<string, void, undefined> {
    let current = this.next(key, true)
    while (current !== undefined) {
      // If the chunk has not changed, the next key is at the next index.
      const chunkIndex = this.chunkOf(current)
      const chunk = this.chunks[chunkIndex]!
      let place = firstNotBefore(chunk, current)
      yield current

      while (this.chunks[chunkIndex] === chunk && chunk[place] === current && place + 1 < chunk.length) {
        place += 1
        current = chunk[place]!
        yield current
      }

      current = this.next(current, false)
    }
  }

  /** How many keys are at least `from` and less than `to`. */
  countBetween(from: string, to: string): number {
    const first = this.chunkOf(from)
    const last = this.chunkOf(to)
    let count = firstNotBefore(this.chunks[last]!, to) - firstNotBefore(this.chunks[first]!, from)
    for (let chunkIndex = first; chunkIndex < last; chunkIndex++) count += this.chunks[chunkIndex]!.length
    return from < to ? count : 0
  }

  /** The key with `rank` keys before it. */
  at(rank: number): string | undefined {
    let left = rank
    for (const chunk of this.chunks) {
      if (left < chunk.length) return chunk[left]
      left -= chunk.length
    }
    return undefined
  }

  private makeChangeable(chunkIndex: number): string[] {
    const { chunks, own } = this
    if (own !== undefined && !own.has(chunks[chunkIndex]!)) {
      const copy = [...chunks[chunkIndex]!]
      chunks[chunkIndex] = copy
      own.add(copy)
    }
    return chunks[chunkIndex]!
  }

  /** The number of the last chunk whose first key is at most `key`, or 0. */
  private chunkOf(key: string): number {
    const { chunks } = this
    let low = 0
    let high = chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (chunks[middle]![0]! <= key) low = middle
      else high = middle - 1
    }
    return low
  }
}

/** The index of the first key that is at least `key`. */
export function firstNotBefore(keys: readonly string[], key: string): number {
  let low = 0
  let high = keys.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (keys[middle]! < key) low = middle + 1
    else high = middle
  }
  return low
}
