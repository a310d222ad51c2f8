/**
 * The replicated log on disk, with term, vote and identity; and a commit log for use without a cluster.
 *
 * @packageDocumentation
 */
export { CommitLog } from './commit-log/commit-log.ts'
export { StorageCorruptionError, StorageError, StorageFailedError, StorageLockedError, StorageMismatchError } from './errors.ts'
export type { File, FileLock, FileSystem } from './file-system.ts'
export { MemoryFileSystem } from './memory-file-system.ts'
export { Storage } from './storage.ts'
export type { StorageLevel, StorageOptions } from './storage.ts'
export { cutBlock } from './log/cut-block.ts'
export type { Log } from './log/log.ts'
export type { DiskPressure, DiskStatus } from './member/disk-needs.ts'
export type { BootstrapRecord, Identity, InitialMember, MemberStorage } from './member/member-storage.ts'
export { NodeFileSystem } from './node/node-file-system.ts'
export type { SnapshotReceiver, SnapshotStore, SnapshotWriter, StoredSnapshot } from './snapshot/snapshot-store.ts'
