import type { Context, LogIndex } from '@copycat/utils'
import type { AcknowledgedEntry, Block, HardState, LogPosition } from '@copycat/raft-types'
import type { Checksum } from './checksum.ts'
import { onDisk, StorageCorruptionError } from './errors.ts'
import type { TornWrite } from './log/log.ts'
import { beforeFirst } from './log/log-contents.ts'
import { recoverLog, type SnapshotsOfLog } from './log/log-recovery.ts'
import { parseSegmentFileName } from './log/segment-format.ts'
import { AcknowledgedFile } from './member/acknowledged-file.ts'
import { readIdentity } from './member/identity-file.ts'
import type { Identity } from './member/member-storage.ts'
import { newestOf } from './member/meta-file.ts'
import { decodeMetaSlot, slotBytes, slotDistance } from './member/meta-slot.ts'
import { lockOwner } from './node/lock-file.ts'
import { ReadOnlyFileSystem } from './node/read-only-file-system.ts'
import { newestFirst } from './snapshot/snapshot-format.ts'
import { findSnapshots } from './snapshot/snapshot-recovery.ts'
import { checkHasLog, findStoredState, missingIdentityError, missingMetaError } from './member/required-files.ts'

/** How often the directory is read before corruption is reported. A running member's changes can look like corruption. */
const maxAttempts = 4

/** A snapshot in the directory of a member. */
export interface InspectedSnapshot extends LogPosition {
  readonly path: string
  /** Bytes of the file. */
  readonly size: number
  readonly isWhole: boolean
}

/** The entries of a log that can be read. */
export interface InspectedLog {
  /** The entry just before the first one of the log. */
  readonly start: LogPosition
  /** Its last entry; {@link start} when it has none. A member would start with this one. */
  readonly last: LogPosition
  /** Logged time (the leader's timestamp) of the last entry; 0 if the log is empty. */
  readonly lastTime: number
  /** Bytes of all blocks. */
  readonly bytes: number
}

/** What the directory of a member holds. */
export interface DirectoryReport {
  /** Id of the process that holds the directory's lock; undefined if none does. */
  readonly pid: number | undefined
  /** Undefined: the file is missing or corrupt. Then nothing else can be verified. */
  readonly identity: Identity | undefined
  /** Term and vote; undefined: they are missing or corrupt. */
  readonly hardState: HardState | undefined
  /** Entries that servers of the cluster have acknowledged, as far as this member knows. */
  readonly acknowledged: readonly AcknowledgedEntry[]
  /** Newest first. */
  readonly snapshots: readonly InspectedSnapshot[]
  readonly log: InspectedLog
  /** An unfinished write at the end of the log. It does no harm. */
  readonly torn: TornWrite | undefined
  /** One error for each corruption that was found. The log is read only up to its first corrupt block. */
  readonly corruption: readonly StorageCorruptionError[]
}

/** Options of `inspectDirectory`. */
export interface InspectionOptions {
  readonly context: Pick<Context, 'checksum'>
  /**
   * The files to read, such as those of `salvageDirectory`.
   * @default the files as they are
   */
  readonly fileSystem?: ReadOnlyFileSystem
  /**
   * Called before the first block. A second call means that the log is read again from its start: discard the blocks received so
   * far.
   */
  readonly onStart?: () => void
  /** Called for every block, in order. The block is valid until the call returns. */
  readonly onBlock?: (block: Block) => void
  /** Called with the first chunk of the newest snapshot, if that is complete, before the log begins. */
  readonly onSnapshot?: (firstChunk: Uint8Array) => void
  /**
   * Called for each complete snapshot, newest first, before the log is read. The snapshot is readable until the promise settles.
   */
  readonly readSnapshot?: (snapshot: { chunks(): AsyncIterable<Uint8Array> }) => Promise<void>
}

