import type { Context, Logger, MemberId } from '@copycat/utils'
import type { HardState } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import { messageOf, StorageCorruptionError, StorageFailedError, StorageMismatchError } from '../errors.ts'
import type { File, FileSystem } from '../file-system.ts'
import type { Checksum } from '../checksum.ts'
import { decodeMetaSlot, encodeMetaSlot, type MetaSlot, slotBytes, slotDistance } from './meta-slot.ts'
import { missingMetaError } from './required-files.ts'

/** The member whose term and vote are stored, its directory, and the services that are needed to write there. */
export interface MetaFileOptions {
  readonly fileSystem: FileSystem
  readonly directory: string
  readonly memberId: MemberId
  readonly context: Context
  readonly logger: Logger
}

/**
 * Term and vote, twice in one file. Each change is written and synced to one slot, and then to the other. Only then may this
 * member send a message that depends on them, so corruption of one slot can never bring back an older vote.
 *
 * A crash may tear the slot that is being written. So the file never writes to a slot unless the other one is durable: the change
 * with number `n` goes to slot `n % 2` first, which is the slot that the change before has written last.
 */
export class MetaFile {
  private readonly file: File
  private readonly path: string
  private readonly options: MetaFileOptions
  private readonly checksum: Checksum
  private generation = 0
  private current: HardState = { currentTerm: 0, votedFor: undefined }
  private storing = false
  private failure: Error | undefined

  private constructor(file: File, path: string, options: MetaFileOptions) {
    this.file = file
    this.path = path
    this.options = options
    this.checksum = (bytes, seed) => options.context.checksum(bytes, seed)
  }

  /**
   * @param mayBeNew false when there is a log, because then there must be a term and a vote too.
   * @throws (rejects) {StorageCorruptionError} when the file is missing or both slots are corrupt. {StorageMismatchError}
   */
  static async open(options: MetaFileOptions, mayBeNew: boolean): Promise<MetaFile> {
    const { fileSystem, directory } = options
    const path = `${directory}/meta`
    const exists = (await fileSystem.list(directory)).includes('meta')
    if (!exists && !mayBeNew) throw missingMetaError(directory)

    const file = await fileSystem.open(path, { create: !exists })
    const meta = new MetaFile(file, path, options)
    try {
      if (exists) await meta.load(mayBeNew)

      // Always write the state again. It may have been read from the system's cache, and not be on the disk yet.
      await meta.file.allocate(slotDistance + slotBytes)
      await meta.write(meta.current)
      await fileSystem.syncDirectory(directory)
    } catch (error) {
      await meta.close()
      throw error
    }

    return meta
  }

  get hardState(): HardState {
    return this.current
  }

  store(hardState: HardState, done: (error: Error | undefined) => void): void {
    if (this.failure !== undefined || this.storing) {
      const error = this.failure ?? new StorageFailedError('term and vote are already being stored')
      this.options.context.execute(() => done(error))
      return
    }

    this.storing = true
    this.write(hardState).then(
      () => this.finish(hardState, undefined, done),
      (error: unknown) => this.finish(hardState, error, done),
    )
  }

  close(): Promise<void> {
    return this.file.close()
  }

  private finish(hardState: HardState, error: unknown, done: (error: Error | undefined) => void): void {
    this.storing = false
    if (error === undefined) {
      this.current = hardState
    } else {
      // After a failed sync, the content of the disk is unknown, so this member must not vote any more.
      cover('meta-file.not-stored')
      const message = `the term and vote could not be stored: ${messageOf(error)}`
      this.failure = new StorageFailedError(message, { cause: error })
    }

    this.options.context.execute(() => done(this.failure))
  }

  /** Writes a change to both slots. It is durable in both when the promise resolves. */
  private async write(hardState: HardState): Promise<void> {
    this.generation += 1
    const first = this.generation % 2
    await this.writeSlot(first, hardState)
    await this.writeSlot(1 - first, hardState)
  }

  private async writeSlot(slot: number, hardState: HardState): Promise<void> {
    const { generation, options } = this
    const bytes = encodeMetaSlot({ generation, memberId: options.memberId, hardState }, this.checksum)
    this.file.write(bytes, slot * slotDistance)
    await this.file.sync()
  }

  private async load(mayBeNew: boolean): Promise<void> {
    const contents = [await this.file.read(0, slotBytes), await this.file.read(slotDistance, slotBytes)]
    const slots = contents.map((bytes) => decodeMetaSlot(this.path, bytes, this.checksum))
    const newest = newestOf(slots)
    if (newest === undefined) {
      // The process may have crashed while creating the file. In that case at least one slot is still blank, and no vote was
      // lost.
      if (mayBeNew && contents.some(isBlank)) return

      const reason = `the term and vote are corrupt in both copies (the other one is at offset ${slotDistance})`
      throw new StorageCorruptionError(this.path, 0, 0, `${reason}, so this member has lost its votes`)
    }
    if (newest.memberId !== this.options.memberId)
      throw new StorageMismatchError(`${this.path} belongs to member ${newest.memberId}`)

    this.generation = newest.generation
    this.current = newest.hardState

    const corrupt = slots.indexOf(undefined)
    if (corrupt !== -1) this.report(corrupt)

    // Before the next change overwrites one slot, the other must be durable. If only one slot has the newest change, that write
    // may still be only in the page cache.
    if (slots.some((slot) => slot?.generation !== newest.generation))
      await this.writeSlot(corrupt === -1 ? slots.indexOf(newest) : corrupt, newest.hardState)
  }

  private report(slot: number): void {
    cover('meta-file.slot-is-not-whole')
    const what = 'one of the two copies of the term and vote was corrupt or incomplete'
    this.options.logger.warn(`${this.path}, offset ${slot * slotDistance}: ${what}; it was repaired from the other copy`)
  }
}

/** The slot with the newest change. */
export function newestOf([first, second]: readonly (MetaSlot | undefined)[]): MetaSlot | undefined {
  if (first === undefined || second === undefined) return first ?? second
  return first.generation > second.generation ? first : second
}

function isBlank(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0)
}
