// For other packages of this repository that read the files of a log. Not covered by semver: it may change in any release.
export type { Checksum } from './checksum.ts'
export { makeDirectoryDurably, publishFile } from './durable-files.ts'
export { blockHeaderBytes, decodeBlockHeader } from './log/block-format.ts'
export type { StoredBlock } from './log/block-format.ts'
export { maxBlockBytes } from './log/block.ts'
export { cutBlock } from './log/cut-block.ts'
export { decodeSegmentHeader, parseSegmentFileName, segmentHeaderBytes, segmentSeed } from './log/segment-format.ts'
export type { LogOwner, SegmentHeader } from './log/segment-format.ts'
export { bootstrapWith, readBootstrap, writeBootstrap } from './member/bootstrap.ts'
export { readIdentity } from './member/identity-file.ts'
export { lockOwner } from './node/lock-file.ts'
export type { LockOwner } from './node/lock-file.ts'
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
