// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { blockHeaderBytes, decodeBlockHeader } from '../src/log/block-format.ts'
export { decodeSegmentHeader, parseSegmentFileName, segmentHeaderBytes, segmentSeed } from '../src/log/segment-format.ts'
export type { LogOwner } from '../src/log/segment-format.ts'
export type { MemoryFileSystemFaults } from '../src/memory-file-system.ts'
export { SnapshotCheck } from '../src/snapshot/snapshot-check.ts'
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
} from '../src/snapshot/snapshot-format.ts'
export { quotaErrors } from './quota-errors.ts'
