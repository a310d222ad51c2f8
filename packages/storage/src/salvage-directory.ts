import { type Context, silentLogger } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import type { Checksum } from './checksum.ts'
import { publishFile } from './durable-files.ts'
import { onDisk, StorageCorruptionError } from './errors.ts'
import type { File } from './file-system.ts'
import { readSegmentOwner, recoverLog } from './log/log-recovery.ts'
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  type LogOwner,
  parseSegmentFileName,
  segmentFileName,
  segmentHeaderBytes,
} from './log/segment-format.ts'
import { readIdentity, writeIdentity } from './member/identity-file.ts'
import { MetaFile } from './member/meta-file.ts'
import { ReadOnlyFileSystem } from './node/read-only-file-system.ts'
import { findSnapshots } from './snapshot/snapshot-recovery.ts'
import { findMissingSegment, listMarkers, readMarker } from './log/newest-segment.ts'

/** A view of a damaged directory that can be opened. */
export interface SalvagedDirectory {
  /** Shows the real files with the repairs, which exist only in memory. */
  readonly fileSystem: ReadOnlyFileSystem
  /** One sentence for each repair, which says what was wrong and what is dropped. */
  readonly repairs: readonly string[]
}

/**
 * Makes a stopped member's directory readable up to the first bad block of its log, without changing any file. The result is only
 * good for a backup: it has no term or vote, and may lack acknowledged entries.
 * @throws (rejects) {StorageCorruptionError} if no file says whose directory it is. {StorageMismatchError} {StorageFailedError}
 */
export function salvageDirectory(directory: string, context: Context): Promise<SalvagedDirectory> {
  return onDisk(directory, 'cannot be read', () => new Salvage(directory, context).run())
}

class Salvage implements SalvagedDirectory {
  readonly fileSystem = new ReadOnlyFileSystem()
  readonly repairs: string[] = []
  private readonly directory: string
  private readonly context: Context
  private readonly checksum: Checksum = (bytes, seed) => this.context.checksum(bytes, seed)

  constructor(directory: string, context: Context) {
    this.directory = directory
    this.context = context
  }

  async run(): Promise<SalvagedDirectory> {
    const { fileSystem, directory, context } = this
    const owner = await this.findOwner()
    if (owner === undefined) return this

    await fileSystem.unlink(`${directory}/meta`)
    const meta = await MetaFile.open({ fileSystem, directory, context, memberId: owner.memberId, logger: silentLogger }, true)
    await meta.close()

    const snapshot = await this.dropCorruptSnapshots(owner)
    await this.restoreSizes(owner)
    await this.giveUpMissingSegment(owner)

    for (;;) {
      const error = await this.findBadBlock(owner, snapshot)
      if (error === undefined) break
      await this.cutLog(error, snapshot)
    }

    const remaining = await this.listSegments()
    if (remaining.length === 0) await this.startLog(owner, snapshot)

    return this
  }

  /** Reads the identity, or rebuilds it from the header of a segment. Undefined if the member has never had a cluster. */
  private async findOwner(): Promise<LogOwner | undefined> {
    const { fileSystem, directory, context } = this
    const identity = await readIdentity(fileSystem, directory, context).catch(expectCorruption)
    if (identity !== undefined && !(identity instanceof Error))
      return identity.bootstrap && { ...identity, clusterId: identity.bootstrap.clusterId }

    for (const { path } of await this.listSegments()) {
      const owner = await readSegmentOwner(fileSystem, path, this.checksum)
      if (owner === undefined) continue

      const bootstrap = { clusterId: owner.clusterId, members: [{ id: owner.memberId, incarnation: owner.incarnation }] }
      await writeIdentity(fileSystem, directory, { ...owner, bootstrap, isReplicated: false }, context)
      this.repairs.push(`${directory}/identity is missing or corrupt, but it holds no data.`)
      return owner
    }

    if (identity !== undefined) throw identity
    return undefined
  }

  /** @returns where the newest intact snapshot ends. */
  private async dropCorruptSnapshots({ clusterId }: LogOwner): Promise<LogPosition> {
    const { fileSystem, directory, checksum } = this
    const { whole, corrupt } = await findSnapshots({ fileSystem, path: `${directory}/snapshots`, clusterId, checksum })

    const dropped = corrupt.map(({ path }) => path)
    let newest: LogPosition | undefined
    for (const snapshot of whole) {
      const result = await snapshot
        .verify()
        .catch(expectCorruption)
        .finally(() => snapshot.close())
      if (result instanceof Error) dropped.push(snapshot.path)
      else newest ??= snapshot
    }

    for (const path of dropped) {
      await fileSystem.unlink(path)
      this.repairs.push(`The snapshot ${path} is corrupt, and is not used.`)
    }

    return newest ?? { index: 0, term: 0 }
  }

