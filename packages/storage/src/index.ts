/**
 * The replicated log on disk, with term, vote and identity.
 *
 * @packageDocumentation
 */
export type { Block } from '@copycat/utils'
export { StorageCorruptionError, StorageError, StorageFailedError, StorageMismatchError, StorageLockedError } from './errors.ts'
export type { DiskPressure, DiskStatus } from './member/disk-needs.ts'
export type { File, FileLease, FileLock, FileSystem } from './file-system.ts'
export { inspectDirectory } from './inspect-directory.ts'
export type { DirectoryReport, InspectedLog, InspectedSnapshot, InspectionOptions } from './inspect-directory.ts'
export type { Log, LogEvents, LogRecovery, TornWrite } from './log/log.ts'
export type { BootstrapRecord, InitialMember, Identity, MemberStorage } from './member/member-storage.ts'
export { MemoryFileSystem } from './memory-file-system.ts'
export type { MemoryFileSystemFaults } from './memory-file-system.ts'
export { NodeFileSystem } from './node/node-file-system.ts'
export { ReadOnlyFileSystem } from './node/read-only-file-system.ts'
export type { SnapshotReceiver, SnapshotStore, SnapshotWriter, StoredSnapshot } from './snapshot/snapshot-store.ts'
export type { Backup } from './snapshot/backup.ts'
export { Storage, StorageBuilder, storageDefaults } from './storage.ts'
export type { StorageLevel, StorageMember, StorageOptions } from './storage.ts'
