import { assert, type Context, type Logger, type LogIndex, type Term } from '@copycat/utils'
import type { Block, LogPosition, TermRun } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import { makeDirectoryDurably } from '../durable-files.ts'
import type { Log, LogEvents, LogRecovery } from './log.ts'
import { LogContents } from './log-contents.ts'
import { LogReader } from './log-reader.ts'
import { recoverLog, type SnapshotsOfLog } from './log-recovery.ts'
import { RecentBlocks } from './recent-blocks.ts'
import { type LogDirectory, SegmentFiles } from './segment-files.ts'
import { SegmentWriter } from './segment-writer.ts'
import { type SyncCallback, WriteQueue } from './write-queue.ts'

/** The options of a `SegmentedLog`, apart from its directory. */
export interface SegmentedLogOptions {
  readonly context: Context
  readonly logger: Logger
  readonly cacheBytes: number
  readonly events: LogEvents
  /** Whether other voters have the entries, so that a leader can replace a segment that is missing. */
  readonly isReplicated: boolean
}

/**
 * The log in segment files. Appends and truncations change {@link LogContents} at once; the {@link WriteQueue} brings them to the
 * files.
 */
export class SegmentedLog implements Log {
  readonly recovery: LogRecovery
  private readonly contents: LogContents
  private readonly files: SegmentFiles
  private readonly reader: LogReader
  private readonly writer: SegmentWriter
  private readonly queue: WriteQueue
  private closing: Promise<void> | undefined
  /** Set while the files stay as they are, so that a missing segment can be put back. */
  private giveUpMissingSegment: (() => void) | undefined

  private constructor(
    directory: LogDirectory,
    options: SegmentedLogOptions,
    contents: LogContents,
    files: SegmentFiles,
    recovery: LogRecovery,
  ) {
    this.recovery = recovery
    this.contents = contents
    this.files = files
    this.reader = new LogReader(contents, files, directory.checksum)
    this.writer = new SegmentWriter(contents, files, directory.checksum)
    this.queue = new WriteQueue(options.context, contents, this.writer, (error) => options.events.failed?.(error))
  }

  /**
   * Recovers the log in `directory`, or starts one. If the log ends before the newest snapshot or conflicts with it, the process
   * crashed while installing that snapshot, and the log is reset to start after it.
   * @throws (rejects) as `MemberStorage.openLog`.
   */
  static async open(directory: LogDirectory, options: SegmentedLogOptions, snapshots: SnapshotsOfLog): Promise<SegmentedLog> {
    const { logger, cacheBytes } = options
    await makeDirectoryDurably(directory.fileSystem, directory.path)

    const contents = new LogContents(new RecentBlocks(cacheBytes, directory.checksum))
    const configurations: Block[] = []
    const { newest, corrupt } = snapshots
    const restart = (start: LogPosition): void => {
      contents.recoverFrom(start)
      configurations.length = 0
    }

    const { segments, torn, missingSegment } = await recoverLog(directory, snapshots, {
      onStart: restart,
      onBlock: (block) => {
        contents.recover(block)
        options.events.verified?.(contents.lastIndex)
        // The body is copied, because it is a view of all the bytes that were read with it.
        if (block.kind === 'configuration') configurations.push({ ...block, body: block.body.slice() })
      },
      onEnd: (missing) => {
        // A corrupt snapshot can be ignored only if the log has its entries. A snapshot from a leader may be this member's only
        // copy.
        if (corrupt !== undefined && !contents.holds(corrupt)) throw corrupt.error
        if (missing !== undefined && !options.isReplicated) throw missing
      },
    })

    if (torn !== undefined) {
      const { file, offset, index } = torn
      // This is normal after a crash, and nothing that was acknowledged is lost.
      logger.info(
        `${file} ended with an unfinished write, which was removed: ${torn.bytes} bytes at offset ${offset}, entry ${index}`,
      )
    }

    const files = new SegmentFiles(directory, segments)
    const isBehindSnapshot = !contents.holds(newest)
    try {
      if (missingSegment !== undefined) {
        if (files.count === 0) throw missingSegment
      } else if (files.count === 0)
        await files.add({ firstIndex: newest.index + 1, generation: files.generation, previousTerm: newest.term }, 0)
      else if (isBehindSnapshot) {
        cover('segmented-log.reset-to-snapshot')
        await files.reset(newest)
      } else await files.markNewest()

      if (isBehindSnapshot) restart(newest)
    } catch (error) {
      await files.close()
      throw error
    }

    const entries = contents.lastIndex - contents.start.index
    const recovery = { configurations, entries, ...(torn && { torn }), ...(missingSegment && { missingSegment }) }
    const log = new SegmentedLog(directory, options, contents, files, recovery)
    if (missingSegment !== undefined) log.awaitMissingSegment(isBehindSnapshot)
    return log
  }

  get start(): LogPosition {
    return this.contents.start
  }

  get lastIndex(): LogIndex {
    return this.contents.lastIndex
  }

