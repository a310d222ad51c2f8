import type { Segment } from './segment.ts'
import { blockHeaderBytes, encodeBlockHeader, type StoredBlock } from './block-format.ts'
import type { Checksum } from '../checksum.ts'

/** Most bytes that are gathered for one write, unless a single block is larger. */
const maxWriteBytes = 1 << 20

/** Gathers encoded blocks, and writes them to the end of a segment in one go. */
export class WriteBuffer {
  private readonly checksum: Checksum
  private buffer = new Uint8Array(64 * 1024)
  private view = new DataView(this.buffer.buffer)
  private buffered = 0

  constructor(checksum: Checksum) {
    this.checksum = checksum
  }

  /**
   * Adds a block to the end of `segment`. All blocks between two calls of {@link write} must belong to the same segment.
   * @throws when the buffer is full, and writing it to the file fails.
   */
  put(segment: Segment, stored: StoredBlock, body: Uint8Array): void {
    // Writing twice is cheaper than growing the buffer, whose fresh pages the system would have to map first.
    if (this.buffered > 0 && this.buffered + blockHeaderBytes + body.length > maxWriteBytes) this.write(segment)

    const needed = this.buffered + blockHeaderBytes + body.length
    if (needed > this.buffer.length) {
      const larger = new Uint8Array(Math.max(2 * this.buffer.length, needed))
      larger.set(this.buffer.subarray(0, this.buffered))
      this.buffer = larger
      this.view = new DataView(larger.buffer)
    }

    encodeBlockHeader(this.buffer, this.view, this.buffered, stored, segment.seed, this.checksum)
    this.buffer.set(body, this.buffered + blockHeaderBytes)
    this.buffered = needed
    segment.end += blockHeaderBytes + body.length
  }

  /**
   * Writes the buffered blocks synchronously, which is fast because they only go to the page cache.
   * @returns false when the buffer was empty.
   * @throws when the write fails.
   */
  write(segment: Segment): boolean {
    const { buffered } = this
    if (buffered === 0) return false

    this.buffered = 0
    segment.file.write(this.buffer.subarray(0, buffered), segment.end - buffered)

    // Shrink the buffer again if a single large block has enlarged it.
    if (this.buffer.length > 2 * maxWriteBytes) {
      this.buffer = new Uint8Array(maxWriteBytes)
      this.view = new DataView(this.buffer.buffer)
    }
    return true
  }
}