  private async restoreSizes(owner: LogOwner): Promise<void> {
    for (const { path } of await this.listSegments())
      await this.withFile(path, async (file) => {
        const header = decodeSegmentHeader(await file.read(0, segmentHeaderBytes), owner, this.checksum)
        const size = await file.size()
        if (header === undefined || 'newer' in header || header.size === size) return

        await file.truncate(header.size)
        this.repairs.push(`${path} has ${size} bytes instead of ${header.size}, so any entries beyond its end are lost.`)
      })
  }

  private async giveUpMissingSegment(owner: LogOwner): Promise<void> {
    const { fileSystem, directory } = this
    const path = `${directory}/log`
    const segments = await this.listSegments()
    const missing = findMissingSegment(path, await readMarker({ fileSystem, path, owner }), segments)
    if (missing !== undefined && segments.length > 0)
      this.repairs.push(`The newest segment, ${missing.file}, is missing, so its entries are lost.`)

    for (const marker of await listMarkers(fileSystem, directory)) await fileSystem.unlink(`${directory}/${marker}`)
  }

  private async findBadBlock(owner: LogOwner, newest: LogPosition): Promise<StorageCorruptionError | undefined> {
    const { fileSystem, directory, checksum } = this
    try {
      const log = { fileSystem, path: `${directory}/log`, owner, checksum }
      const { segments } = await recoverLog(log, { newest, corrupt: undefined }, { onStart() {}, onBlock() {}, onEnd() {} })
      for (const { file } of segments) await file.close()
      return undefined
    } catch (error) {
      return expectCorruption(error)
    }
  }

  /** Drops the log from a bad block on. If the snapshot covers that block's whole segment, it drops the older part instead. */
  private async cutLog(error: StorageCorruptionError, snapshot: LogPosition): Promise<void> {
    const segments = await this.listSegments()
    const bad = segments.find(({ path }) => path === error.file)
    const repair = `${error.message}. The log is dropped from entry ${Math.max(error.index, snapshot.index + 1)} on.`
    if (bad === undefined || this.repairs.includes(repair)) throw error

    const later = segments.filter(({ firstIndex }) => firstIndex > bad.firstIndex)
    if (later.some(({ firstIndex }) => firstIndex <= snapshot.index + 1)) {
      for (const segment of segments) {
        if (!later.includes(segment)) await this.fileSystem.unlink(segment.path)
      }
      this.repairs.push(`${error.message}. A snapshot has these entries too.`)
      return
    }

    // Older generations of the bad segment go too, because their entries were replaced.
    for (const { path, firstIndex } of segments) {
      if (firstIndex >= bad.firstIndex && (path !== bad.path || error.offset === 0)) await this.fileSystem.unlink(path)
    }
    if (error.offset > 0) await this.withFile(bad.path, async (file) => file.allocate(await file.size(), error.offset))
    this.repairs.push(repair)
  }

  private async startLog(owner: LogOwner, { index, term }: LogPosition): Promise<void> {
    const header = { firstIndex: index + 1, previousTerm: term, generation: 1, size: segmentHeaderBytes }
    const path = `${this.directory}/log/${segmentFileName(header.firstIndex, header.generation)}`
    await publishFile(this.fileSystem, path, (file) => file.write(encodeSegmentHeader(header, owner, this.checksum), 0))
    this.repairs.push(`No log is left, so everything after entry ${index} is lost.`)
  }

  private async listSegments(): Promise<{ readonly path: string; readonly firstIndex: number; readonly generation: number }[]> {
    const folder = `${this.directory}/log`
    const names = await this.fileSystem.list(folder)
    return names.flatMap((name) => {
      const parsed = parseSegmentFileName(name)
      return parsed === undefined ? [] : [{ ...parsed, path: `${folder}/${name}` }]
    })
  }

  private async withFile<T>(path: string, use: (file: File) => Promise<T>): Promise<T> {
    const file = await this.fileSystem.open(path)
    return use(file).finally(() => file.close())
  }
}

/** Returns an error that reports corruption, and throws any other. */
function expectCorruption(error: unknown): StorageCorruptionError {
  if (error instanceof StorageCorruptionError) return error
  throw error
}
