import { largestCapacity, checkCapacities, MemoryBuffer } from '@copycat/buffer/internal'
import type { Memory } from '@copycat/buffer/internal'
import { isExistingFile } from './mapped-file.ts'
import { mappedMemory } from './mapped-store.ts'
import type { MappedStore } from './mapped-store.ts'

/**
 * A buffer in a memory-mapped file. Accesses are as fast as those to memory. The system writes changes to the disk at some time,
 * at the latest with {@link flush} or {@link sync}, and also when the process is killed. Several buffers of the same file, also
 * in other processes, see each other's writes.
 *
 * A truncated file is noticed only at a flush, sync or resize, and accessing a page that is gone crashes the process. A full disk
 * is an ordinary error, a file that another buffer has mapped is never shrunk, and `readView` returns a copy.
 * @experimental
 */
export class MappedBuffer extends MemoryBuffer {
  readonly #store: MappedStore

  /** Creates a buffer over an existing `Memory`. Applications use {@link MappedBuffer.allocate}. */
  constructor(memory: Memory, store: MappedStore, base = 0, maxCapacity: number = memory.maxSize) {
    super(memory, base, maxCapacity)
    this.#store = store
  }

  /**
   * Opens or creates the file and maps it. The file keeps its contents.
   * @param initialCapacity smallest size of the file in bytes. A shorter file is extended with zeros. All blocks are reserved, so
   * that no write can
   * fail because the disk is full.
   * @default 4096 for a new file, while an existing one keeps its length
   * @param maxCapacity size in bytes up to which writes can extend the file. Each time, the file doubles and is mapped again.
   * @default 2^31 - 1
   * @throws {RangeError} unless 0 <= initialCapacity <= maxCapacity < 2^31, and if the file is longer than `maxCapacity`.
   * @throws {BufferFileError} if the file cannot be opened, extended or mapped.
   * @throws {MappingUnavailableError} if this system cannot map files.
   */
  static allocate(path: string, initialCapacity?: number, maxCapacity: number = largestCapacity): MappedBuffer {
    const minSize = initialCapacity ?? (isExistingFile(path) ? 0 : 4096)
    checkCapacities(minSize, maxCapacity)

    const { memory, store } = mappedMemory(path, minSize, maxCapacity)
    return new MappedBuffer(memory, store)
  }

  /**
   * Like {@link flush}, but without blocking the event loop. Resolves when all earlier writes are on the disk. The buffer may be
   * read and written meanwhile, but not extended or closed.
   * @throws {BufferFileError} (rejects)
   */
  async sync(): Promise<void> {
    this.memory.requireOpen()
    await this.#store.flushLater(this.memory)
  }

  protected over(base: number, maxCapacity: number): this {
    return new MappedBuffer(this.memory, this.#store, base, maxCapacity) as this
  }
}
