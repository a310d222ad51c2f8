import { cover } from '@copycat/utils/instruments'
import type { Checksum } from '../checksum.ts'
import { StorageCorruptionError } from '../errors.ts'
import { SnapshotCheck } from './snapshot-check.ts'
import type { SnapshotSubject } from './snapshot-format.ts'
import type { SnapshotReceiver, StoredSnapshot } from './snapshot-store.ts'
import type { UnfinishedSnapshot, SnapshotPublisher } from './unfinished-snapshot.ts'

/** Bytes that are read at a time to verify what an earlier process has received. */
const readBytes = 1024 * 1024

/** Writes a snapshot file that another member sends, and verifies the bytes as they arrive. */
export class ReceivedSnapshot implements SnapshotReceiver {
  readonly subject: SnapshotSubject
  /** Bytes of the whole file. */
  readonly size: number
  private readonly folder: SnapshotPublisher
  readonly target: UnfinishedSnapshot
  private readonly checksum: Checksum
  private check: SnapshotCheck
  private next = 0

  constructor(
    folder: SnapshotPublisher,
    { subject, size }: { readonly subject: SnapshotSubject; readonly size: number },
    target: UnfinishedSnapshot,
    checksum: Checksum,
  ) {
    this.folder = folder
    this.subject = subject
    this.size = size
    this.target = target
    this.checksum = checksum
    this.check = this.newCheck()
  }

  get received(): number {
    return this.next
  }

  /** Verifies the bytes that an earlier attempt has written, and resumes the transfer after the last complete chunk. */
  async resume(): Promise<void> {
    try {
      for (let offset = 0; offset < this.target.size; offset += readBytes)
        this.check.add(await this.target.file.read(offset, Math.min(readBytes, this.target.size - offset)))
    } catch (error) {
      // A crash has torn the end of the file. The verified part before it is kept.
      if (!(error instanceof StorageCorruptionError)) throw error
    }

    this.check.rewind()
    this.next = this.check.whole
    if (this.next > 0) cover('received-snapshot.resumed')
  }

  append(offset: number, bytes: Uint8Array): void {
    if (offset > this.next) return

    const fresh = bytes.subarray(this.next - offset, this.size - offset)
    if (fresh.length === 0) return

    this.target.write(fresh, this.next)
    try {
      this.check.add(fresh)
      this.next += fresh.length
    } catch (error) {
      if (!(error instanceof StorageCorruptionError)) throw error

      // The bytes are corrupt, or come from another leader's different file for the same state. Start from the beginning.
      cover('received-snapshot.starts-again')
      this.next = 0
      this.check = this.newCheck()
    }
  }

  publish(): Promise<StoredSnapshot> {
    return this.folder.publish(this.target, this.subject, () => {
      if (!this.check.isComplete) throw this.check.corruption('the rest of the snapshot has not arrived')
    })
  }

  discard(): Promise<void> {
    return this.folder.discard(this.target)
  }

  private newCheck(): SnapshotCheck {
    return new SnapshotCheck({ path: this.target.path, subject: this.subject, size: this.size }, this.checksum)
  }
}
