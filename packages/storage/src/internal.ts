// For other packages of this repository that read the files of a log. Not covered by semver: it may change in any release.
export type { Checksum } from './checksum.ts'
export { makeDirectoryDurably, publishFile } from './durable-files.ts'
export { StorageFailedError, StorageLockedError, StorageMismatchError } from './errors.ts'
export { inspectDirectory } from './inspect-directory.ts'
export type { DirectoryReport, InspectionOptions } from './inspect-directory.ts'
export { blockHeaderBytes, decodeBlockHeader } from './log/block-format.ts'
export type { StoredBlock } from './log/block-format.ts'
export { cutBlock } from './log/cut-block.ts'
export type { Log } from './log/log.ts'
export { decodeSegmentHeader, parseSegmentFileName, segmentHeaderBytes, segmentSeed } from './log/segment-format.ts'
export type { LogOwner, SegmentHeader } from './log/segment-format.ts'
export { bootstrapWith, readBootstrap, writeBootstrap } from './member/bootstrap.ts'
export type { DiskPressure, DiskStatus } from './member/disk-needs.ts'
export { readIdentity } from './member/identity-file.ts'
export type { BootstrapRecord, Identity, InitialMember, MemberStorage } from './member/member-storage.ts'
export type { MemoryFileSystemFaults } from './memory-file-system.ts'
export { lockOwner } from './node/lock-file.ts'
export type { LockOwner } from './node/lock-file.ts'
export { NodeFileSystem } from './node/node-file-system.ts'
export { ReadOnlyFileSystem } from './node/read-only-file-system.ts'
export { salvageDirectory } from './salvage-directory.ts'
export type { Backup } from './snapshot/backup.ts'
export { SnapshotCheck } from './snapshot/snapshot-check.ts'
export {
  chunkHeaderBytes,
  decodeSnapshotHeader,
  encodeSnapshotEnd,
  encodeSnapshotHeader,
  parseSnapshotFileName,
  snapshotEndBytes,
  snapshotFileName,
  snapshotHeaderBytes,
  snapshotSeed,
} from './snapshot/snapshot-format.ts'
export type { SnapshotReceiver, SnapshotStore, SnapshotWriter, StoredSnapshot } from './snapshot/snapshot-store.ts'
