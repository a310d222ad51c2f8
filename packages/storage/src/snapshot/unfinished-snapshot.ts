import { messageOf, StorageFailedError } from '../errors.ts'
import type { File } from '../file-system.ts'
import type { SnapshotSubject } from './snapshot-format.ts'
import type { StoredSnapshot } from './snapshot-store.ts'

/** The folder that owns an unfinished snapshot, and finally renames the file to its final name or removes it. */
export interface SnapshotPublisher {
  publish(target: UnfinishedSnapshot, subject: SnapshotSubject, finish: () => void): Promise<StoredSnapshot>
  discard(target: UnfinishedSnapshot): Promise<void>
}

/** A background sync starts after this many bytes, so that the final sync has little left to write. */
const maxUnsyncedBytes = 8 * 1024 * 1024

/** The file of a snapshot that is not complete yet. */
export class UnfinishedSnapshot {
  readonly path: string
  readonly file: File
  /** Size of the file, in bytes. */
  size = 0
  private unsynced = 0
  private syncing: Promise<void> | undefined
  private failure: StorageFailedError | undefined

  constructor(path: string, file: File) {
    this.path = path
    this.file = file
  }

  /** Whether a sync has failed. The file's content on disk is then unknown, so the file must be discarded. */
  get isLost(): boolean {
    return this.failure !== undefined
  }

  /** @throws {StorageFailedError} when the disk is full or fails. The same bytes can be written again later. */
  write(bytes: Uint8Array, position: number): void {
    if (this.failure !== undefined) throw this.failure

    try {
      this.file.write(bytes, position)
    } catch (error) {
      throw this.toWriteError(error)
    }

    this.size = Math.max(this.size, position + bytes.length)
    this.unsynced += bytes.length
    if (this.unsynced >= maxUnsyncedBytes && this.syncing === undefined) this.beginSync()
  }

  /**
   * Makes everything durable.
   * @throws (rejects) {StorageFailedError}
   */
  async sync(): Promise<void> {
    await this.syncing
    if (this.failure === undefined) this.beginSync()
    await this.syncing
    if (this.failure !== undefined) throw this.failure
  }

  /** Resolves when nothing uses the file any more. */
  async waitForSync(): Promise<void> {
    await this.syncing
  }

  private beginSync(): void {
    this.unsynced = 0
    this.syncing = this.file.sync().then(
      () => {
        this.syncing = undefined
      },
      (error: unknown) => {
        this.syncing = undefined
        this.failure ??= this.toWriteError(error)
      },
    )
  }

  private toWriteError(error: unknown): StorageFailedError {
    return new StorageFailedError(`${this.path} cannot be written: ${messageOf(error)}`, { outcome: 'not-applied', cause: error })
  }
}
