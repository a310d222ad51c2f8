import type { Block } from '@copycat/raft-types'
import type { LogIndex, Term } from '@copycat/utils'
import type { Checksum } from '../checksum.ts'
import { onDisk, StorageCorruptionError } from '../errors.ts'
import type { File } from '../file-system.ts'
import { Readers } from '../readers.ts'
import { cutBlock } from './cut-block.ts'
import { blockHeaderBytes, toBlock, decodeBlockHeader } from './block-format.ts'
import { type SegmentHeader, segmentHeaderBytes } from './segment-format.ts'

/** The file of a segment. */
export interface SegmentFile {
  readonly path: string
  readonly file: File
  /** Size of the file, in bytes. */
  readonly capacity: number
}

/** Most bytes that one read takes from a file, unless a single block is larger. */
const maxReadBytes = 1 << 20

/**
 * One file of the log, and where its blocks are. Each block costs 16 bytes of memory. Blocks are added at the end only.
 */
export class Segment {
  readonly path: string
  readonly file: File
  /** Size of the file, in bytes. */
  readonly capacity: number
  readonly firstIndex: LogIndex
  readonly generation: number
  readonly previousTerm: Term
  /** Seed of the checksums of its block headers. */
  readonly seed: number
  /** The reads in progress. The file is not removed or recycled until they have ended. */
  readonly readers: Readers = new Readers()
  /** Offset of the next block. */
  end: number = segmentHeaderBytes
  private firstIndexes = new Float64Array(64)
  private offsets = new Float64Array(64)
  private blocks = 0

  constructor({ path, file, capacity }: SegmentFile, { firstIndex, generation, previousTerm }: SegmentHeader, seed: number) {
    this.path = path
    this.file = file
    this.capacity = capacity
    this.firstIndex = firstIndex
    this.generation = generation
    this.previousTerm = previousTerm
    this.seed = seed
  }

  get blockCount(): number {
    return this.blocks
  }

  /** Notes where a block starts. */
  add(firstIndex: LogIndex, offset: number): void {
    if (this.blocks === this.offsets.length) {
      this.firstIndexes = grown(this.firstIndexes)
      this.offsets = grown(this.offsets)
    }

    this.firstIndexes[this.blocks] = firstIndex
    this.offsets[this.blocks] = offset
    this.blocks += 1
  }

  /** Offset of the block that holds `index`, which is in this segment or after it. */
  offsetOf(index: LogIndex): number {
    return this.offsets[this.blockAt(index)]!
  }

  /** Bytes that the entries from `index` on take up. */
  bytesFrom(index: LogIndex): number {
    if (this.blocks === 0) return 0
    return this.end - (index <= this.firstIndex ? this.offsets[0]! : this.offsetOf(index))
  }

  /**
   * Reads all entries before `endIndex`.
   * @throws (rejects) as {@link read}.
   */
  async readBefore(endIndex: LogIndex, checksum: Checksum): Promise<readonly Block[]> {
    const blocks: Block[] = []
    for (let index = this.firstIndex; index < endIndex;) {
      for (const block of await this.read(index, maxReadBytes, endIndex - 1, checksum)) {
        blocks.push(cutBlock(block, block.firstIndex, endIndex - 1, checksum))
        index = block.firstIndex + block.count
      }
    }
    return blocks
  }

  /**
   * Reads and verifies the block of `index` and the blocks after it: at least one, as many as end within `maxBytes` or 1 MiB,
   * and none that starts after `throughIndex`.
   * @throws (rejects) {StorageCorruptionError} {StorageFailedError}
   */
  async read(index: LogIndex, maxBytes: number, throughIndex: LogIndex, checksum: Checksum): Promise<readonly Block[]> {
    const { starts, end } = this.span(index, Math.min(maxBytes, maxReadBytes), throughIndex)
    const from = starts[0]!
    const piece = await onDisk(this.path, 'cannot be read', () => this.readers.track(() => this.file.read(from, end - from)))

    const blocks: Block[] = []
    let next = index
    for (const start of starts) {
      const stored = decodeBlockHeader(piece, start - from, this.seed, checksum)
      if (stored === undefined || stored.firstIndex > next || stored.firstIndex + stored.count <= next) {
        throw new StorageCorruptionError(this.path, start, next, 'the block cannot be read back')
      }

      const bodyStart = start - from + blockHeaderBytes
      const body = piece.subarray(bodyStart, bodyStart + stored.bodyBytes)
      if (body.length !== stored.bodyBytes || checksum(body) !== stored.bodyCrc) {
        throw new StorageCorruptionError(this.path, start, next, 'the body of the block does not match its checksum')
      }

      blocks.push(toBlock(stored, body))
      next = stored.firstIndex + stored.count
    }

    return blocks
  }

  /** Finds the blocks that {@link read} returns: where each of them starts, and where the last one ends. */
  private span(
    index: LogIndex,
    maxBytes: number,
    throughIndex: LogIndex,
  ): { readonly starts: readonly number[]; readonly end: number } {
    let block = this.blockAt(index)
    const first = this.offsets[block]!
    const starts = [first]

    block += 1
    while (block < this.blocks && this.firstIndexes[block]! <= throughIndex && this.startOf(block + 1) - first <= maxBytes) {
      starts.push(this.offsets[block]!)
      block += 1
    }

    return { starts, end: this.startOf(block) }
  }

  private startOf(block: number): number {
    return block < this.blocks ? this.offsets[block]! : this.end
  }

  private blockAt(index: LogIndex): number {
    let low = 0
    let high = this.blocks - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.firstIndexes[middle]! <= index) low = middle
      else high = middle - 1
    }
    return low
  }
}

function grown(array: Float64Array): Float64Array<ArrayBuffer> {
  const larger = new Float64Array(2 * array.length)
  larger.set(array)
  return larger
}
