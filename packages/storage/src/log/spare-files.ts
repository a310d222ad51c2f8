import { buggify, cover } from '@copycat/utils/instruments'
import { closedOnFailure } from '../closed-on-failure.ts'
import { renameDurably } from '../durable-files.ts'
import { isOutOfSpace } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import type { LogSpace } from './log-space.ts'
import type { Segment, SegmentFile } from './segment.ts'

/** The folder in which {@link SpareFiles} keeps its files, and the source of their disk space. */
export interface SpareFilesOptions {
  readonly fileSystem: FileSystem
  readonly path: string
  readonly space: LogSpace
}

/** The file that a new segment needs. */
export interface FileRequest {
  /** The smallest acceptable size in bytes. */
  readonly least: number
  /** The preferred size in bytes, if a new file has to be created. */
  readonly wanted: number
  /** Whether the new file replaces a segment, which the caller then deletes. */
  readonly isReplacement: boolean
  /** Asked while the request waits for disk space. If it returns true, the file is no longer needed and the wait ends. */
  readonly isSuperfluous?: (() => boolean) | undefined
}

/** A spare file may be this many times as large as a new segment, whose size doubles and halves between two snapshots. */
const oversizeFactor = 2

/**
 * A log whose files have at most the size of this many new segments keeps its spare files. Otherwise each short burst of writes
 * would fill a large file with zeros, only for it to be removed.
 */
const keptSegments = 12

/** Whether {@link SpareFiles} gives this name to one of its files. */
export function isSpareFileName(name: string): boolean {
  return /^spare-[1-9]\d*\.tmp$/.test(name)
}

/**
 * Keeps up to two files ready for future segments.
 *
 * The first file is filled with zeros in advance, off the event loop. A new segment then causes no wait, and its writes change no
 * metadata of the file, which makes them 1.2 to 1.4 times as fast. The second is the file of a compacted segment, which is zeroed
 * and reused when the next file is needed. So the log can go on even if another program has filled the disk.
 */
export class SpareFiles {
  private readonly fileSystem: FileSystem
  private readonly folder: string
  private readonly space: LogSpace
  /** The next segment's file, when it is filled and durable; undefined if that has failed. */
  private next: Promise<SegmentFile | undefined> | undefined
  /** The file of {@link next}, once it is filled. */
  private filled: SegmentFile | undefined
  private isTaking = false
  private nextBytes = 0
  private used: SegmentFile | undefined
  /** Resolves when {@link trim} has removed its files. It never rejects. */
  private trimming: Promise<void> = Promise.resolve()
  private lastNumber = 0
  private waiting = false
  private isClosed = false

  constructor({ fileSystem, path, space }: SpareFilesOptions) {
    this.fileSystem = fileSystem
    this.folder = path
    this.space = space
  }

  /** Size of the files together, in bytes. A file that is being filled counts as full. */
  get bytes(): number {
    return (this.next === undefined ? 0 : this.nextBytes) + (this.used?.capacity ?? 0)
  }

  /** Size of the second file in bytes, or 0 unless there are two. */
  get surplusBytes(): number {
    return this.next === undefined ? 0 : (this.used?.capacity ?? 0)
  }

  /** Whether a request for a new segment file is waiting for free disk space. */
  get isWaiting(): boolean {
    return this.waiting
  }

  /** Starts to fill the next file, unless there is one. A failure is ignored, because {@link obtain} then makes a file itself. */
  prepare(): void {
    if (this.next !== undefined) return
    if (buggify('spare-files.no-spare') || (this.used === undefined && !this.space.isAmple)) return

    this.nextBytes = this.used?.capacity ?? this.space.segmentSize
    const preparing = this.used === undefined ? this.make(this.nextBytes) : this.reuse(this.used)
    this.next = preparing.then(
      (file) => (this.filled = file),
      () => {
        this.next = undefined
        return undefined
      },
    )
  }

  /**
   * A file for a new segment: the preallocated one, or another one. Its content is synced zeros; its directory entry is not
   * synced yet. As long as the disk has no space for it, the caller waits.
   * @returns undefined if `request.isSuperfluous` ended the wait.
   */
  async obtain(request: FileRequest): Promise<SegmentFile | undefined> {
    for (;;) {
      try {
        const file = await this.find(request)
        if (file !== undefined) {
          this.waiting = false
          return file
        }
      } catch (error) {
        if (!isOutOfSpace(error)) throw error
      }

      cover('spare-files.no-space')
      this.waiting = true
      await this.space.retry()
      if (request.isSuperfluous?.() !== true) continue

      cover('spare-files.waited-in-vain')
      this.waiting = false
      return undefined
    }
  }

