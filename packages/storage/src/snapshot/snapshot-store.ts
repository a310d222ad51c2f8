import type { LogPosition } from '@copycat/raft-types'

/** A complete snapshot of the replicated state. It has the effects of all entries up to its position. */
export interface StoredSnapshot extends LogPosition {
  readonly path: string
  /** Bytes of the whole file. */
  readonly size: number
  /**
   * Reads bytes of the file, to send them. They are the same on every member that has this snapshot. Returns fewer than `length`
   * bytes at the end of the file.
   * @throws (rejects) {StorageFailedError} when they cannot be read, or the snapshot was removed.
   */
  read(offset: number, length: number): Promise<Uint8Array>
  /**
   * The chunks as they were written. Each is verified before it is passed on. A removed snapshot can still be read to its end.
   * Neighboring chunks may be views of one buffer, so copy a chunk that you keep.
   * @throws {StorageCorruptionError} {StorageFailedError}
   */
  chunks(): AsyncIterable<Uint8Array>
  /**
   * Reads and verifies the whole file.
   * @throws (rejects) as {@link chunks}.
   */
  verify(): Promise<void>
}

/** Writes a new snapshot. */
export interface SnapshotWriter {
  /** Bytes of the file so far. */
  readonly size: number
  /**
   * Adds a chunk of at least one byte. It goes to the system's cache, on the event loop.
   * @throws {StorageFailedError} when the disk is full or fails. The chunk is not part of the snapshot then.
   */
  append(chunk: Uint8Array): void
  /**
   * Makes the snapshot durable, reads it back, and gives it its name. Removes the file if that fails. Call nothing else
   * afterwards.
   * @throws (rejects) {StorageCorruptionError} {StorageFailedError}
   */
  publish(): Promise<StoredSnapshot>
  /** Removes the file. */
  discard(): Promise<void>
}

/** Writes a snapshot file that another member sends. */
export interface SnapshotReceiver {
  /**
   * Offset of the first missing byte. It is reset to 0 if the received bytes turn out to be corrupt, or to come from different
   * files.
   */
  readonly received: number
  /**
   * Adds bytes of the file. Bytes before {@link received} are skipped. A piece that would leave a gap is ignored.
   * @throws {StorageFailedError} when the disk is full or fails. Call `receive` again then: it resumes this file, or starts a new
   * file if this one is unusable.
   */
  append(offset: number, bytes: Uint8Array): void
  /**
   * Call it when all bytes are there. Makes the snapshot durable, reads it back, and gives it its name. Removes the file if that
   * fails. Call nothing else afterwards.
   * @throws (rejects) {StorageCorruptionError} {StorageFailedError}
   */
  publish(): Promise<StoredSnapshot>
  /** Removes the partial file. Without this call, a later `receive` resumes after the bytes received so far. */
  discard(): Promise<void>
}

/** The snapshots of one member. */
export interface SnapshotStore {
  /** The complete snapshots, newest first. A snapshot is dropped from this list when a read finds it corrupt. */
  readonly stored: readonly StoredSnapshot[]
  /** Size of all files in bytes, also of unfinished and corrupt ones. */
  readonly bytesOnDisk: number
  /**
   * Begins a snapshot with the effects of all entries up to `position`.
   * @throws (rejects) {StorageFailedError}
   */
  create(position: LogPosition): Promise<SnapshotWriter>
  /**
   * Starts to receive a snapshot file of `size` bytes from another member, and resumes where an earlier attempt at the same file
   * stopped, also in an earlier process. An unfinished attempt at another file is discarded.
   * @throws (rejects) {StorageFailedError}
   */
  receive(position: LogPosition, size: number): Promise<SnapshotReceiver>
  /**
   * Removes all snapshots but the newest `count`, and all corrupt snapshots.
   * @throws (rejects) {StorageFailedError}
   */
  retain(count: number): Promise<void>
}
