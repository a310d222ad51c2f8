import { viewOver } from './memory.ts'

/** Most unused bytes in a pool. Further released memory is dropped. */
const maxIdleBytes = 16 * 1024 * 1024
/** Largest piece of memory in a pool, in bytes. Larger buffers are created and dropped as without a pool. */
const maxChunkBytes = 1024 * 1024
/** Size of the smallest chunk in bytes. Each following size class is twice as large. */
const minChunkBytes = 256

/** A piece of memory. At any time, only one buffer uses it. */
export interface Chunk {
  readonly bytes: Uint8Array
  readonly view: DataView
}

/** Unused chunks by size. A returned chunk still has the bytes of its previous user. */
export class ChunkPool {
  readonly #create: (size: number) => Uint8Array
  /** Unused chunks by size class; 0 is the smallest class. */
  readonly #idle: Chunk[][] = []
  #idleBytes = 0

  constructor(create: (size: number) => Uint8Array) {
    this.#create = create
  }

  /** Number of unused bytes. */
  get idleBytes(): number {
    return this.#idleBytes
  }

  /** Returns a chunk of at least `size` bytes. All of it belongs to the caller. */
  take(size: number): Chunk {
    const sizeClass = classOf(size)
    const chunk = this.#idle[sizeClass]?.pop()
    if (chunk !== undefined) {
      this.#idleBytes -= chunk.bytes.length
      return chunk
    }

    const rounded = minChunkBytes * 2 ** sizeClass
    const bytes = this.#create(rounded <= maxChunkBytes ? rounded : size)
    return { bytes, view: viewOver(bytes) }
  }

  /** Returns a chunk to the pool, or drops it. */
  put(chunk: Chunk): void {
    const size = chunk.bytes.length
    if (size > maxChunkBytes || this.#idleBytes + size > maxIdleBytes) return

    const sizeClass = classOf(size)
    // A chunk larger than the largest size class was allocated with an exact size, and is not pooled.
    if (minChunkBytes * 2 ** sizeClass !== size) return

    this.#idle[sizeClass] ??= []
    this.#idle[sizeClass].push(chunk)
    this.#idleBytes += size
  }
}

function classOf(size: number): number {
  return size <= minChunkBytes ? 0 : 32 - Math.clz32((size - 1) / minChunkBytes)
}
