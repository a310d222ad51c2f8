// For Copycat's own packages. Anything here may change in any release.

// A server exchanges bootstrap records with its peers, and starts from backups.
export { bootstrapWith, readBootstrap, writeBootstrap } from './member/bootstrap.ts'
export type { Backup } from './snapshot/backup.ts'

// `openCopycat` and the `copycat` command look into directories that they have not locked.
export { inspectDirectory } from './inspect-directory.ts'
export type { DirectoryReport, InspectionOptions } from './inspect-directory.ts'
export { readIdentity } from './member/identity-file.ts'
export { lockOwner } from './node/lock-file.ts'
export type { LockOwner } from './node/lock-file.ts'
export { ReadOnlyFileSystem } from './node/read-only-file-system.ts'
export { salvageDirectory } from './salvage-directory.ts'

// `copycat backup` checks where it writes, and learns a backup's size from its first bytes.
export { findBackupTarget } from './snapshot/backup-target.ts'
export { decodeSnapshotHeader } from './snapshot/snapshot-format.ts'

// Creates files and folders that survive a power cut.
export { makeDirectoryDurably, publishFile, publishSharedFile } from './durable-files.ts'

// Describes the errors of a file system, including those that Node.js has no name for.
export { messageOf, onDisk } from './errors.ts'
