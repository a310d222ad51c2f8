import {
  closeSync,
  constants,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  statSync,
  writeSync,
} from 'node:fs'
import { dirname } from 'node:path'
import type { Outcome } from '@copycat/utils'
import { BufferFileError } from './errors.ts'

/** The file operations that a store needs. All but {@link syncLater} block. Every failure is a {@link BufferFileError}. */
export interface OpenFile {
  readonly path: string
  size(): number
  resize(size: number): void
  /**
   * Fills `bytes` from `position`.
   * @throws {BufferFileError} if the file is too short.
   */
  read(bytes: Uint8Array, position: number): void
  /** Writes all of `bytes`. */
  write(bytes: Uint8Array, position: number): void
  sync(): void
  /** Like {@link sync}, but does not block. */
  syncLater(): Promise<void>
  close(): void
}

/** Opens a file for reading and writing. Creates an empty one if it does not exist. */
export function openFile(path: string): OpenFile {
  const descriptor = callOrExplain(path, 'cannot be opened', () => openOrCreateFile(path), 'not-applied')
  return new SystemFile(path, descriptor)
}

/**
 * Opens a file for reading and writing, for buffers that keep their bytes in one. If there is none, it creates an empty one and
 * syncs its folder: otherwise a power cut could take the file together with all that was flushed to it.
 * @returns the file descriptor, which the caller must close.
 * @throws the error of the system.
 */
export function openOrCreateFile(path: string): number {
  const descriptor = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o666)

  try {
    // Sync the folder for any empty file: an earlier process may have created it and crashed before the sync. Windows cannot sync
    // folders.
    if (fstatSync(descriptor).size === 0 && process.platform !== 'win32') syncDirectory(dirname(path))
    return descriptor
  } catch (error) {
    closeSync(descriptor)
    throw error
  }
}

function syncDirectory(path: string): void {
  const descriptor = openSync(path, 'r')
  try {
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

class SystemFile implements OpenFile {
  readonly path: string
  readonly #descriptor: number

  constructor(path: string, descriptor: number) {
    this.path = path
    this.#descriptor = descriptor
  }

  size(): number {
    return callOrExplain(this.path, 'has no size', () => fstatSync(this.#descriptor).size)
  }

  resize(size: number): void {
    callOrExplain(this.path, `cannot be resized to ${size} bytes`, () => ftruncateSync(this.#descriptor, size))
  }

  read(bytes: Uint8Array, position: number): void {
    for (let done = 0; done < bytes.length;) {
      const read = (): number => readSync(this.#descriptor, bytes, done, bytes.length - done, position + done)
      const count = callOrExplain(this.path, 'cannot be read', read, 'not-applied')
      if (count === 0) throw shortened(this.path, position + done)
      done += count
    }
  }

  write(bytes: Uint8Array, position: number): void {
    for (let done = 0; done < bytes.length;) {
      done += callOrExplain(this.path, 'cannot be written', () =>
        writeSync(this.#descriptor, bytes, done, bytes.length - done, position + done),
      )
    }
  }

  sync(): void {
    callOrExplain(this.path, 'cannot be flushed', () => fdatasyncSync(this.#descriptor))
  }

  syncLater(): Promise<void> {
    return new Promise((resolve, reject) => {
      fdatasync(this.#descriptor, (error) => {
        if (error === null) resolve()
        else reject(new BufferFileError(this.path, 'cannot be flushed', { cause: error }))
      })
    })
  }

  close(): void {
    callOrExplain(this.path, 'cannot be closed', () => closeSync(this.#descriptor))
  }
}

function shortened(path: string, end: number): BufferFileError {
  return new BufferFileError(path, `ends at ${end}: something truncated it after it was opened`, { outcome: 'not-applied' })
}

function callOrExplain<T>(path: string, what: string, call: () => T, outcome: Outcome = 'unknown'): T {
  try {
    return call()
  } catch (cause) {
    throw new BufferFileError(path, what, { cause, outcome })
  }
}

/** Whether there is a regular file at this path. */
export function isExistingFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile()
}
