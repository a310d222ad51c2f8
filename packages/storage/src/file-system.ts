/** A file that is open for reading and writing. Positions and sizes are bytes. */
export interface File {
  /**
   * Writes all of `bytes` at `position`, synchronously, into the system's cache. They are durable after {@link sync}.
   * The caller may reuse the array as soon as this returns.
   * @throws when not all bytes could be written (full disk, I/O error). The content of this part of the file is then unknown.
   */
  write(bytes: Uint8Array, position: number): void
  /**
   * Fills the file with zeros from `from` up to `size`, off the event loop, so that later writes change no metadata. Never
   * shrinks it.
   * @param from where the zeros start; at most the current file size, which is the default.
   */
  allocate(size: number, from?: number): Promise<void>
  /** Sets the size. */
  truncate(size: number): Promise<void>
  /** The file's length in bytes, including writes that are not synced yet. */
  size(): Promise<number>
  /**
   * Makes everything durable that was written before the call. After a failure, the state of unsynced bytes is unknown: never
   * retry.
   */
  sync(): Promise<void>
  /** Reads `length` bytes, or fewer at the end of the file. They belong to the caller, which may free them. */
  read(position: number, length: number): Promise<Uint8Array>
  /** Releases the file without syncing it. */
  close(): Promise<void>
}

/** Tells the holder of a {@link FileLock} whether it still has the lock. */
export interface FileLease {
  /**
   * Called before each write and after each sync, so it must be cheap.
   * @throws if the lock is lost or cannot be read.
   */
  check(): void
  /** Resolves with the reason when the lock is lost. */
  readonly lost: Promise<Error>
}

/** Holds a lock file for this process. */
export interface FileLock {
  /** Present if another process can take the lock while this one is still running, for example from another machine. */
  readonly lease?: FileLease
  /** Gives up the lock, so that another process can take it. */
  release(): Promise<void>
}

/**
 * All access to the disk goes through this interface. Paths are opaque strings joined with `/`. A new file, a rename and a
 * removal are durable only after {@link syncDirectory} of the folder, and a new folder only after that of its parent.
 */
export interface FileSystem {
  /**
   * Opens a file for reading and writing. `create` makes a new, empty one.
   * @throws when there is none and `create` is not set.
   */
  open(path: string, options?: { readonly create?: boolean }): Promise<File>
  /** Names (not paths) of the files in a folder, in any order. Empty when there is no such folder. */
  list(directory: string): Promise<readonly string[]>
  /**
   * Follows the symbolic links in a path, whose last part need not exist. `isSpecial` says that the target exists and is not a
   * regular file. A file system that has only files and folders needs no such method.
   */
  resolve?(path: string): Promise<{ readonly target: string; readonly isSpecial: boolean }>
  /** Renames a file. If there is another one with the new name, it is replaced atomically. */
  rename(from: string, to: string): Promise<void>
  /** Removes a file, if there is one. */
  unlink(path: string): Promise<void>
  /** Makes a folder and those above it, if they do not exist. */
  makeDirectory(path: string): Promise<void>
  /** Makes the names in a folder durable. `.` is the parent of relative paths. */
  syncDirectory(path: string): Promise<void>
  /**
   * Bytes that this process may still write to the disk of `path`, a folder that exists. 0 also when the disk takes no new file.
   * Infinity when the system does not tell.
   */
  freeBytes(path: string): Promise<number>
  /**
   * Takes the lock file at `path` for this process. The lock ends with the process at the latest: a lock file that a dead process
   * has left is taken over, which can take seconds if that process ran on another machine.
   * @param onWait called if there is such a wait, so that the caller can explain it.
   * @throws (rejects) {StorageLockedError} with the pid of the owner, also when the disk is full. Any other error means that at
   * some moment of this call, nobody held the lock.
   */
  lock(path: string, onWait?: () => void): Promise<FileLock>
}
