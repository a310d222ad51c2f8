import type { LogIndex } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import { closeAll } from '../close-all.ts'
import { closedOnFailure } from '../closed-on-failure.ts'
import { makeDirectoryDurably, renameDurably } from '../durable-files.ts'
import { onDisk } from '../errors.ts'
import { beforeFirst } from '../log/log-contents.ts'
import type { SnapshotsOfLog } from '../log/log-recovery.ts'
import { NewSnapshot } from './new-snapshot.ts'
import { ReceivedSnapshot } from './received-snapshot.ts'
import { SnapshotFile } from './snapshot-file.ts'
import { isUnfinishedName, newestFirst, snapshotFileName, type SnapshotSubject, unfinishedName } from './snapshot-format.ts'
import { type CorruptSnapshot, findSnapshots, type SnapshotDirectory } from './snapshot-recovery.ts'
import type { SnapshotReceiver, SnapshotStore, SnapshotWriter, StoredSnapshot } from './snapshot-store.ts'
import { UnfinishedSnapshot } from './unfinished-snapshot.ts'

/** The snapshots in the folder of a member. */
export class SnapshotFolder implements SnapshotStore {
  private readonly directory: SnapshotDirectory
  /** Newest first. */
  private snapshots: readonly SnapshotFile[]
  private corruptOnes: readonly CorruptSnapshot[]
  private readonly unfinished = new Set<UnfinishedSnapshot>()
  private receiving: ReceivedSnapshot | undefined
  /** Snapshots that were removed, but whose files stay open because they are still being read. */
  private readonly leaving = new Set<SnapshotFile>()
  private lastNumber = 0
  /** Each resolves when a change of the folder has ended. */
  private readonly changes = new Set<Promise<unknown>>()
  private isClosed = false

  private constructor(directory: SnapshotDirectory, whole: readonly SnapshotFile[], corrupt: readonly CorruptSnapshot[]) {
    this.directory = directory
    this.snapshots = whole
    this.corruptOnes = corrupt
    for (const snapshot of whole) this.watch(snapshot)
  }

  /**
   * Finds the snapshots of a member. Verifies the header and trailer of each; the chunks are verified when they are read. Removes
   * what an earlier process has not finished, except a snapshot that it was receiving.
   * @throws (rejects) {StorageMismatchError} when a snapshot belongs to another cluster or was written by a newer version.
   */
  static async open(directory: SnapshotDirectory): Promise<SnapshotFolder> {
    await makeDirectoryDurably(directory.fileSystem, directory.path)
    // The previous process may have crashed before its snapshot's name was durable. Sync it now: the log will be compacted up to
    // it.
    await directory.fileSystem.syncDirectory(directory.path)

    const { whole, corrupt } = await findSnapshots(directory)
    return new SnapshotFolder(directory, whole, corrupt)
  }

  get stored(): readonly StoredSnapshot[] {
    return this.snapshots
  }

  /** The newest complete snapshot and any newer corrupt one. Recovery checks that the log fits them. */
  get ofLog(): SnapshotsOfLog {
    const newest = this.snapshots[0] ?? beforeFirst
    const [corrupt] = this.corruptOnes
    return { newest, corrupt: corrupt !== undefined && corrupt.index > newest.index ? corrupt : undefined }
  }

  get bytesOnDisk(): number {
    return bytesOf(this.snapshots) + bytesOf(this.corruptOnes) + this.unfinishedBytes
  }

  /** Whether a snapshot is being written or received. */
  get isWriting(): boolean {
    return this.unfinished.size > 0
  }

  /** Size of the files that are not complete yet, in bytes. */
  get unfinishedBytes(): number {
    // This runs several times for each block of the log, and there is rarely such a file.
    return this.isWriting ? bytesOf([...this.unfinished]) : 0
  }

  /** The whole size of a snapshot that is being received and goes beyond `index`, or 0. */
  incomingBytes(index: LogIndex): number {
    return this.receiving !== undefined && this.receiving.subject.index > index ? this.receiving.size : 0
  }

  create({ index, term }: LogPosition): Promise<SnapshotWriter> {
    const { fileSystem, path: folder, clusterId, checksum } = this.directory
    this.lastNumber += 1
    const path = `${folder}/${unfinishedName({ index, term }, this.lastNumber, 'tmp')}`

    return this.beginFile(path, 'cannot be created', async () => {
      await this.directory.freeSpace()
      const file = await fileSystem.open(path, { create: true })
      const target = new UnfinishedSnapshot(path, file)
      this.unfinished.add(target)
      return new NewSnapshot(this, { clusterId, index, term }, target, checksum)
    })
  }

  async receive({ index, term }: LogPosition, size: number): Promise<SnapshotReceiver> {
    const { fileSystem, path: folder, clusterId, checksum } = this.directory
    const current = this.receiving
    const isSame = current?.subject.index === index && current.subject.term === term && current.size === size
    if (isSame && !current.target.isLost) return current

    await current?.discard()
    const name = unfinishedName({ index, term }, size, 'part')
    const path = `${folder}/${name}`

    return this.beginFile(path, 'cannot be received', async () => {
      await this.directory.freeSpace()
      const names = await fileSystem.list(folder)
      for (const other of names.filter(isUnfinishedName)) {
        if (other.endsWith('.part') && other !== name) await fileSystem.unlink(`${folder}/${other}`)
      }

      const file = await fileSystem.open(path, { create: !names.includes(name) })
      const target = new UnfinishedSnapshot(path, file)
      const received = new ReceivedSnapshot(this, { subject: { clusterId, index, term }, size }, target, checksum)
      await closedOnFailure(target.file, async () => {
        target.size = await target.file.size()
        await received.resume()
      })

      this.unfinished.add(target)
      this.receiving = received
      return received
    })
  }

