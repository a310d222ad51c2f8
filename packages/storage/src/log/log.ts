import type { LogIndex, Term } from '@copycat/utils'
import type { Block, LogPosition, TermRun } from '@copycat/raft-types'
import type { StorageFailedError } from '../errors.ts'

/** An unfinished write at the end of the log, which was removed when the log was opened. */
export interface TornWrite {
  readonly file: string
  readonly offset: number
  readonly bytes: number
  /** Index of the first entry in the torn write. */
  readonly index: LogIndex
}

/** What was found when the log was opened. */
export interface LogRecovery {
  readonly torn?: TornWrite
  /**
   * Set if the newest segment is gone, so that the log lacks entries which this member may have acknowledged. Only the log of a
   * member with other voters opens then. Until its first change, the segment can be put back.
   */
  readonly missingSegment?: Error
  /** The blocks of kind `configuration`, ascending. A server needs them before it can take part in its cluster. */
  readonly configurations: readonly Block[]
  readonly entries: number
}

/**
 * The replicated log of one member. `append`, `truncate`, `compact` and `reset` take effect at once for readers, and never wait.
 * The files follow in the order of the calls; {@link sync} says when they are durable.
 */
export interface Log extends AsyncDisposable {
  /** The entry just before the first one of the log; its term is still known. Index 0 and term 0 for a new log. */
  readonly start: LogPosition
  /** Index of the last entry, durable or not. That of {@link start} when there are no entries. */
  readonly lastIndex: LogIndex
  readonly lastTerm: Term
  /** Logged time of the last entry. 0 when there are no entries. */
  readonly lastTime: number
  /** All entries up to this index are synced to disk, and survive a power cut. */
  readonly syncedIndex: LogIndex
  /** Size of the log's files in bytes, with preallocated space and the files that are kept for new segments. */
  readonly bytesOnDisk: number
  readonly recovery: LogRecovery
  /**
   * Term of the entry at `index`, which may be that of {@link start}.
   * @throws {InvariantError} below `start` or above `lastIndex`.
   */
  term(index: LogIndex): Term
  /** The terms of all entries after {@link start}, run-length encoded, in ascending order. */
  termRuns(): readonly TermRun[]
  /**
   * Bytes that the entries from `index` on take up in the files. Entries that have yet to be written count nothing. Cheap enough
   * to be called after every applied block.
   */
  bytesFrom(index: LogIndex): number
  /**
   * Disk space that the entries from `index` on keep in use: {@link bytesFrom}, plus the unused space at the end of each segment
   * but the last. That space stays unused when the next block does not fit. With large blocks, that can be half of the files.
   */
  spaceFrom(index: LogIndex): number
  /**
   * Appends a block. The log keeps its body, which must not change afterwards. When a write fails, every later {@link sync}
   * reports the error.
   * @throws {InvariantError} unless `block.firstIndex` is `lastIndex + 1` and its term not below `lastTerm`.
   */
  append(block: Block): void
  /** Removes the entries from `fromIndex` on. If that is in the middle of a block, the block is cut. */
  truncate(fromIndex: LogIndex): void
  /**
   * The entries up to `throughIndex` are no longer needed: a durable snapshot has them. Removes whole segments from the front, so
   * that {@link start} may stay below `throughIndex`. Reads in progress are not affected.
   */
  compact(throughIndex: LogIndex): void
  /**
   * Removes all entries, and goes on after `start`: a durable snapshot of another member has everything up to there.
   * @throws {InvariantError} when `start` is before the `Log.start` of the log.
   */
  reset(start: LogPosition): void
  /**
   * A write barrier: no operation queued after this call reaches the files until `work` has finished. Use it for what must be
   * durable first, such as term and vote. `work` usually starts after all earlier operations are written, but sooner if the log
   * is waiting for a new segment, which may take long on a full disk. Readers do not wait. If `work` rejects, that counts as a
   * failed write.
   */
  wait(work: () => Promise<void>): void
  /**
   * Calls `done` when everything that was appended and truncated before this call is durable. If a write or sync has failed,
   * `done` gets the error, and nothing becomes durable until the log is opened again. One sync of the file serves all callers
   * that wait. The log never calls `done` synchronously.
   */
  sync(done: (error: Error | undefined) => void): void
  /**
   * Returns the blocks from `fromIndex` through `throughIndex`, if they are in memory. The first and the last block are cut to
   * this range. It returns as many blocks as fit into `maxBytes` with their headers, and at least one.
   * @returns undefined when `fromIndex` is not in memory; then use {@link read}. Empty when `fromIndex > lastIndex`.
   */
  recent(fromIndex: LogIndex, maxBytes: number, throughIndex?: LogIndex): readonly Block[] | undefined
  /**
   * As {@link recent}, but also reads from disk, and verifies the checksums of what it reads. Empty also when the log starts
   * after `fromIndex`.
   * @throws (rejects) {StorageError} on corrupt or unreadable files.
   */
  read(fromIndex: LogIndex, maxBytes: number, throughIndex?: LogIndex): Promise<readonly Block[]>
  /**
   * Drops the blocks that end before `index` from memory, as far as they are synced. They stay in the log, and {@link read} gets
   * them from disk. Without this call, the log keeps its last 32 MiB in memory.
   */
  evictBefore(index: LogIndex): void
  /** Finishes all writes, syncs, and closes the files. */
  close(): Promise<void>
}

/** Callbacks for the progress and the failures of a log that `MemberStorage.openLog` opens. */
export interface LogEvents {
  /**
   * A write or sync of the log has failed, even if no caller waits for it. Called once. Nothing becomes durable any more.
   */
  failed?(error: StorageFailedError): void
  /** Called for each block while the log is being opened, with the last entry that has been verified. */
  verified?(index: LogIndex): void
}
