import { closeSync, existsSync, fstatSync, ftruncateSync, statSync } from 'node:fs'
import { BufferFileError, openOrCreateFile } from '@copycat/buffer/file'
import type { Mapping, NativeMemory } from './native-memory.ts'

/**
 * A file that is mapped completely. Accessing a mapped page for which the disk has no space would crash the process (SIGBUS). So
 * disk blocks are reserved before the file is mapped. To shorten the file, it is first mapped with the smaller size, and only
 * while no other mapping of this package uses it.
 */
export class MappedFile {
  readonly path: string
  readonly #native: NativeMemory
  readonly #descriptor: number
  #mapping: Mapping | undefined

  private constructor(path: string, native: NativeMemory, descriptor: number) {
    this.path = path
    this.#native = native
    this.#descriptor = descriptor
  }

  /** Opens the file, or creates an empty one. It is not mapped yet. */
  static open(path: string, native: NativeMemory): MappedFile {
    const descriptor = callOrExplain(path, 'cannot be opened', () => openOrCreateFile(path))
    const file = new MappedFile(path, native, descriptor)

    try {
      if (!file.#lock(false)) throw new BufferFileError(path, 'is being truncated by another process', { outcome: 'not-applied' })
      return file
    } catch (error) {
      closeSync(descriptor)
      throw error
    }
  }

  size(): number {
    return callOrExplain(this.path, 'has no size', () => fstatSync(this.#descriptor).size)
  }

  /**
   * Maps the first `size` bytes instead of the previous ones, and extends the file if necessary.
   * @returns the mapped bytes.
   */
  map(size: number): Uint8Array {
    // An empty range cannot be mapped.
    const mapping = size === 0 ? undefined : this.#reservedMapping(size)

    const old = this.#mapping
    this.#mapping = mapping
    if (old !== undefined) this.#unmap(old)
    return new Uint8Array(mapping?.buffer ?? new ArrayBuffer(0))
  }

  /** Truncates the file to `size` bytes. The mapping must already have been reduced to that size. */
  shorten(size: number): void {
    callOrExplain(this.path, 'cannot be truncated', () => ftruncateSync(this.#descriptor, size))
  }

  /** Runs `action`, which truncates the file, under an exclusive lock, so that no other mapping of this package uses the file. */
  alone<T>(action: () => T): T {
    if (!this.#lock(true))
      throw new BufferFileError(this.path, 'cannot be truncated because it is also mapped elsewhere', { outcome: 'not-applied' })
    try {
      return action()
    } finally {
      this.#lock(false)
    }
  }

  sync(): void {
    const mapping = this.#mapping
    if (mapping !== undefined) callOrExplain(this.path, 'cannot be flushed', () => this.#native.sync(mapping))
  }

  async syncLater(): Promise<void> {
    if (this.#mapping === undefined) return
    await this.#native.syncLater(this.#mapping).catch((cause: unknown) => {
      throw new BufferFileError(this.path, 'cannot be flushed', { cause })
    })
  }

  close(): void {
    const mapping = this.#mapping
    this.#mapping = undefined
    try {
      if (mapping !== undefined) this.#unmap(mapping)
    } finally {
      callOrExplain(this.path, 'cannot be closed', () => closeSync(this.#descriptor))
    }
  }

  #lock(isExclusive: boolean): boolean {
    return callOrExplain(this.path, 'cannot be locked', () => this.#native.lock(this.#descriptor, isExclusive))
  }

  #reservedMapping(size: number): Mapping {
    callOrExplain(this.path, `cannot be extended to ${size} bytes`, () => this.#native.reserve(this.#descriptor, size))

    const found = this.size()
    if (found < size) throw new BufferFileError(this.path, `has ${found} bytes instead of ${size}`, { outcome: 'not-applied' })
    return callOrExplain(this.path, 'cannot be mapped', () => this.#native.map(this.#descriptor, size))
  }

  #unmap(mapping: Mapping): void {
    callOrExplain(this.path, 'cannot be unmapped', () => this.#native.unmap(mapping))
  }
}

function callOrExplain<T>(path: string, what: string, call: () => T): T {
  try {
    return call()
  } catch (cause) {
    throw new BufferFileError(path, what, { cause })
  }
}

/** Whether there is a regular file at this path. */
export function isExistingFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}