  async retain(count: number): Promise<void> {
    const { fileSystem, path } = this.directory
    const removed = this.snapshots.slice(count)
    // Keep corrupt snapshots while there is no complete one, so that recovery can still report what was lost.
    if (this.snapshots.length === 0 || this.isClosed) return

    const corrupt = this.corruptOnes
    if (removed.length === 0 && corrupt.length === 0) return

    this.snapshots = this.snapshots.slice(0, count)
    this.corruptOnes = []

    const removal = onDisk(path, 'cannot be cleaned', async () => {
      for (const snapshot of [...removed, ...corrupt]) await fileSystem.unlink(snapshot.path)
      await fileSystem.syncDirectory(path)
    })
    await this.track(removal.finally(() => removed.forEach((snapshot) => this.leave(snapshot))))
  }

  /**
   * Syncs a snapshot, verifies it by reading it back, and renames it to its final name. Removes the file if that fails.
   * @param finish writes the remaining parts of the file.
   */
  publish(target: UnfinishedSnapshot, subject: SnapshotSubject, finish: () => void): Promise<StoredSnapshot> {
    return this.track(this.publishNow(target, subject, finish))
  }

  private async publishNow(target: UnfinishedSnapshot, subject: SnapshotSubject, finish: () => void): Promise<StoredSnapshot> {
    const { fileSystem, path: folder, checksum } = this.directory
    const path = `${folder}/${snapshotFileName(subject)}`
    try {
      finish()
      await target.sync()

      const { file, size } = target
      // Read the file back before it gets its name. The log will be compacted, so a badly written snapshot would lose data.
      const draft = new SnapshotFile({ path: target.path, subject, size }, file, checksum)
      await draft.verify()

      const snapshot = new SnapshotFile({ path, subject, size }, file, checksum)
      await onDisk(folder, 'cannot take a snapshot', () => renameDurably(fileSystem, target.path, path))
      this.forget(target)
      this.add(snapshot)
      return snapshot
    } catch (error) {
      cover('snapshot-folder.not-published')
      await this.discard(target).catch(() => undefined)
      throw error
    }
  }

  discard(target: UnfinishedSnapshot): Promise<void> {
    return this.track(this.discardNow(target))
  }

  private async discardNow(target: UnfinishedSnapshot): Promise<void> {
    if (!this.unfinished.has(target)) return

    this.forget(target)
    await target.waitForSync()
    await target.file.close()
    await onDisk(target.path, 'cannot be removed', () => this.directory.fileSystem.unlink(target.path))
  }

  /** Closes all files. A partly received snapshot stays on disk, so that a later process can resume the transfer. */
  async close(): Promise<void> {
    // Nothing may change after the directory is unlocked.
    this.isClosed = true
    while (this.changes.size > 0) await Promise.all(this.changes)

    const unfinished = [...this.unfinished]
    this.unfinished.clear()
    for (const target of unfinished) await target.waitForSync()

    await closeAll([...this.snapshots, ...this.leaving, ...unfinished.map(({ file }) => file)])
  }

  /** Makes {@link close} wait for a change of the folder. */
  private track<T>(change: Promise<T>): Promise<T> {
    const ended: Promise<unknown> = change.catch(() => undefined).then(() => this.changes.delete(ended))
    this.changes.add(ended)
    return change
  }

  /** Runs `open`, which adds an unfinished file. It rejects if the folder closes first, because the file is then closed too. */
  private beginFile<T>(path: string, problem: string, open: () => Promise<T>): Promise<T> {
    const checkOpen = (): void => {
      if (this.isClosed) throw new Error('the storage is closed')
    }

    return this.track(
      onDisk(path, problem, async () => {
        checkOpen()
        const opened = await open()
        checkOpen()
        return opened
      }),
    )
  }

  private add(snapshot: SnapshotFile): void {
    const replaced = this.snapshots.find(({ path }) => path === snapshot.path)
    const others = this.snapshots.filter((other) => other !== replaced)
    this.snapshots = [...others, snapshot].sort(newestFirst)

    // The new file has overwritten a corrupt one of the same name, which `retain` would otherwise delete.
    this.corruptOnes = this.corruptOnes.filter(({ path }) => path !== snapshot.path)

    if (replaced !== undefined) this.leave(replaced)
    this.watch(snapshot)
  }

  /** Stops offering a snapshot once a read finds it corrupt. */
  private watch(snapshot: SnapshotFile): void {
    snapshot.onCorrupt = (error) => {
      if (!this.snapshots.includes(snapshot)) return

      cover('snapshot-folder.corrupt')
      const { path, index, term, size } = snapshot
      this.snapshots = this.snapshots.filter((other) => other !== snapshot)
      this.corruptOnes = [...this.corruptOnes, { path, index, term, size, error }].sort(newestFirst)
      this.leave(snapshot)
    }
  }

  private leave(snapshot: SnapshotFile): void {
    this.leaving.add(snapshot)

    // Nobody needs the file any more, so an error in closing it loses nothing.
    const forget = (): void => void this.leaving.delete(snapshot)
    snapshot.handleRemoval().then(forget, forget)
  }

  private forget(target: UnfinishedSnapshot): void {
    this.unfinished.delete(target)
    if (this.receiving?.target === target) this.receiving = undefined
  }
}

function bytesOf(files: readonly { readonly size: number }[]): number {
  let bytes = 0
  for (const { size } of files) bytes += size
  return bytes
}
