/** A range with both ends included. Values are drawn so that all orders of magnitude are equally likely. */
export interface Range {
  readonly least: number
  readonly most: number
}

/** Options of a simulated disk. A chance is a number out of a million; 0 switches the fault off. */
export interface SimDiskOptions {
  /** Duration of a read, or of a request for sizes or names, in virtual microseconds. @default 20 to 200 */
  readonly readLatency?: Range
  /** Duration of an operation that changes file names or sizes, such as a rename, in virtual microseconds. @default 20 to 500 */
  readonly changeLatency?: Range
  /** Duration of a sync, in virtual microseconds. @default 100 to 2 000 */
  readonly syncLatency?: Range
  /** Size of the disk in bytes. @default Infinity */
  readonly capacity?: number
  /** Whether opening a file, and listing or syncing a folder, fail with `EMFILE`. @default false */
  readonly isOutOfDescriptors?: boolean
  /** Chance that a read fails. @default 0 */
  readonly readError?: number
  /** Chance that a write or an allocation fails and changes nothing. @default 0 */
  readonly writeError?: number
  /** Chance that a write fails after it has written a part. @default 0 */
  readonly shortWrite?: number
  /** Chance that the sync of a file or a folder fails. @default 0 */
  readonly syncError?: number
  /** Chance that a part of the synced bytes is written to a wrong place. @default 0 */
  readonly misdirectedWrite?: number
  /** Chance that a power loss removes a durable file. @default 0 */
  readonly lostFile?: number
  /** Chance that a power loss brings back a file whose removal was durable. @default 0 */
  readonly resurrectedFile?: number
  /**
   * Whether a torn sector loses its synced bytes too. By default it does not: a disk leaves bytes alone that a write does not
   * change (SQLite calls this "powersafe overwrite"). A torn append then cannot corrupt synced bytes in the same sector.
   * @default false
   */
  readonly tearsWholeSectors?: boolean
}

/** The defaults of {@link SimDiskOptions}: a disk without faults. */
export const simDiskDefaults: Readonly<Required<SimDiskOptions>> = Object.freeze({
  readLatency: { least: 20, most: 200 },
  changeLatency: { least: 20, most: 500 },
  syncLatency: { least: 100, most: 2_000 },
  capacity: Infinity,
  isOutOfDescriptors: false,
  readError: 0,
  writeError: 0,
  shortWrite: 0,
  syncError: 0,
  misdirectedWrite: 0,
  lostFile: 0,
  resurrectedFile: 0,
  tearsWholeSectors: false,
})

/**
 * Faults of the disk, as they are counted. There is no short read: `File.read` may return fewer bytes only at the end of the
 * file, so a real implementation reads on until it has all bytes. If it cannot, that is a `readError`.
 */
export const faultNames = [
  'latency',
  'hang',
  'readError',
  'writeError',
  'shortWrite',
  'noSpace',
  'syncError',
  'powerLoss',
  'lostSector',
  'tornSector',
  'lostName',
  'bitRot',
  'misdirectedWrite',
  'lostFile',
  'resurrectedFile',
  'staleDisk',
  'wipedDisk',
] as const

/** Name of a fault of the disk. */
export type FaultName = (typeof faultNames)[number]

/** A disk operation that takes at least this many virtual microseconds is counted as a latency fault. */
export const lateMicros = 10_000