/**
 * Reads and verifies everything in the directory of a member, which may be running. Changes nothing in it, and takes no lock.
 * @throws (rejects) {StorageMismatchError} when a newer version has written it. {StorageFailedError} when it cannot be read.
 */
export function inspectDirectory(directory: string, options: InspectionOptions): Promise<DirectoryReport> {
  return onDisk(directory, 'cannot be read', async () => {
    for (let attempt = 1; ; attempt++) {
      const pid = (await lockOwner(`${directory}/lock`))?.pid
      const isLast = pid === undefined || attempt === maxAttempts

      try {
        const report = await new Inspection(directory, options).run(pid)
        if (isLast || report.corruption.length === 0) return report
      } catch (error) {
        if (isLast) throw error
      }
    }
  })
}

/** Reads a directory once. */
class Inspection {
  private readonly directory: string
  private readonly options: InspectionOptions
  private readonly files: ReadOnlyFileSystem
  private readonly checksum: Checksum
  private readonly corruption: StorageCorruptionError[] = []

  constructor(directory: string, options: InspectionOptions) {
    this.directory = directory
    this.options = options
    this.files = options.fileSystem ?? new ReadOnlyFileSystem()
    this.checksum = (bytes, seed) => options.context.checksum(bytes, seed)
  }

  async run(pid: number | undefined): Promise<DirectoryReport> {
    const { files, directory, corruption } = this
    const { context } = this.options

    const identity = await this.collect(undefined, () => readIdentity(files, directory, context))
    const hardState = await this.collect(undefined, () => this.readHardState())
    const acknowledged = await AcknowledgedFile.open(files, directory, context)
    await acknowledged.close()

    await this.collect(undefined, () => this.checkRequiredFiles(identity, hardState))
    const snapshots = await this.readSnapshots(identity?.bootstrap?.clusterId)
    const log = await this.readLog(identity, snapshots.ofLog, pid !== undefined)

    // Only a snapshot from a leader may become durable before its term does. A running member's log is read later than its term.
    const { start, last } = log.log
    if (pid === undefined && last.index > start.index && last.term > (hardState?.currentTerm ?? Infinity)) {
      const problem = `it says term ${hardState!.currentTerm}, but the log has entries of term ${last.term}`
      corruption.push(new StorageCorruptionError(`${directory}/meta`, 0, 0, problem))
    }

    return { pid, identity, hardState, acknowledged: acknowledged.entries, snapshots: snapshots.found, ...log, corruption }
  }

  /** Runs a part of the inspection. If it finds corruption, records that and returns `otherwise`. */
  private async collect<T>(otherwise: T, part: () => Promise<T>): Promise<T> {
    try {
      return await part()
    } catch (error) {
      if (!(error instanceof StorageCorruptionError)) throw error
      this.corruption.push(error)
      return otherwise
    }
  }

  private async checkRequiredFiles(identity: Identity | undefined, hardState: HardState | undefined): Promise<undefined> {
    const { files, directory } = this
    const names = await files.list(directory)
    const stored = await findStoredState(files, directory)

    if (stored.hasState && !names.includes('identity')) throw missingIdentityError(directory)
    if ((stored.hasState || identity?.bootstrap !== undefined) && !names.includes('meta')) throw missingMetaError(directory)
    if (hardState !== undefined) checkHasLog(directory, stored, hardState)
  }

  private async readHardState(): Promise<HardState | undefined> {
    const { files, directory, checksum } = this
    if (!(await files.list(directory)).includes('meta')) return undefined

    const path = `${directory}/meta`
    const file = await files.open(path)
    try {
      const offsets = [0, slotDistance]
      const contents = [await file.read(0, slotBytes), await file.read(slotDistance, slotBytes)]
      const slots = contents.map((bytes) => decodeMetaSlot(path, bytes, checksum))

      for (const [index, slot] of slots.entries()) {
        if (slot === undefined)
          this.corruption.push(new StorageCorruptionError(path, offsets[index]!, 0, 'this copy of the term and vote is corrupt'))
      }
      return newestOf(slots)?.hardState
    } finally {
      await file.close()
    }
  }

