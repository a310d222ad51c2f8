import type { Context, LogIndex } from '@copycat/utils'
import { StorageCorruptionError } from '../errors.ts'
import type { Log } from '../log/log.ts'
import type { MemberDirectory } from '../member/member-directory.ts'
import { encodeBody, type StoredEntry } from './entry-format.ts'
import { type Batches, KeptEntries } from './kept-entries.ts'

const clusterId = '0'.repeat(32)

/** There are no elections, so all entries have the same term. */
const term = 1

/** Bytes that an iteration or the cleaner reads at a time. */
export const batchBytes: number = 1024 * 1024

/** The entries in the files of a commit log, cleaned or not: first the kept entries, and then those in the segments. */
export class EntryFiles {
  /** Resolves when all appends and truncations so far are durable. */
  lastSync: Promise<void> = Promise.resolve()
  private readonly member: MemberDirectory
  private readonly log: Log
  private readonly kept: KeptEntries
  private readonly context: Context

  private constructor(member: MemberDirectory, log: Log, kept: KeptEntries, context: Context) {
    this.member = member
    this.log = log
    this.kept = kept
    this.context = context
  }

  static async open(member: MemberDirectory, context: Context): Promise<EntryFiles> {
    const { memberId, incarnation } = member.identity
    await member.storeBootstrap({ clusterId, members: [{ id: memberId, incarnation }] })

    const log = await member.openLog()
    const kept = await KeptEntries.open(member.snapshots, context)
    const files = new EntryFiles(member, log, kept, context)
    files.checkIntegrity()

    // A crash may have left both copies of the kept entries, and no space for anything else.
    if (files.hasCleanedFormat) await files.removeCoveredFiles()
    return files
  }

  get hasCleanedFormat(): boolean {
    return this.member.identity.compactedIndex !== undefined
  }

  /** The last entry whose compaction is durable. */
  get compactedIndex(): LogIndex {
    return this.member.identity.compactedIndex ?? this.keptIndex
  }

  /** The last index that the file of kept entries covers. */
  get keptIndex(): LogIndex {
    return this.kept.throughIndex
  }

  get syncedIndex(): LogIndex {
    return this.log.syncedIndex
  }

  get lastIndex(): LogIndex {
    return this.log.lastIndex
  }

  has(index: LogIndex): boolean {
    return index <= this.lastIndex && this.skipHoles(index) === index
  }

  /** The first index from `index` on that was not removed. */
  skipHoles(index: LogIndex): LogIndex {
    return this.kept.skipHoles(index)
  }

  /** Bytes that the entries from `index` on take up. */
  bytesFrom(index: LogIndex): number {
    return this.kept.bytesFrom(index) + this.log.bytesFrom(Math.max(index, this.keptIndex + 1))
  }

  /**
   * Reads about `maxBytes` of entries. The result may be empty if they were moved or removed meanwhile.
   * @param throughIndex where to stop in the segments.
   */
  read(fromIndex: LogIndex, maxBytes: number, throughIndex?: LogIndex): Promise<readonly StoredEntry[]> {
    if (fromIndex <= this.keptIndex) return this.kept.read(fromIndex, maxBytes)
    return this.log.read(fromIndex, maxBytes, throughIndex)
  }

  append(entry: Uint8Array): Promise<void> {
    const body = encodeBody(entry)
    const bodyCrc = this.context.checksum(body)
    this.log.append({ kind: 'commands', firstIndex: this.lastIndex + 1, count: 1, term, time: 0, body, bodyCrc })
    return this.sync()
  }

  truncate(fromIndex: LogIndex): Promise<void> {
    this.log.truncate(fromIndex)
    return this.sync()
  }

  /** Raises {@link compactedIndex} to `index`, and switches to the format of a cleaned log. */
  async storeCompactedIndex(index: LogIndex): Promise<void> {
    if (this.hasCleanedFormat && index <= this.compactedIndex) return
    await this.member.storeCompactedIndex(Math.max(index, this.compactedIndex))
  }

  /** Atomically replaces the entries up to `throughIndex`, which must be durable, by `survivors`. Calls must not overlap. */
  replace(throughIndex: LogIndex, survivors?: Batches): Promise<void> {
    return this.kept.replace({ index: throughIndex, term }, survivors)
  }

  /** Removes what {@link replace} has made obsolete. */
  removeCoveredFiles(): Promise<void> {
    this.log.compact(this.keptIndex)
    this.log.evictBefore(this.keptIndex + 1)
    return this.member.snapshots.retain(1)
  }

  private sync(): Promise<void> {
    this.lastSync = new Promise((resolve, reject) => this.log.sync((error) => (error === undefined ? resolve() : reject(error))))
    return this.lastSync
  }

  private checkIntegrity(): void {
    const { snapshots, location } = this.member

    // Recovery ignores a corrupt snapshot if the segments still cover it, which would bring reclaimed entries back.
    const { corrupt } = snapshots.ofLog
    if (this.hasCleanedFormat && corrupt !== undefined) throw corrupt.error

    const hidesKeptEntries = !this.hasCleanedFormat && this.kept.bytesFrom(0) > 0
    const hidesNewEntries = this.compactedIndex > this.lastIndex
    if (hidesKeptEntries || hidesNewEntries)
      throw new StorageCorruptionError(`${location}/identity`, 0, 0, 'the file does not match the entries of the log')
  }
}
