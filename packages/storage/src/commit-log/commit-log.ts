import { checkInteger, ClosedError, ConfigurationError, type LogIndex, SystemContext, warningLogger } from '@copycat/utils'
import { commitLogMemberId } from '../member/identity-file.ts'
import { MemberDirectory } from '../member/member-directory.ts'
import { Readers } from '../readers.ts'
import { directoryOptions, resolveStorageOptions, type StorageOptions } from '../storage.ts'
import { Cleaner } from './cleaner.ts'
import { batchBytes, EntryFiles } from './entry-files.ts'
import { decodeBody } from './entry-format.ts'

/**
 * A durable log of byte arrays in a directory, for use without a cluster. Entries are numbered from 1. Changes take effect in the
 * order of the calls, and readers see them at once; they are on disk when their promise resolves.
 *
 * After a `StorageFailedError` from {@link append} or {@link truncate}, close the log and open it again to see what it holds.
 *
 * @example
 * ```ts
 * const log = await CommitLog.open({ directory: 'data/orders' })
 * const index = await log.append(Buffer.from('placed'))
 * const entry = await log.get(index)
 * await log.close()
 * ```
 */
export class CommitLog implements AsyncDisposable {
  private readonly member: MemberDirectory
  private readonly files: EntryFiles
  private readonly cleaner: Cleaner
  private readonly readers = new Readers()
  /** Tells an iteration that the entries it has read ahead may have been replaced. */
  private truncations = 0
  private closing: Promise<void> | undefined

  private constructor(member: MemberDirectory, files: EntryFiles, cleaner: Cleaner) {
    this.member = member
    this.files = files
    this.cleaner = cleaner
  }

  /**
   * Opens the log in a directory, or creates it. The directory stays locked until {@link close}. An entry that a crash left
   * half written is removed.
   * @throws (rejects) {ConfigurationError} {StorageLockedError} {StorageCorruptionError} {StorageFailedError};
   * {StorageMismatchError} if the directory belongs to a server.
   */
  static async open(options: StorageOptions): Promise<CommitLog> {
    const context = new SystemContext()
    const owner = { memberId: commitLogMemberId, context, logger: warningLogger() }
    const settings = directoryOptions(resolveStorageOptions(options), owner)
    const member = await MemberDirectory.open(settings)

    try {
      const files = await EntryFiles.open(member, context)
      return new CommitLog(member, files, new Cleaner(files, member, settings))
    } catch (error) {
      await member.close().catch(() => undefined)
      throw error
    }
  }

  /** The index of the first entry that was not compacted. It is `lastIndex + 1` if there is none. Cleaning doesn't change it. */
  get firstIndex(): LogIndex {
    return this.cleaner.compactedIndex + 1
  }

  /** The index of the last entry, even if it was cleaned or is not on disk yet. It is 0 in a new log. */
  get lastIndex(): LogIndex {
    return this.files.lastIndex
  }

  /**
   * Appends a copy of `entry`, and resolves with its index when it is on disk. Calls that overlap share one sync of the file. On
   * a full disk, the call may wait until there is space.
   * @throws (rejects) {StorageFailedError} {ClosedError}
   */
  async append(entry: Uint8Array): Promise<LogIndex> {
    this.checkOpen()
    if (!ArrayBuffer.isView(entry) || entry.length !== entry.byteLength)
      throw new ConfigurationError('entry', entry, 'must be a Uint8Array')

    const index = this.lastIndex + 1
    await this.files.append(entry)
    return index
  }

  /**
   * Returns a copy of the entry at `index`, or `undefined` if there is none, or if it was cleaned or compacted.
   * @throws (rejects) {StorageError} if the file is corrupt or cannot be read; {ClosedError}
   */
  async get(index: LogIndex): Promise<Uint8Array | undefined> {
    this.checkOpen()
    checkInteger('index', index, 0)
    if (!this.cleaner.isLive(index)) return undefined

    return this.readers.track(async () => {
      // The read misses the entry if the cleaner moves it at the same time.
      while (this.files.has(index)) {
        const [entry] = await this.files.read(index, 1, index)
        if (entry?.firstIndex === index) return decodeBody(entry.body)
      }
      return undefined
    })
  }

