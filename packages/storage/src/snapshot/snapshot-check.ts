import type { Checksum } from '../checksum.ts'
import { StorageCorruptionError } from '../errors.ts'
import { checkFormatVersion } from '../format-version.ts'
import {
  type ChunkHeader,
  chunkHeaderBytes,
  decodeChunkHeader,
  decodeSnapshotEnd,
  decodeSnapshotHeader,
  snapshotEndBytes,
  snapshotHeaderBytes,
  snapshotSeed,
  type SnapshotSubject,
} from './snapshot-format.ts'

/** The file that a {@link SnapshotCheck} verifies. */
export interface CheckedFile {
  readonly path: string
  readonly subject: SnapshotSubject
  /** Bytes of the whole file. */
  readonly size: number
}

/** Verifies a snapshot file incrementally, from pieces of any size. */
export class SnapshotCheck {
  /** Offset after the last completely verified part of the file: the header, a chunk or the trailer. */
  whole = 0
  private readonly file: CheckedFile
  private readonly checksum: Checksum
  private readonly seed: number
  /** Collects the bytes of the file header, a chunk header or the trailer, which may arrive in several pieces. */
  private readonly head = new Uint8Array(snapshotHeaderBytes)
  private headBytes = 0
  /** The header of the chunk whose data is expected next. */
  private chunk: ChunkHeader | undefined
  private dataBytes = 0
  private dataChecksum = 0
  private chunks = 0
  private chain: number

  constructor(file: CheckedFile, checksum: Checksum) {
    this.file = file
    this.checksum = checksum
    this.seed = snapshotSeed(file.subject, checksum)
    this.chain = this.seed
  }

  /** Whether the whole file is verified. */
  get isComplete(): boolean {
    return this.whole === this.file.size
  }

  /** Data length in bytes of the chunk whose data is expected next. */
  get chunkBytes(): number {
    return this.chunk?.length ?? 0
  }

  /**
   * @throws {StorageCorruptionError} when the bytes are not the next ones of the file.
   * @throws {StorageMismatchError} when a newer version has written them.
   */
  add(bytes: Uint8Array): void {
    for (let offset = 0; offset < bytes.length;) {
      if (this.isComplete) throw this.corruption('there are bytes after the end')

      const rest = bytes.subarray(offset)
      const taken = this.chunk === undefined ? this.addHead(rest) : this.addData(rest, this.chunk)
      offset += taken
    }
  }

  /** Discards the bytes that were added after the offset {@link whole}, so that verification resumes there. */
  rewind(): void {
    this.headBytes = 0
    this.chunk = undefined
  }

  corruption(problem: string): StorageCorruptionError {
    return new StorageCorruptionError(this.file.path, this.whole, 0, problem)
  }

  /**
   * Consumes bytes of a header or of the trailer.
   * @returns how many bytes were consumed.
   */
  private addHead(bytes: Uint8Array): number {
    const { size } = this.file
    const isEnd = this.whole === size - snapshotEndBytes
    let headSize = chunkHeaderBytes
    if (this.whole === 0) headSize = snapshotHeaderBytes
    else if (isEnd) headSize = snapshotEndBytes

    const taken = Math.min(headSize - this.headBytes, bytes.length)
    this.head.set(bytes.subarray(0, taken), this.headBytes)
    this.headBytes += taken
    if (this.headBytes < headSize) return taken

    this.headBytes = 0
    if (this.whole === 0) this.checkHeader()
    else if (isEnd) this.checkEnd()
    else this.checkChunk()
    return taken
  }

  private checkHeader(): void {
    const { subject, size } = this.file
    const header = decodeSnapshotHeader(this.head, this.checksum)
    if (header !== undefined) checkFormatVersion(this.file.path, header.version)
    if (
      header === undefined
      || header.clusterId !== subject.clusterId
      || header.index !== subject.index
      || header.term !== subject.term
      || header.size !== size
    )
      throw this.corruption('the header is corrupt, or belongs to another snapshot')

    this.whole = snapshotHeaderBytes
  }

  private checkChunk(): void {
    const chunk = decodeChunkHeader(this.head, this.chain, this.checksum)
    if (chunk === undefined || chunk.length > this.file.size - snapshotEndBytes - this.whole - chunkHeaderBytes)
      throw this.corruption('the header of a chunk is corrupt, or the chunk belongs elsewhere')

    this.chunk = chunk
    this.dataBytes = 0
    this.dataChecksum = 0
    if (chunk.length === 0) this.endChunk(chunk)
  }

  private checkEnd(): void {
    const end = decodeSnapshotEnd(this.head, this.seed, this.checksum)
    if (end === undefined || end.chunks !== this.chunks || end.size !== this.file.size || end.chain !== this.chain)
      throw this.corruption('the end is corrupt, or belongs to another snapshot')

    this.whole = this.file.size
  }

  /**
   * Consumes bytes of a chunk's data.
   * @returns how many bytes were consumed.
   */
  private addData(bytes: Uint8Array, chunk: ChunkHeader): number {
    const data = bytes.subarray(0, chunk.length - this.dataBytes)
    this.dataChecksum = this.checksum(data, this.dataChecksum)
    this.dataBytes += data.length

    if (this.dataBytes === chunk.length) this.endChunk(chunk)
    return data.length
  }

  private endChunk(chunk: ChunkHeader): void {
    if (this.dataChecksum !== chunk.dataChecksum) throw this.corruption('the data of a chunk does not match its checksum')

    this.chunk = undefined
    this.chunks += 1
    this.chain = chunk.chain
    this.whole += chunkHeaderBytes + chunk.length
  }
}
