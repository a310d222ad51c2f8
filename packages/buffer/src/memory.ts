import { ReleasedBufferError } from './errors.ts'

/** Largest capacity of a buffer in memory. */
export const largestCapacity = 0x7fff_ffff

const nothing = new Uint8Array(0)
const nothingView = new DataView(nothing.buffer)

/**
 * Stores the bytes of a {@link Memory}. It is only called when the window does not have the bytes of an access. So a new kind of
 * buffer does not slow down the others.
 */
export interface Store {
  /**
   * Whether `readView` may return views of the window without copying. They must stay intact when the window moves or is closed.
   */
  readonly lends: boolean
  /** Returns the best new size for a memory of `size` bytes that needs at least `needed`. */
  grownSize(size: number, needed: number): number
  /** Changes the size of the memory and sets a new window. New bytes are 0. */
  resize(memory: Memory, size: number): void
  /** Moves the window so that it has `length` existing bytes from `from` on. Written bytes that leave the window are not lost. */
  load(memory: Memory, from: number, length: number, isWrite: boolean): void
  /** Updates the memory's size and window if another thread has grown the shared bytes. */
  refresh?(memory: Memory): void
  /** Writes everything to where it is stored. Blocks until it is done. */
  flush(memory: Memory): void
  /** Releases all resources. Called once. No access can use the window afterwards. */
  close(memory: Memory): void
}

/**
 * The bytes of a buffer and all its views, behind a window: the part that can be accessed immediately. In memory, the window
 * covers everything. In a file, it covers the part that was read last. All kinds of buffers use this one class, because accesses
 * are fast only if the engine always sees objects of the same shape.
 */
export class Memory {
  /** The bytes of the window, and perhaps more after them. The first one is byte {@link start} of the memory. */
  bytes: Uint8Array
  /** The same bytes as {@link bytes}. */
  view: DataView
  start: number
  /** Index of the first byte after the window. It is -1 when closed, so that even an empty access fails. */
  end: number
  /**
   * Index of the first byte that cannot be written immediately. It is below {@link end} if the store must be called before a
   * write.
   */
  writeEnd: number
  /** Current size of the memory in bytes. */
  size: number
  /** Largest allowed size. */
  readonly maxSize: number
  /** Number of references. At 0, the memory is released. */
  references: number
  private readonly store: Store

  /** Creates memory with a window over all of `bytes`. Without `bytes`, the memory is empty and the store must resize it. */
  constructor(
    store: Store,
    maxSize: number,
    bytes: Uint8Array = nothing,
    view: DataView = viewOver(bytes),
    size: number = bytes.length,
  ) {
    // Buffers are created often, so each field is written only once and has no initializer.
    this.bytes = bytes
    this.view = view
    this.start = 0
    this.end = size
    this.writeEnd = size
    this.size = size
    this.maxSize = maxSize
    this.references = 1
    this.store = store
  }

  get lends(): boolean {
    return this.store.lends
  }

  /** Sets the window to `length` bytes from `start` on. They are the first bytes of `bytes`. */
  show(bytes: Uint8Array, view: DataView, start: number, length: number, isWritable: boolean): void {
    this.bytes = bytes
    this.view = view
    this.start = start
    this.end = start + length
    this.writeEnd = isWritable ? this.end : -1
  }

  /** Sets the window to the whole content, for stores that keep all bytes in memory. */
  showAll(bytes: Uint8Array, view: DataView, size: number): void {
    this.size = size
    this.show(bytes, view, 0, size, true)
  }

  /** @throws {ReleasedBufferError} */
  requireOpen(): void {
    if (this.references === 0) throw new ReleasedBufferError()
  }

  grow(needed: number): void {
    this.store.resize(this, Math.min(this.maxSize, this.store.grownSize(this.size, needed)))
  }

  resize(size: number): void {
    this.requireOpen()
    this.store.resize(this, size)
  }

  load(from: number, length: number, isWrite: boolean): void {
    this.store.load(this, from, length, isWrite)
  }

  refresh(): void {
    this.store.refresh?.(this)
  }

  flush(): void {
    this.requireOpen()
    this.store.flush(this)
  }

  acquire(): void {
    this.requireOpen()
    this.references++
  }

  /**
   * Releases one reference.
   * @returns whether it was the last one.
   */
  release(): boolean {
    this.requireOpen()

    if (this.references > 1) {
      this.references--
      return false
    }

    this.close()
    return true
  }

  close(): void {
    if (this.references === 0) return
    this.references = 0

    try {
      this.store.close(this)
    } finally {
      this.show(nothing, nothingView, 0, 0, false)
      this.end = -1
      this.size = 0
    }
  }
}

/** Returns the new size for growing memory. Doubling keeps the total bytes copied below the final size. */
export function doubledSize(size: number, needed: number): number {
  return Math.max(needed, size * 2, 64)
}

/**
 * Checks the initial and the maximum capacity of a buffer, in bytes.
 * @throws {RangeError} unless 0 <= initial <= max <= `top`.
 */
export function checkCapacities(initial: number, max: number, top: number = largestCapacity): void {
  if (Number.isSafeInteger(initial) && initial >= 0 && Number.isSafeInteger(max) && initial <= max && max <= top) return
  throw new RangeError(
    `the capacities ${initial} and ${max} are invalid: they must be integers with 0 <= initial <= max <= ${top}`,
  )
}

/** Creates a DataView of the same bytes. */
export function viewOver(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}
