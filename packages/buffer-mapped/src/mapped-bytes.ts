import { largestCapacity, checkCapacities, MemoryBytes } from '@copycat/buffer/internal'
import type { Memory } from '@copycat/buffer/internal'
import { MappedBuffer } from './mapped-buffer.ts'
import { mappedMemory } from './mapped-store.ts'
import type { MappedStore } from './mapped-store.ts'

/**
 * The bytes of a memory-mapped file. The guarantees are those of {@link MappedBuffer}.
 * @experimental
 */
export class MappedBytes extends MemoryBytes {
  readonly #memory: Memory
  readonly #store: MappedStore

  /** Wraps an existing `Memory`. Applications use {@link MappedBytes.allocate}. */
  constructor(memory: Memory, store: MappedStore) {
    super(memory, new MappedBuffer(memory, store))
    this.#memory = memory
    this.#store = store
  }

  /**
   * Opens or creates the file and maps it. The file keeps its contents. A file that is longer than `size` keeps its length;
   * `resize` can shorten it if nothing else has mapped it.
   * @param size smallest size of the file in bytes. A shorter file is extended with zeros.
   * @throws {RangeError} unless `size` is from 0 to 2^31 - 1, and if the file is longer than that.
   * @throws {BufferFileError} if the file cannot be opened, extended or mapped.
   * @throws {MappingUnavailableError} if this system cannot map files.
   */
  static allocate(path: string, size: number): MappedBytes {
    checkCapacities(size, largestCapacity)
    const { memory, store } = mappedMemory(path, size, largestCapacity)
    return new MappedBytes(memory, store)
  }

  /** Like {@link MappedBuffer.sync}. */
  async sync(): Promise<void> {
    this.#memory.requireOpen()
    await this.#store.flushLater(this.#memory)
  }
}
