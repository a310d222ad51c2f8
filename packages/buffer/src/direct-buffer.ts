import { heapMemory } from './heap-store.ts'
import { MemoryBuffer } from './memory-buffer.ts'
import { checkCapacities } from './memory.ts'
import { allocateShared, sharedMemory } from './shared-store.ts'

/** Default maximum capacity of a direct buffer. This much address space is reserved for each buffer. */
const maxDirectCapacity = 64 * 1024 * 1024

/**
 * A buffer outside the heap of V8 that worker threads can share: post {@link shared} to a thread and call
 * {@link DirectBuffer.wrap} there. Each thread has its own position, limit and mark. Accesses of different threads are not
 * ordered: use messages or `Atomics` to tell the others when they can read.
 */
export class DirectBuffer extends MemoryBuffer {
  /**
   * Creates a buffer of zeros.
   * @param initialCapacity number of bytes that exist at first.
   * @default 4096
   * @param maxCapacity number of bytes up to which the buffer can grow in place, visible to all threads.
   * @default 64 MiB, or `initialCapacity` if that is more
   * @throws {RangeError} unless 0 <= initialCapacity <= maxCapacity < 2^31.
   * @throws {TypeError} if there is no SharedArrayBuffer: browsers have it only on pages with cross-origin isolation.
   */
  static allocate(initialCapacity = 4096, maxCapacity: number = Math.max(initialCapacity, maxDirectCapacity)): DirectBuffer {
    checkCapacities(initialCapacity, maxCapacity)
    return new DirectBuffer(sharedMemory(allocateShared(initialCapacity, maxCapacity)))
  }

  /**
   * Creates a buffer over memory from another thread. It has the size of that memory and grows with it. Over a part of such
   * memory, it has a fixed size.
   * @throws {TypeError} if the bytes are not in a SharedArrayBuffer; use `HeapBuffer.wrap` for those.
   */
  static wrap(shared: SharedArrayBuffer | Uint8Array): DirectBuffer {
    if (!ArrayBuffer.isView(shared)) return new DirectBuffer(sharedMemory(shared))
    if (shared.buffer instanceof ArrayBuffer) throw new TypeError('the bytes are not in a SharedArrayBuffer')
    return new DirectBuffer(heapMemory(shared, shared.length))
  }

  /** The memory, to post it to other threads. For a slice, this is the memory of the whole buffer. */
  get shared(): SharedArrayBuffer {
    this.memory.requireOpen()
    return this.memory.bytes.buffer as SharedArrayBuffer
  }

  protected over(base: number, maxCapacity: number): this {
    return new DirectBuffer(this.memory, base, maxCapacity) as this
  }
}
