import { heapMemory } from './heap-store.ts'
import { MemoryBuffer } from './memory-buffer.ts'
import { largestCapacity, checkCapacities } from './memory.ts'

/**
 * A buffer in the memory of this thread.
 *
 * @example
 * ```ts
 * const buffer = HeapBuffer.allocate(16, 1024)
 * buffer.writeString('copycat').writeVarint(300).flip()
 * console.log(buffer.readString(), buffer.readVarint()) // copycat 300
 * ```
 */
export class HeapBuffer extends MemoryBuffer {
  /**
   * Creates a buffer of zeros.
   * @param initialCapacity number of bytes that exist at first.
   * @default 4096
   * @param maxCapacity number of bytes up to which writes can extend the buffer.
   * @default 2^31 - 1
   * @throws {RangeError} unless 0 <= initialCapacity <= maxCapacity < 2^31.
   */
  static allocate(initialCapacity = 4096, maxCapacity: number = largestCapacity): HeapBuffer {
    checkCapacities(initialCapacity, maxCapacity)
    return new HeapBuffer(heapMemory(new Uint8Array(initialCapacity), maxCapacity))
  }

  /** Creates a buffer of fixed size over `bytes`. The memory is shared: a write to one of them changes the other. */
  static wrap(bytes: Uint8Array): HeapBuffer {
    return new HeapBuffer(heapMemory(bytes, bytes.length))
  }

  /**
   * All {@link capacity} bytes, without a copy. After the buffer has grown, an earlier result is stale. Do not write to the
   * result if the buffer is read-only.
   */
  get bytes(): Uint8Array {
    const { bytes } = this.memory
    const { base, capacity } = this
    return base === 0 && capacity === bytes.length ? bytes : bytes.subarray(base, base + capacity)
  }

  protected over(base: number, maxCapacity: number): this {
    return new HeapBuffer(this.memory, base, maxCapacity) as this
  }
}
