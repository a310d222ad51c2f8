import type { ReceiveSnapshotEffect } from '@copycat/consensus'
import type { SnapshotReceiver as SnapshotFile, SnapshotStore, StoredSnapshot } from '@copycat/storage'
import { type Context, CopycatError, type Logger, toError } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { FilledInstallSnapshot } from '../wire/raft-message.ts'
import type { Driver } from '../replication/driver.ts'

/** Replaces the state with that of a received snapshot. `RaftNode` implements it. */
export interface SnapshotInstaller {
  readonly isStopped: boolean
  /** @throws (rejects) when the server must stop, because its state would be wrong. */
  install(snapshot: StoredSnapshot): Promise<void>
  /** Called when more of a snapshot has arrived than in any earlier attempt. */
  onProgress(): void
  fail(error: Error): void
}

/** Milliseconds until the leader is asked again for a chunk that could not be stored: the disk may be full. */
const retryMillis = 1_000

/**
 * Stores the chunks of a snapshot that the leader sends, and has it installed when it is complete (dissertation §5.1, Figure
 * 5.3).
 */
export class SnapshotReceiver {
  private readonly snapshots: SnapshotStore
  private readonly driver: Driver
  private readonly installer: SnapshotInstaller
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  private readonly logger: Pick<Logger, 'warn'>
  private current: { readonly position: LogPosition; readonly size: number; readonly file: SnapshotFile } | undefined
  /** The most bytes that any transfer has reached. One that keeps failing and starting again is not progress. */
  private mostReceived = 0

  constructor(
    snapshots: SnapshotStore,
    driver: Driver,
    installer: SnapshotInstaller,
    { context, logger }: { readonly context: Pick<Context, 'monotonic' | 'timer'>; readonly logger: Pick<Logger, 'warn'> },
  ) {
    this.snapshots = snapshots
    this.driver = driver
    this.installer = installer
    this.context = context
    this.logger = logger
  }

  /** Stores one chunk. The core accepts no other chunk meanwhile, so it must get the next offset even after a failure. */
  async receive({ from, request }: ReceiveSnapshotEffect): Promise<void> {
    const answer = (offset: number): void => this.driver.step({ type: 'snapshotReceived', from, request, offset })

    try {
      answer(await this.take(request as FilledInstallSnapshot))
    } catch (error) {
      // The storage of a server that has stopped refuses the chunk, which is no fault.
      if (this.installer.isStopped) return

      cover('snapshot-receiver.not-stored')
      this.logger.warn(`a chunk of the snapshot at entry ${request.lastIndex} cannot be stored`, error)

      const received = this.current?.file.received ?? 0
      // Open the file anew for the next chunk. The storage then decides whether it can be continued.
      this.current = undefined
      this.context.timer(this.context.monotonic() + retryMillis, () => answer(received))
    }
  }

  /**
   * Appends the chunk, and installs the snapshot once it is complete.
   * @returns the byte offset that the leader should send next.
   */
  private async take({ lastIndex, lastTerm, size, offset, chunk }: FilledInstallSnapshot): Promise<number> {
    const file = await this.openFile({ index: lastIndex, term: lastTerm }, size)
    if (offset === file.received) file.append(offset, chunk)
    else cover('snapshot-receiver.resumes-elsewhere')

    if (file.received > this.mostReceived) {
      this.mostReceived = file.received
      this.installer.onProgress()
    }
    if (file.received < size) return file.received

    this.current = undefined
    const stored = await this.publish(file)
    if (stored === undefined) return 0

    try {
      await this.installer.install(stored)
    } catch (error) {
      this.installer.fail(toError(error))
      throw error
    }
    return size
  }

  private async openFile(position: LogPosition, size: number): Promise<SnapshotFile> {
    const { current } = this
    // Compare the size too: another leader's snapshot at the same index may be a file of a different size.
    const isSame = current?.position.index === position.index && current.position.term === position.term && current.size === size
    if (isSame) return current.file

    this.current = undefined
    await current?.file.discard()

    const file = await this.snapshots.receive(position, size)
    this.current = { position, size, file }
    return file
  }

  /**
   * Verifies the received file and makes it a stored snapshot.
   * @returns undefined if the file is corrupt.
   */
  private async publish(file: SnapshotFile): Promise<StoredSnapshot | undefined> {
    try {
      return await file.publish()
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_STORAGE_CORRUPTION')) throw error

      cover('snapshot-receiver.corrupt')
      this.logger.warn('a received snapshot is corrupt and will be fetched again', error)
      await file.discard()
      return undefined
    }
  }
}
