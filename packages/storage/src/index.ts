/**
 * The replicated log on disk, with term, vote and identity; and a commit log for use without a cluster.
 *
 * @packageDocumentation
 */
export { CommitLog } from './commit-log.ts'
export { StorageCorruptionError, StorageError } from './errors.ts'
export type { File, FileLock, FileSystem } from './file-system.ts'
export { MemoryFileSystem } from './memory-file-system.ts'
export { Storage } from './storage.ts'
export type { StorageLevel, StorageOptions } from './storage.ts'
