import { BufferFileError } from '@copycat/buffer/file'
import { doubledSize, Memory, viewOver } from '@copycat/buffer/internal'
import type { Store } from '@copycat/buffer/internal'
import { MappedFile } from './mapped-file.ts'
import { loadNativeMemory } from './native-memory.ts'
import type { NativeMemory } from './native-memory.ts'

/**
 * Stores bytes in a mapped file. The window covers the whole file. Callers never get views of it, because a view would outlive
 * the mapping.
 */
export class MappedStore implements Store {
  readonly lends = false
  readonly #file: MappedFile

  constructor(file: MappedFile) {
    this.#file = file
  }

  grownSize(size: number, needed: number): number {
    return doubledSize(size, needed)
  }

  resize(memory: Memory, size: number): void {
    this.#requireWhole(memory)
    if (size >= memory.size) return this.#show(memory, size)

    this.#file.alone(() => {
      this.#show(memory, size)
      this.#file.shorten(size)
    })
  }

  load(): void {}

  flush(memory: Memory): void {
    this.#requireWhole(memory)
    this.#file.sync()
  }

  /** Like {@link flush}, but does not block. */
  async flushLater(memory: Memory): Promise<void> {
    this.#requireWhole(memory)
    await this.#file.syncLater()
  }

  close(): void {
    this.#file.close()
  }

  #show(memory: Memory, size: number): void {
    const bytes = this.#file.map(size)
    memory.showAll(bytes, viewOver(bytes), size)
  }

  /**
   * Closes the memory if another program has shortened the file. Otherwise, the next access after the new end would end the
   * process.
   */
  #requireWhole(memory: Memory): void {
    const found = this.#file.size()
    if (found >= memory.size) return

    memory.close()
    throw new BufferFileError(
      this.#file.path,
      `has only ${found} bytes: another program truncated it while it was mapped, so the buffer was closed`,
    )
  }
}

/** Calls `load` only once. */
function once(load: () => NativeMemory): () => NativeMemory {
  let loaded: NativeMemory | undefined
  return () => {
    loaded ??= load()
    return loaded
  }
}

const nativeMemory = once(loadNativeMemory)

/**
 * Creates memory over a mapped file. A file shorter than `minSize` is extended.
 * @param native loads the native functions; tests replace it to simulate failures.
 * @throws {RangeError} if the file is longer than `maxSize`; it is then closed.
 */
export function mappedMemory(
  path: string,
  minSize: number,
  maxSize: number,
  native: () => NativeMemory = nativeMemory,
): { readonly memory: Memory; readonly store: MappedStore } {
  const file = MappedFile.open(path, native())
  try {
    const size = file.size()
    if (size > maxSize) throw new RangeError(`${path} has ${size} bytes, more than ${maxSize}`)

    const store = new MappedStore(file)
    const memory = new Memory(store, maxSize)
    store.resize(memory, Math.max(size, minSize))
    return { memory, store }
  } catch (error) {
    file.close()
    throw error
  }
}
