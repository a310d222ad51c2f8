import type { FileImage } from './file-image.ts'
import type { NameTable } from './name-table.ts'

/** Records the corruption of a disk, so that it can be repaired, as a RAID repairs a disk from a mirror. */
export class CorruptionRecord {
  private readonly names: NameTable
  /** One undo function for each corruption, oldest first. Each returns whether it succeeded. */
  private undo: (() => boolean)[] = []
  private isPermanent = false

  constructor(names: NameTable) {
    this.names = names
  }

  /** Records that durable bytes of a file were corrupted. @param before the bytes before the corruption. */
  changed(image: FileImage, offset: number, before: Uint8Array): void {
    const after = image.durableBytes.slice(offset, offset + before.length)
    this.undo.push(() => {
      const now = image.durableBytes.subarray(offset, offset + before.length)

      // The repair fails if the file is gone, or a process has overwritten the range since: the saved bytes would be outdated.
      if (image.durablePath === undefined || now.length !== after.length || now.some((byte, at) => byte !== after[at]))
        return false

      image.corrupt(offset, before)
      return true
    })
  }

  /** Records that a durable file has disappeared. */
  lost(path: string, image: FileImage): void {
    this.undo.push(() => {
      if (this.names.durable.has(path) || this.names.seen.has(path) || image.durablePath !== undefined) return false
      this.names.bringBack(path, image)
      return true
    })
  }

  /** Records corruption that {@link repair} cannot undo, such as a disk that was replaced by an older copy. */
  markPermanent(): void {
    this.isPermanent = true
  }

  /** Repairs all corruption. @returns whether it succeeded; after a failure, later attempts fail too. */
  repair(): boolean {
    if (this.isPermanent || this.undo.length === 0) return false

    while (this.undo.length > 0) {
      if (!this.undo.pop()!()) {
        this.isPermanent = true
        return false
      }
    }

    return true
  }
}