  /** @returns undefined when the disk has no space. */
  private async find({ least, wanted, isReplacement }: FileRequest): Promise<SegmentFile | undefined> {
    const next = await this.take()
    if (next !== undefined) return next.capacity >= least ? next : this.fill({ ...next, capacity: least }, undefined)

    if (isReplacement) return this.makeReplacement(least, wanted)
    if (this.used !== undefined && this.used.capacity >= least) return this.reuse(this.used)

    const bytes = await this.space.segmentBytes(least, wanted)
    return bytes === undefined ? undefined : this.make(bytes)
  }

  private async makeReplacement(least: number, wanted: number): Promise<SegmentFile> {
    try {
      // Filling a small new file is faster than zeroing a large recycled one.
      return await this.make(wanted)
    } catch (error) {
      if (!isOutOfSpace(error)) throw error
      if (this.used !== undefined && this.used.capacity >= least) return this.reuse(this.used)

      cover('spare-files.reserve-used')
      await this.space.lendReserve()
      const free = await this.fileSystem.freeBytes(this.folder)
      return this.make(Math.max(least, Math.min(wanted, free)))
    }
  }

  /** Takes the preallocated file, if there is one. */
  private async take(): Promise<SegmentFile | undefined> {
    if (this.next === undefined) return undefined

    cover('spare-files.taken')
    this.isTaking = true
    const next = await this.next
    this.isTaking = false
    this.next = undefined
    this.filled = undefined
    return next
  }

  private async make(capacity: number): Promise<SegmentFile> {
    const path = this.newPath()
    const file = await this.fileSystem.open(path, { create: true })
    const spare = await this.fill({ path, file, capacity }, undefined)
    this.space.handleChange()
    return spare
  }

  /** Overwrites the old blocks of a file with zeros. */
  private reuse(used: SegmentFile): Promise<SegmentFile> {
    this.used = undefined
    return this.fill(used, 0)
  }

  /**
   * Takes the file of a segment that is no longer part of the log. Keeps it to be used again, or removes it. The change is
   * durable when the promise resolves.
   */
  async recycle({ path, file, capacity, readers }: Segment): Promise<void> {
    await readers.waitUntilGone()
    if (this.isClosed || this.used !== undefined || capacity !== this.space.segmentSize) {
      await file.close()
      await this.fileSystem.unlink(path)
      await this.fileSystem.syncDirectory(this.folder)
      this.space.handleChange()
      return
    }

    const newPath = this.newPath()
    await closedOnFailure(file, () => renameDurably(this.fileSystem, path, newPath))

    // The file may be zeroed only now that the rename is durable. Otherwise a crash could leave a zeroed segment in the log.
    this.used = { path: newPath, file, capacity }
    this.space.handleChange()
  }

  /**
   * Removes the files that are far larger than a new segment, as they are after a burst of writes.
   * @param segmentBytes the size of the log's other files.
   */
  async trim(segmentBytes: number): Promise<void> {
    const removals = this.takeOversized(segmentBytes).map((file) => this.discard(file))
    if (removals.length === 0) return

    this.trimming = Promise.allSettled([this.trimming, ...removals]).then(() => undefined)
    await Promise.all(removals)
  }

  private takeOversized(segmentBytes: number): SegmentFile[] {
    // On a disk that is filling up, these files are what lets the log go on.
    if (!this.space.isAmple) return []

    const { segmentSize } = this.space
    const isOversized = ({ capacity }: SegmentFile): boolean =>
      capacity > oversizeFactor * segmentSize && segmentBytes + this.bytes > keptSegments * segmentSize

    const files: SegmentFile[] = []
    if (this.used !== undefined && isOversized(this.used)) {
      files.push(this.used)
      this.used = undefined
    }

    if (this.filled !== undefined && !this.isTaking && isOversized(this.filled)) {
      files.push(this.filled)
      this.filled = undefined
      this.next = undefined
      this.prepare()
    }
    return files
  }

  /** Closes and removes the files. */
  async close(): Promise<void> {
    this.isClosed = true
    await this.trimming
    const next = await this.take()
    const { used } = this
    this.used = undefined

    try {
      if (next !== undefined) await this.discard(next)
    } finally {
      if (used !== undefined) await this.discard(used)
    }
  }

  private newPath(): string {
    this.lastNumber += 1
    return `${this.folder}/spare-${this.lastNumber}.tmp`
  }

  private async fill(spare: SegmentFile, from: number | undefined): Promise<SegmentFile> {
    try {
      await spare.file.allocate(spare.capacity, from)
      await spare.file.sync()
      return spare
    } catch (error) {
      // Remove the half-filled file to free its space. If that fails too, the next recovery removes it.
      await this.discard(spare).catch(() => undefined)
      throw error
    }
  }

  private async discard({ path, file }: SegmentFile): Promise<void> {
    await file.close()
    await this.fileSystem.unlink(path)
  }
}
