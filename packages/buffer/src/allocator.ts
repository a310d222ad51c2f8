import type { Buffer } from './buffer.ts'
import { ChunkPool } from './chunk-pool.ts'
import { DirectBuffer } from './direct-buffer.ts'
import { HeapBuffer } from './heap-buffer.ts'
import { largestCapacity, checkCapacities } from './memory.ts'
import type { Memory } from './memory.ts'
import { pooledMemory } from './pooled-store.ts'
import { allocateShared } from './shared-store.ts'

/** Creates buffers. Code that takes an allocator lets its caller choose the kind of buffers, and whether they are pooled. */
export interface BufferAllocator {
  /**
   * Creates a buffer of zeros. The caller must release it.
   * @param initialCapacity bytes that are allocated at first.
   * @default 4096
   * @param maxCapacity number of bytes up to which the buffer can grow.
   * @default that of the buffer class
   * @throws {RangeError} unless 0 <= initialCapacity <= maxCapacity < 2^31.
   */
  allocate(initialCapacity?: number, maxCapacity?: number): Buffer
}

/** `HeapBuffer.allocate` as an allocator. */
export class UnpooledHeapAllocator implements BufferAllocator {
  allocate(initialCapacity?: number, maxCapacity?: number): HeapBuffer {
    return HeapBuffer.allocate(initialCapacity, maxCapacity)
  }
}

/** `DirectBuffer.allocate` as an allocator. */
export class UnpooledDirectAllocator implements BufferAllocator {
  allocate(initialCapacity?: number, maxCapacity?: number): DirectBuffer {
    return DirectBuffer.allocate(initialCapacity, maxCapacity)
  }
}

/** Creates buffers from one pool of memory. */
abstract class PooledAllocator {
  readonly #pool: ChunkPool
  readonly #onClose: () => void = () => {
    this.#leased--
  }
  #leased = 0

  constructor(create: (size: number) => Uint8Array) {
    this.#pool = new ChunkPool(create)
  }

  /** Number of buffers that were allocated and not yet released. If it only grows, there is a leak. */
  get leased(): number {
    return this.#leased
  }

  /** Unused bytes in the pool. */
  get idleBytes(): number {
    return this.#pool.idleBytes
  }

  protected lease(initialCapacity: number, maxCapacity: number): Memory {
    checkCapacities(initialCapacity, maxCapacity)
    const memory = pooledMemory(this.#pool, initialCapacity, maxCapacity, this.#onClose)
    this.#leased++
    return memory
  }
}

/**
 * Creates heap buffers whose memory is reused once their reference count is 0. Results of `readView` and `bytes` then belong to
 * another buffer, so copy bytes that you keep.
 *
 * A pool keeps up to 16 MiB of unused memory, in pieces of at most 1 MiB.
 */
export class PooledHeapAllocator extends PooledAllocator implements BufferAllocator {
  constructor() {
    super((size) => new Uint8Array(size))
  }

  allocate(initialCapacity = 4096, maxCapacity: number = largestCapacity): HeapBuffer {
    return new HeapBuffer(this.lease(initialCapacity, maxCapacity))
  }
}

/**
 * Creates direct buffers whose memory is reused when their `references` are 0, even if another thread still uses it. So release a
 * buffer only after the other threads are done. A buffer that outgrows its memory moves to other memory, which the other threads
 * do not have.
 */
export class PooledDirectAllocator extends PooledAllocator implements BufferAllocator {
  /** @throws {TypeError} from `allocate`, if there is no SharedArrayBuffer. */
  constructor() {
    super((size) => new Uint8Array(allocateShared(size, size)))
  }

  allocate(initialCapacity = 4096, maxCapacity: number = largestCapacity): DirectBuffer {
    return new DirectBuffer(this.lease(initialCapacity, maxCapacity))
  }
}
