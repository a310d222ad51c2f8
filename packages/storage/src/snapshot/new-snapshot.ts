import type { Checksum } from '../checksum.ts'
import {
  chunkHeaderBytes,
  encodeSnapshotEnd,
  encodeSnapshotHeader,
  snapshotEndBytes,
  snapshotHeaderBytes,
  snapshotSeed,
  type SnapshotSubject,
  writeChunk,
} from './snapshot-format.ts'
import type { SnapshotWriter, StoredSnapshot } from './snapshot-store.ts'
import type { UnfinishedSnapshot, SnapshotPublisher } from './unfinished-snapshot.ts'

/** Writes the file of a new snapshot. The header is written last, because it contains the file size. */
export class NewSnapshot implements SnapshotWriter {
  private readonly folder: SnapshotPublisher
  private readonly subject: SnapshotSubject
  private readonly target: UnfinishedSnapshot
  private readonly checksum: Checksum
  private readonly seed: number
  private chunks = 0
  private chain: number
  /** Serves for all chunks, because a file doesn't keep the array that it is given. */
  private buffer = new Uint8Array(0)

  constructor(folder: SnapshotPublisher, subject: SnapshotSubject, target: UnfinishedSnapshot, checksum: Checksum) {
    this.folder = folder
    this.subject = subject
    this.target = target
    this.checksum = checksum
    this.seed = snapshotSeed(subject, checksum)
    this.chain = this.seed
    target.size = snapshotHeaderBytes
  }

  get size(): number {
    return this.target.size
  }

  append(chunk: Uint8Array): void {
    const length = chunkHeaderBytes + chunk.length
    if (this.buffer.length < length) this.buffer = new Uint8Array(Math.max(length, 2 * this.buffer.length))

    const chain = writeChunk(this.buffer, chunk, this.chain, this.checksum)
    this.target.write(this.buffer.subarray(0, length), this.size)

    this.chain = chain
    this.chunks += 1
  }

  publish(): Promise<StoredSnapshot> {
    return this.folder.publish(this.target, this.subject, () => {
      const { chunks, chain, seed, checksum } = this
      const size = this.size + snapshotEndBytes
      this.target.write(encodeSnapshotEnd({ chunks, size, chain }, seed, checksum), this.size)
      this.target.write(encodeSnapshotHeader(this.subject, size, checksum), 0)
    })
  }

  discard(): Promise<void> {
    return this.folder.discard(this.target)
  }
}
