import type { SnapshotInstallation } from '@copycat/state-machine'
import { sortPositions } from './sort-positions.ts'

/** Largest number of keys in a chunk. A removal moves half of them on average. */
const maxChunkKeys = 128

/** Keys that follow each other in the sequence. */
interface Chunk {
  /** Ordinals of the keys, ascending. */
  readonly ordinals: number[]
  /** `keys[i]` is the key whose ordinal is `ordinals[i]`. */
  readonly keys: string[]
}

/**
 * Keys in the order in which they were added, each with an ascending number (its ordinal). They are stored in chunks, because
 * V8's garbage collector marks a large array in one go: a million elements would block the event loop. An object for each key
 * would cost as much again.
 */
export class KeySequence {
  /** No chunk is empty. */
  private chunks: Chunk[] = []
  private count = 0

  get size(): number {
    return this.count
  }

  /** The key with the lowest ordinal. */
  get first(): string | undefined {
    return this.chunks[0]?.keys[0]
  }

  get(ordinal: number): string | undefined {
    const chunk = this.chunks[this.chunkOf(ordinal)]
    if (chunk === undefined) return undefined

    const place = firstAbove(chunk.ordinals, ordinal - 1)
    return chunk.ordinals[place] === ordinal ? chunk.keys[place] : undefined
  }

  /**
   * Adds a key at the end.
   * @param ordinal must be higher than every ordinal in the sequence, unless {@link sortInSlices} follows.
   */
  append(ordinal: number, key: string): void {
    let last = this.chunks.at(-1)
    if (last === undefined || last.keys.length === maxChunkKeys) {
      last = { ordinals: [], keys: [] }
      this.chunks.push(last)
    }

    last.ordinals.push(ordinal)
    last.keys.push(key)
    this.count += 1
  }

  /**
   * Sorts a sequence that was filled only by {@link append}, with non-negative integers in any order. That is much faster
   * than inserting each key. The sequence must not be used meanwhile.
   */
  *sortInSlices(): SnapshotInstallation {
    const { chunks, count } = this
    if (count < 2) return

    const ordinals = new Float64Array(count)
    for (const [index, chunk] of chunks.entries()) {
      ordinals.set(chunk.ordinals, index * maxChunkKeys)
      yield
    }

    const positions = yield* sortPositions(ordinals)
    const appendFrom = (position: number): void => {
      const chunk = chunks[Math.floor(position / maxChunkKeys)]!
      this.append(ordinals[position]!, chunk.keys[position % maxChunkKeys]!)
    }

    this.clear()
    for (let start = 0; start < count; start += maxChunkKeys) {
      positions.subarray(start, start + maxChunkKeys).forEach(appendFrom)
      yield
    }
  }

  /** @param ordinal any number. If other keys have it too, the new key comes after them, and `remove` must not be used. */
  insert(ordinal: number, key: string): void {
    const chunkIndex = this.chunkOf(ordinal)
    const chunk = this.chunks[chunkIndex]
    if (chunk === undefined) return this.append(ordinal, key)

    const { ordinals, keys } = chunk
    const place = firstAbove(ordinals, ordinal)
    ordinals.splice(place, 0, ordinal)
    keys.splice(place, 0, key)
    this.count += 1

    if (keys.length <= maxChunkKeys) return
    const upperHalf = { ordinals: ordinals.splice(maxChunkKeys / 2), keys: keys.splice(maxChunkKeys / 2) }
    this.chunks.splice(chunkIndex + 1, 0, upperHalf)
  }

  /** Does nothing when there is no such key. */
  remove(ordinal: number): void {
    const chunkIndex = this.chunkOf(ordinal)
    const chunk = this.chunks[chunkIndex]
    if (chunk === undefined) return

    const place = firstAbove(chunk.ordinals, ordinal - 1)
    if (chunk.ordinals[place] !== ordinal) return

    chunk.ordinals.splice(place, 1)
    chunk.keys.splice(place, 1)
    this.count -= 1
    if (chunk.keys.length === 0) this.chunks.splice(chunkIndex, 1)
  }

  clear(): void {
    this.chunks = []
    this.count = 0
  }

  /** The keys with `after` < ordinal <= `through`. The sequence must not change during the iteration. */
  *between(after: number, through: number): Generator<string, void, undefined> {
    for (let chunkIndex = this.chunkOf(after); chunkIndex < this.chunks.length; chunkIndex++) {
      const { ordinals, keys } = this.chunks[chunkIndex]!
      for (let place = firstAbove(ordinals, after); place < keys.length; place++) {
        if (ordinals[place]! > through) return
        yield keys[place]!
      }
    }
  }

  /** The last chunk whose first ordinal is at most `ordinal`, or the first chunk. */
  private chunkOf(ordinal: number): number {
    const { chunks } = this
    let low = 0
    let high = chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (chunks[middle]!.ordinals[0]! <= ordinal) low = middle
      else high = middle - 1
    }
    return low
  }
}

/** Index of the first ordinal above `ordinal`. */
function firstAbove(ordinals: readonly number[], ordinal: number): number {
  let low = 0
  let high = ordinals.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (ordinals[middle]! <= ordinal) low = middle + 1
    else high = middle
  }
  return low
}
