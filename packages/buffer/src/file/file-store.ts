import { Memory, viewOver } from '../memory.ts'
import type { Store } from '../memory.ts'
import type { OpenFile } from './open-file.ts'

/** The page size in bytes. A file grows to a multiple of it, and the cached part of the file starts at a multiple of it. */
const pageBytes = 4096
/** Size in bytes of the window (the part of the file that is cached in memory), unless one access needs more. */
const windowBytes = 4 * pageBytes

/**
 * Accesses a file through a window, a part of it that is cached in memory. The window is read when an access needs it, and
 * written back when it moves and by `flush`. If writing back fails, the window stays, so that no write is lost and the caller can
 * try again.
 */
export class FileStore implements Store {
  readonly lends = false
  readonly #file: OpenFile
  #window = new Uint8Array(windowBytes)
  #view: DataView = viewOver(this.#window)

  constructor(file: OpenFile) {
    this.#file = file
  }

  grownSize(_size: number, needed: number): number {
    // Growing a file copies nothing, so there is no reason to grow further than necessary.
    return Math.ceil(needed / pageBytes) * pageBytes
  }

  resize(memory: Memory, size: number): void {
    if (size < memory.end) this.#leave(memory)
    this.#file.resize(size)

    const isAtEnd = memory.end === memory.size && memory.end > 0
    memory.size = size
    if (isAtEnd) this.#widen(memory)
  }

  load(memory: Memory, from: number, length: number, isWrite: boolean): void {
    const shown = memory.end - memory.start
    if (from >= memory.start && from + length <= memory.end && shown <= windowBytes) {
      // The bytes are already in the cached window, which was only read-only so far. Allow writes to it.
      memory.writeEnd = memory.end
      return
    }

    this.#leave(memory)

    const start = Math.floor(from / pageBytes) * pageBytes
    const wanted = Math.min(Math.max(windowBytes, from + length - start), memory.size - start)
    this.#fit(wanted)
    this.#file.read(this.#window.subarray(0, wanted), start)
    memory.show(this.#window, this.#view, start, wanted, isWrite)
  }

  flush(memory: Memory): void {
    this.#writeBack(memory)
    this.#file.sync()
  }

  /** Like {@link flush}, but only the write to the file blocks, not the sync. Writes after this call are not covered. */
  flushLater(memory: Memory): Promise<void> {
    this.#writeBack(memory)
    return this.#file.syncLater()
  }

  close(memory: Memory): void {
    try {
      this.#writeBack(memory)
    } finally {
      this.#file.close()
    }
  }

  #writeBack(memory: Memory): void {
    if (memory.writeEnd < 0) return
    this.#file.write(this.#window.subarray(0, memory.end - memory.start), memory.start)
    memory.writeEnd = -1
  }

  /**
   * Writes the cached window back to the file and empties it, so that a failure of the next step leaves no half-loaded window.
   */
  #leave(memory: Memory): void {
    this.#writeBack(memory)
    memory.show(this.#window, this.#view, 0, 0, false)
  }

  /** Extends the window after the file has grown. The new bytes are 0 and need not be read. */
  #widen(memory: Memory): void {
    const length = Math.min(this.#window.length, memory.size - memory.start)
    this.#window.fill(0, memory.end - memory.start, length)
    memory.show(this.#window, this.#view, memory.start, length, memory.writeEnd >= 0)
  }

  #fit(length: number): void {
    const needed = Math.max(windowBytes, length)
    // Reallocate whenever the size differs, so that a window enlarged for one large access shrinks again.
    if (this.#window.length === needed) return

    this.#window = new Uint8Array(needed)
    this.#view = viewOver(this.#window)
  }
}

/**
 * Creates memory over a file. A file shorter than `minSize` is extended.
 * @throws {RangeError} if the file is longer than `maxSize`; the file is then closed.
 */
export function fileMemory(
  file: OpenFile,
  minSize: number,
  maxSize: number,
): { readonly memory: Memory; readonly store: FileStore } {
  try {
    const size = file.size()
    if (size > maxSize) throw new RangeError(`${file.path} has ${size} bytes, more than ${maxSize}`)
    if (size < minSize) file.resize(minSize)

    const store = new FileStore(file)
    const memory = new Memory(store, maxSize)
    memory.size = Math.max(size, minSize)
    return { memory, store }
  } catch (error) {
    file.close()
    throw error
  }
}