  /**
   * Yields the index and a copy of each entry, in ascending order. It reads in batches, so it is much faster than {@link get} in
   * a loop. You may change the log meanwhile: each step yields the next entry that the log has at that moment.
   * @param fromIndex where to start. The default is the beginning of the log.
   * @throws (rejects) {ConfigurationError} if `fromIndex` is not an index; and as {@link get}.
   */
  async *entries(fromIndex: LogIndex = 1): AsyncIterableIterator<[index: LogIndex, entry: Uint8Array]> {
    checkInteger('entries(fromIndex)', fromIndex, 0)

    for (let next = fromIndex; ;) {
      this.checkOpen()
      const start = this.files.skipHoles(Math.max(next, this.firstIndex))
      if (start > this.lastIndex) return

      const { truncations } = this
      const batch = await this.readers.track(() => this.files.read(start, batchBytes))

      for (const { firstIndex: index, body } of batch) {
        this.checkOpen()
        if (truncations !== this.truncations) break

        next = index + 1
        if (this.cleaner.isLive(index)) yield [index, decodeBody(body)]
      }
    }
  }

  /**
   * Hides the entry at `index` at once. The others keep their indexes. Nothing happens if the entry is already gone, or if
   * `index` is 0. Once half of the log's bytes are cleaned, they are removed from the disk in the background. Until that or
   * {@link reclaim} has happened, cleaned entries return when the log is opened again.
   *
   * An entry never leaves the disk before those that were cleaned earlier, nor before all appends that preceded this call are
   * durable.
   * @throws {ConfigurationError} unless `index` is an integer from 0 to {@link lastIndex}; {ClosedError}
   */
  clean(index: LogIndex): void {
    this.checkOpen()
    checkInteger('clean(index)', index, 0, this.lastIndex)

    this.cleaner.clean(index)
  }

  /**
   * Removes the entries that were cleaned so far, so that they never return. This copies all other entries before the last
   * cleaned one, and needs disk space for them. Appends and reads go on meanwhile. Space is freed a segment file at a time.
   * @throws (rejects) {StorageFailedError} {StorageCorruptionError} {ClosedError}. A failed call loses nothing.
   */
  async reclaim(): Promise<void> {
    this.checkOpen()
    await this.cleaner.reclaim()
  }

  /**
   * Removes the entry at `fromIndex` and all later ones. The next entry that is appended takes the place of the first of them.
   * @throws (rejects) {ConfigurationError} if `fromIndex` is before {@link firstIndex}, or at or before a cleaned entry;
   * {StorageFailedError} {ClosedError}
   */
  async truncate(fromIndex: LogIndex): Promise<void> {
    this.checkOpen()
    checkInteger('fromIndex', fromIndex, this.firstIndex)

    const { highestIndex } = this.cleaner
    if (fromIndex <= highestIndex)
      throw new ConfigurationError('truncate(fromIndex)', fromIndex, `must be after the last cleaned entry (${highestIndex})`)

    this.truncations += 1
    await this.files.truncate(fromIndex)
  }

  /**
   * Removes the entry at `throughIndex` and all earlier ones. The others keep their indexes. Disk space is freed a segment file
   * at a time.
   * @throws (rejects) {ConfigurationError} if `throughIndex` is after {@link lastIndex}; {StorageFailedError} {ClosedError}
   */
  async compact(throughIndex: LogIndex): Promise<void> {
    this.checkOpen()
    checkInteger('throughIndex', throughIndex, 0, this.lastIndex)

    await this.cleaner.compact(throughIndex)
  }

  /** Finishes all changes and any removal of cleaned entries that has begun, closes the files and unlocks the directory. */
  close(): Promise<void> {
    this.closing ??= Promise.all([this.cleaner.close(), this.readers.waitUntilGone()]).then(() => this.member.close())
    return this.closing
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  private checkOpen(): void {
    if (this.closing !== undefined) throw new ClosedError('the log was closed', { outcome: 'not-applied' })
  }
}