  get lastTerm(): Term {
    return this.contents.lastTerm
  }

  get lastTime(): number {
    return this.contents.lastTime
  }

  get syncedIndex(): LogIndex {
    return this.contents.syncedIndex
  }

  /** How many bytes of blocks fit into the files that the log has already. */
  get freeBytes(): number {
    return this.files.freeBytes
  }

  /** Size of the spare files beyond the one for the next segment. */
  get surplusBytes(): number {
    return this.files.surplusBytes
  }

  /** Bytes of the blocks that were appended, and are not in the files yet. */
  get unwrittenBytes(): number {
    return this.queue.unwrittenBytes
  }

  /** Whether a block waits until the disk has space for it. */
  get isWaitingForSpace(): boolean {
    return this.files.isWaitingForSpace
  }

  /**
   * Fails the log if another program has removed or truncated one of its files. Otherwise the log would keep acknowledging
   * entries that vanish when the process ends.
   */
  async checkFiles(): Promise<void> {
    if (this.closing !== undefined) return

    const path = await this.files.findCorruption()
    if (path !== undefined) this.fail(new Error(`another program removed or truncated ${path}`))
  }

  /** Gives back the disk space of spare files that the log no longer needs. */
  async trimSpares(): Promise<void> {
    if (!this.isClosing) await this.files.trimSpares()
  }

  /** Fails the log permanently, as a failed write does. */
  fail(error: Error): void {
    this.queue.watch(Promise.reject(error))
  }

  get isClosing(): boolean {
    return this.closing !== undefined
  }

  get bytesOnDisk(): number {
    return this.files.bytes
  }

  bytesFrom(index: LogIndex): number {
    return this.contents.isResetAhead || index > this.writer.writtenIndex ? 0 : this.files.bytesFrom(index)
  }

  spaceFrom(index: LogIndex): number {
    const bytes = this.bytesFrom(index)
    return bytes === 0 ? 0 : bytes + this.files.emptyBytesFrom(index)
  }

  term(index: LogIndex): Term {
    return this.contents.termAt(index)
  }

  termRuns(): readonly TermRun[] {
    return this.contents.termRuns()
  }

  append(block: Block): void {
    this.giveUpMissingSegment?.()

    // Read the term now, because the log may have changed by the time the queue writes the block.
    const previousTerm = this.contents.lastTerm
    this.contents.append(block)
    this.queue.add({ type: 'append', block, previousTerm })
  }

  truncate(fromIndex: LogIndex): void {
    assert(fromIndex > this.start.index, 'only entries of the log are truncated')
    if (fromIndex > this.lastIndex) return

    this.giveUpMissingSegment?.()
    this.contents.truncate(fromIndex)
    this.queue.add({ type: 'truncate', fromIndex })
  }

  compact(throughIndex: LogIndex): void {
    const { contents, files } = this
    assert(throughIndex <= this.lastIndex, 'a snapshot covers only entries of the log')
    // Closing would not wait for these removals, so they could hit the next owner of the directory.
    if (this.isClosing) return
    // While a reset is pending, skip compaction: the files still belong to the old log, and the reset removes them anyway.
    if (contents.isResetAhead || this.giveUpMissingSegment !== undefined) return

    // Stop before entries that a pending truncation will replace: their segments cannot serve as the new start of the log.
    const removal = files.compact(Math.min(throughIndex, contents.filesAgreeThrough))
    if (removal === undefined) return

    contents.compact({ index: files.first.firstIndex - 1, term: files.first.previousTerm })
    this.queue.watch(removal)
  }

  reset(start: LogPosition): void {
    assert(start.index >= this.start.index, 'a snapshot does not take entries back')
    this.giveUpMissingSegment?.()
    this.contents.reset(start)
    this.queue.add({ type: 'reset', start })
  }

  wait(work: () => Promise<void>): void {
    this.queue.add({ type: 'wait', work })
  }

  sync(done: SyncCallback): void {
    this.queue.add({ type: 'sync', done })
  }

  recent(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex = this.lastIndex): readonly Block[] | undefined {
    return this.contents.recent(fromIndex, maxBytes, throughIndex)
  }

  read(fromIndex: LogIndex, maxBytes: number, throughIndex: LogIndex = this.lastIndex): Promise<readonly Block[]> {
    return this.reader.read(fromIndex, maxBytes, throughIndex)
  }

  evictBefore(index: LogIndex): void {
    this.contents.evictBefore(index)
  }

  close(): Promise<void> {
    this.closing ??= this.queue.close().finally(() => this.files.close())
    return this.closing
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Postpones the work of opening that changes the files, until a leader changes the log. */
  private awaitMissingSegment(isBehindSnapshot: boolean): void {
    this.writer.writesMarks = false
    this.giveUpMissingSegment = () => {
      this.giveUpMissingSegment = undefined
      if (isBehindSnapshot) this.reset(this.start)

      this.wait(async () => {
        await this.files.markNewest()
        this.writer.writesMarks = true
      })
    }
  }
}
