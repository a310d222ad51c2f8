/** The unit in which a disk writes, in bytes. */
export const sectorBytes = 512

/** The sectors of a file that were written since the previous sync was called, with a copy of their contents. */
export class WrittenSectors {
  /** Number of the first sector in the contiguous range that {@link bytes} holds. */
  readonly first: number
  /**
   * The contents of all sectors from the first to the last written one. Unwritten sectors in between are not part of the sync.
   */
  readonly bytes: Uint8Array
  /** One byte for each sector in {@link bytes}, 1 if it was written; undefined when all of them were written. */
  private readonly mask: Uint8Array | undefined

  constructor(first: number, bytes: Uint8Array, mask: Uint8Array | undefined) {
    this.first = first
    this.bytes = bytes
    this.mask = mask
  }

  /** Number of the first sector after those in {@link bytes}. */
  get end(): number {
    return this.first + this.bytes.length / sectorBytes
  }

  /** Whether every sector in {@link bytes} was written. */
  get isWhole(): boolean {
    return this.mask === undefined
  }

  has(sector: number): boolean {
    return sector >= this.first && sector < this.end && (this.mask === undefined || this.mask[sector - this.first] === 1)
  }

  /** Numbers of the written sectors, ascending. */
  numbers(): number[] {
    const result: number[] = []
    for (let sector = this.first; sector < this.end; sector++) if (this.has(sector)) result.push(sector)
    return result
  }

  /** A view of the contents of a sector. */
  content(sector: number): Uint8Array {
    const start = (sector - this.first) * sectorBytes
    return this.bytes.subarray(start, start + sectorBytes)
  }
}

/** What a call of `sync` makes durable. It is copied at the call, because later writes do not belong to it. */
export interface SyncCapture {
  readonly written: WrittenSectors
  /** Size of the file at the call. */
  readonly size: number
  /** The smallest size that the file had since the previous sync began: a power loss may leave the file with this size. */
  readonly smallestSize: number
  /** Sequence number (ticket) of the last write that the sync covers. */
  readonly through: number
}
