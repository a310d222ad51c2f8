import { HeapBuffer } from './heap-buffer.ts'
import { heapMemory } from './heap-store.ts'
import { MemoryBytes } from './memory-bytes.ts'
import { largestCapacity, checkCapacities } from './memory.ts'

/** Bytes in the memory of this thread. */
export class HeapBytes extends MemoryBytes {
  /**
   * Allocates `size` zero-filled bytes.
   * @throws {RangeError} unless `size` is from 0 to 2^31 - 1.
   */
  static allocate(size: number): HeapBytes {
    checkCapacities(size, largestCapacity)
    return HeapBytes.wrap(new Uint8Array(size))
  }

  /** Wraps `bytes`. The memory is shared until a resize: a write to one of them changes the other. */
  static wrap(bytes: Uint8Array): HeapBytes {
    const memory = heapMemory(bytes, largestCapacity)
    return new HeapBytes(memory, new HeapBuffer(memory))
  }
}
