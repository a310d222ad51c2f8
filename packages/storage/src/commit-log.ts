import {
  checkInteger,
  ClosedError,
  ConfigurationError,
  type Context,
  type LogIndex,
  SystemContext,
  warningLogger,
} from '@copycat/utils'
import type { Log } from './log/log.ts'
import type { MemberStorage } from './member/member-storage.ts'
import { Storage, type StorageOptions } from './storage.ts'

/** No server can have this id, so a server and a commit log reject each other's directories. */
const memberId = 0
const clusterId = '0'.repeat(32)
/** There are no elections, so all entries have the same term. */
const term = 1
/** In a block, each entry starts with its length. */
const lengthBytes = 4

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
  private readonly member: MemberStorage
  private readonly log: Log
  private readonly context: Context
  private compactedIndex: LogIndex
  /** Resolves when all compactions so far have finished. It never rejects. */
  private compactions: Promise<unknown> = Promise.resolve()
  private closing: Promise<void> | undefined

  private constructor(member: MemberStorage, log: Log, context: Context) {
    this.member = member
    this.log = log
    this.context = context
    this.compactedIndex = this.snapshotIndex
  }

  /**
   * Opens the log in a directory, or creates it. The directory stays locked until {@link close}. An entry that a crash left
   * half written is removed.
   * @throws (rejects) {ConfigurationError} {StorageLockedError} {StorageCorruptionError} {StorageFailedError};
   * {StorageMismatchError} if the directory belongs to a server.
   */
  static async open(options: StorageOptions): Promise<CommitLog> {
    const context = new SystemContext()
    const member = await new Storage(options).open({ memberId, context, logger: warningLogger() })
    try {
      await member.storeBootstrap({ clusterId, members: [{ id: memberId, incarnation: member.identity.incarnation }] })
      return new CommitLog(member, await member.openLog(), context)
    } catch (error) {
      await member.close().catch(() => undefined)
      throw error
    }
  }

  /** The index of the first entry that was not compacted. It is `lastIndex + 1` if the log is empty. */
  get firstIndex(): LogIndex {
    return this.compactedIndex + 1
  }

  /** The index of the last entry, even if it is not on disk yet. It is 0 in a new log. */
  get lastIndex(): LogIndex {
    return this.log.lastIndex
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

    const body = new Uint8Array(lengthBytes + entry.length)
    new DataView(body.buffer).setUint32(0, entry.length, true)
    body.set(entry, lengthBytes)

    const firstIndex = this.lastIndex + 1
    this.log.append({ kind: 'commands', firstIndex, count: 1, term, time: 0, body, bodyCrc: this.context.checksum(body) })
    await this.sync()
    return firstIndex
  }

  /**
   * Returns a copy of the entry at `index`, or `undefined` if that is before {@link firstIndex} or after {@link lastIndex}.
   * @throws (rejects) {StorageError} if the file is corrupt or cannot be read; {ClosedError}
   */
  async get(index: LogIndex): Promise<Uint8Array | undefined> {
    this.checkOpen()
    checkInteger('index', index, 0)
    if (index < this.firstIndex) return undefined

    const [block] = await this.log.read(index, 1, index)
    return block === undefined ? undefined : new Uint8Array(block.body.subarray(lengthBytes))
  }

  /**
   * Removes the entry at `fromIndex` and all later ones. The next entry that is appended takes the place of the first of them.
   * @throws (rejects) {ConfigurationError} if `fromIndex` is before {@link firstIndex}; {StorageFailedError} {ClosedError}
   */
  async truncate(fromIndex: LogIndex): Promise<void> {
    this.checkOpen()
    checkInteger('fromIndex', fromIndex, this.firstIndex)

    this.log.truncate(fromIndex)
    await this.sync()
  }

  /**
   * Removes the entry at `throughIndex` and all earlier ones. The others keep their indexes. Disk space is freed a segment file
   * at a time.
   * @throws (rejects) {ConfigurationError} if `throughIndex` is after {@link lastIndex}; {StorageFailedError} {ClosedError}
   */
  async compact(throughIndex: LogIndex): Promise<void> {
    this.checkOpen()
    checkInteger('throughIndex', throughIndex, 0, this.lastIndex)

    // Set at once, and kept after a failure: a truncation must never reach below a snapshot that may be on disk.
    this.compactedIndex = Math.max(this.compactedIndex, throughIndex)
    const compacted = this.compactions.then(() => this.compactFiles(throughIndex))
    this.compactions = compacted.catch(() => undefined)
    await compacted
  }

  /** Finishes all changes, closes the files and unlocks the directory. */
  close(): Promise<void> {
    this.closing ??= this.compactions.then(() => this.member.close())
    return this.closing
  }

  /** Calls {@link close} at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  private get snapshotIndex(): LogIndex {
    return this.member.snapshots.stored[0]?.index ?? 0
  }

  /** Recovery treats missing segments as corruption unless a snapshot covers them, so an empty one marks where the log starts. */
  private async compactFiles(index: LogIndex): Promise<void> {
    const { snapshots } = this.member
    if (index > this.snapshotIndex) {
      // Only if necessary: on a full disk, later entries may be waiting for the space that this call frees.
      if (index > this.log.syncedIndex) await this.sync()
      const writer = await snapshots.create({ index, term })
      await writer.publish()
    }

    this.log.compact(index)
    await snapshots.retain(1)
  }

  private sync(): Promise<void> {
    return new Promise((resolve, reject) => this.log.sync((error) => (error === undefined ? resolve() : reject(error))))
  }

  private checkOpen(): void {
    if (this.closing !== undefined) throw new ClosedError('the log was closed', { outcome: 'not-applied' })
  }
}
