/**
 * How full a member's disk is.
 *
 * - `none`: there is space for another whole snapshot, the next segments of the log, and the reserve.
 * - `low-space`: there is less. Commands that grow the state must be refused; those that free space are accepted.
 * - `full`: the log itself has no space left. It can continue only after a snapshot has compacted it.
 */
export type DiskPressure = 'none' | 'low-space' | 'full'

/** The disk usage of a member. Sizes are in bytes. */
export interface DiskStatus {
  readonly pressure: DiskPressure
  /** Infinity if the file system names no limit. */
  readonly freeBytes: number
  /** The free bytes that are required for the pressure to be `none`. They grow and shrink with the replicated state. */
  readonly neededBytes: number
  /** The estimated size of the state: the newest snapshot and the log since, because all of the log may be new state. */
  readonly stateBytes: number
  /** Bytes of the blocks that were appended to the log, but are not written to its files yet. */
  readonly unwrittenBytes: number
  /**
   * Whether the log has used half of the spare disk space left after the last snapshot. Taking a snapshot now avoids `low-space`.
   */
  readonly isTight: boolean
}

/** The disk space that the log and the snapshots use. Sizes are in bytes. */
export interface DiskUse {
  /** Size of the newest snapshot. */
  readonly snapshotBytes: number
  /** Bytes of log written since the newest snapshot. */
  readonly logBytes: number
  /** Bytes of appended blocks that are not written to the files yet. */
  readonly unwrittenBytes: number
  /** The whole size of a snapshot that is being received, or 0. */
  readonly incomingBytes: number
  /** Bytes already written of the snapshot that is being taken or received. */
  readonly unfinishedBytes: number
  /** Total size of all snapshot files. */
  readonly snapshotFilesBytes: number
  /** Whether a snapshot is being written. A snapshot may use the disk reserve. */
  readonly isSnapshotInProgress: boolean
  /** How many bytes of blocks the log can take without new space; undefined as long as it is not open. */
  readonly logFreeBytes: number | undefined
  /** Size of the log's spare files beyond the one for its next segment. */
  readonly logSurplusBytes: number
  /** Whether a block of the log waits until the disk has space for it. */
  readonly isLogWaiting: boolean
}

/** The range of the sizes of segments, in bytes. */
export interface SegmentSizes {
  readonly minSegmentSize: number
  readonly maxSegmentSize: number
}

/**
 * A segment's size is at most this fraction of the state's size. Compaction removes only whole segments, so larger ones waste
 * space.
 */
const segmentPart = 1 / 8

/**
 * The size of a new segment in bytes. Sizes change only by doubling, so that recycled segment files usually have the right size.
 */
export function segmentSize({ minSegmentSize, maxSegmentSize }: SegmentSizes, use: DiskUse): number {
  let size = minSegmentSize
  while (2 * size <= segmentPart * stateBytes(use)) size *= 2
  return Math.min(size, maxSegmentSize)
}

/** The size in bytes of the disk reserve (ballast files that are deleted when the disk is full): 4 MiB by default. */
export function reserveSize({ minSegmentSize, maxSegmentSize }: SegmentSizes): number {
  return Math.min(minSegmentSize, maxSegmentSize / 4)
}

/** See `DiskStatus.stateBytes`. */
export function stateBytes({ snapshotBytes, logBytes }: DiskUse): number {
  return snapshotBytes + logBytes
}

/** Bytes of disk that the next snapshot may still need, but at least the size of the disk reserve. */
export function nextSnapshotBytes(sizes: SegmentSizes, use: DiskUse): number {
  return Math.max(Math.max(stateBytes(use), use.incomingBytes) - use.unfinishedBytes, reserveSize(sizes))
}

/**
 * The free bytes below which commands that grow the state are refused: room for the next snapshot, and for logging the commands
 * that delete data. Unwritten blocks count twice, because they will take space in the log and in the snapshot.
 */
export function neededBytes(sizes: SegmentSizes, use: DiskUse): number {
  const forDeletions = Math.min(2 * segmentSize(sizes, use), sizes.maxSegmentSize)
  // A surplus file is such room already. Ignoring it could stop writes for good, because only writes use it up.
  const unallocated = Math.max(0, forDeletions - use.logSurplusBytes)
  return nextSnapshotBytes(sizes, use) + unallocated + 2 * use.unwrittenBytes
}