  private async readSnapshots(
    clusterId: string | undefined,
  ): Promise<{ readonly found: InspectedSnapshot[]; readonly ofLog: SnapshotsOfLog }> {
    if (clusterId === undefined) return { found: [], ofLog: { newest: beforeFirst, corrupt: undefined } }

    const { files, directory, checksum } = this
    const { whole, corrupt } = await findSnapshots({ fileSystem: files, path: `${directory}/snapshots`, clusterId, checksum })
    const found = corrupt.map(({ path, index, term, size }) => ({ path, index, term, size, isWhole: false }))
    this.corruption.push(...corrupt.map(({ error }) => error))

    for (const snapshot of whole) {
      const { path, index, term, size } = snapshot
      const isWhole = await this.collect(false, async () => {
        await snapshot.verify()
        const chunksOfNewest = snapshot === whole[0] ? snapshot.chunks() : []
        for await (const chunk of chunksOfNewest) {
          this.options.onSnapshot?.(chunk)
          break
        }
        await this.options.readSnapshot?.(snapshot)
        return true
      }).finally(() => snapshot.close())
      found.push({ path, index, term, size, isWhole })
    }

    const newest = whole[0] ?? beforeFirst
    const newer = corrupt[0] !== undefined && corrupt[0].index > newest.index ? corrupt[0] : undefined
    return { found: found.sort(newestFirst), ofLog: { newest, corrupt: newer } }
  }

  private async readLog(
    identity: Identity | undefined,
    snapshots: SnapshotsOfLog,
    isRunning: boolean,
  ): Promise<Pick<DirectoryReport, 'log' | 'torn'>> {
    const { onStart, onBlock } = this.options
    let log: InspectedLog = { start: beforeFirst, last: beforeFirst, lastTime: 0, bytes: 0 }
    if (identity?.bootstrap === undefined) return { log, torn: undefined }

    const { files: fileSystem, checksum } = this
    const path = `${this.directory}/log`
    const owner = { clusterId: identity.bootstrap.clusterId, memberId: identity.memberId, incarnation: identity.incarnation }
    if (isRunning) await this.freezeEnd(path)

    const { newest } = snapshots
    let holdsSnapshot = false

    const torn = await this.collect(undefined, async () => {
      const recovered = await recoverLog({ fileSystem, path, owner, checksum }, snapshots, {
        onStart: (start) => {
          log = { start, last: start, lastTime: 0, bytes: 0 }
          holdsSnapshot = start.index > newest.index || (start.index === newest.index && start.term === newest.term)
          onStart?.()
        },
        onBlock: (block) => {
          const last: LogIndex = block.firstIndex + block.count - 1
          log = { ...log, last: { index: last, term: block.term }, lastTime: block.time, bytes: log.bytes + block.body.length }
          if (block.firstIndex <= newest.index && newest.index <= last) holdsSnapshot = block.term === newest.term
          onBlock?.(block)
        },
        onEnd: () => {},
      })

      for (const { file } of recovered.segments) await file.close()
      if (recovered.missingSegment !== undefined) throw recovered.missingSegment
      return recovered.torn
    })

    // A member drops a log that ends before its newest snapshot, or that belongs to another history.
    if (!holdsSnapshot && newest.index > 0) {
      const end = { index: newest.index, term: newest.term }
      log = { start: end, last: end, lastTime: 0, bytes: 0 }
    }

    return { log, torn }
  }

  /** Copies the newest segment into memory, because the running member appends to it while it is being verified. */
  private async freezeEnd(path: string): Promise<void> {
    const names = (await this.files.list(path)).filter((name) => parseSegmentFileName(name) !== undefined).sort()
    const newest = names.at(-1)
    if (newest !== undefined) await this.files.freeze(`${path}/${newest}`)
  }
}
