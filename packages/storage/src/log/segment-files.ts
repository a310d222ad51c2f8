import type { LogPosition } from '@copycat/raft-types'
import { closeAll } from '../close-all.ts'
import type { Checksum } from '../checksum.ts'
import type { LogIndex } from '@copycat/utils'
import { closedOnFailure } from '../closed-on-failure.ts'
import { renameDurably } from '../durable-files.ts'
import type { FileSystem } from '../file-system.ts'
import type { LogSpace } from './log-space.ts'
import { Segment } from './segment.ts'
import {
  encodeSegmentHeader,
  type LogOwner,
  segmentFileName,
  type SegmentHeader,
  segmentHeaderBytes,
  segmentSeed,
} from './segment-format.ts'
import { type FileRequest, SpareFiles } from './spare-files.ts'
import { moveMarker } from './newest-segment.ts'

/** The folder of a log, with everything that is needed to read and write its files. */
export interface LogDirectory {
  readonly fileSystem: FileSystem
  readonly path: string
  readonly owner: LogOwner
  readonly checksum: Checksum
  readonly space: LogSpace
}

/**
 * Maximum preallocated free bytes in a segment that is created for a truncation or reset. Filling a full-sized file with zeros
 * can take as long as an election timeout, and a follower acknowledges nothing meanwhile.
 */
const replacementBytes = 4 * 1024 * 1024

/** Keeps the list of a log's segments, and creates, replaces and removes their files. */
export class SegmentFiles {
  private readonly directory: LogDirectory
  /** In the order of the log. */
  private readonly segments: Segment[]
  private readonly spares: SpareFiles
  /** Resolves when the files of all compacted segments have been removed or recycled. */
  private compaction: Promise<void> = Promise.resolve()
  /** Compacted segments whose files have not been removed or recycled yet. */
  private readonly leaving = new Set<Segment>()
  private highestGeneration: number

  constructor(directory: LogDirectory, segments: readonly Segment[]) {
    this.directory = directory
    this.segments = [...segments]
    this.spares = new SpareFiles(directory)
    this.highestGeneration = Math.max(1, ...segments.map(({ generation }) => generation))
  }

  get count(): number {
    return this.segments.length
  }

  get first(): Segment {
    return this.segments[0]!
  }

  /** The segment that is written to. */
  get last(): Segment {
    return this.segments.at(-1)!
  }

  /** Size of all files together, in bytes, also of those that are no longer part of the log. */
  get bytes(): number {
    return [...this.segments, ...this.leaving].reduce((bytes, { capacity }) => bytes + capacity, this.spares.bytes)
  }

  /** How many bytes of blocks fit into the files that the log has already. */
  get freeBytes(): number {
    return this.last.capacity - this.last.end + this.spares.bytes
  }

  /** Size of the spare files beyond the one for the next segment. */
  get surplusBytes(): number {
    return this.spares.surplusBytes
  }

  /** Whether a new segment waits until the disk has space for it. */
  get isWaitingForSpace(): boolean {
    return this.spares.isWaiting
  }

  /**
   * The generation number for the next appended segment. It rises with each truncation and reset. So a segment that starts where
   * a removed segment did has another generation, and blocks of the old file are never valid in it.
   */
  get generation(): number {
    return this.highestGeneration
  }

  /** The segment that holds `index`, if the log does. */
  holding(index: LogIndex): Segment | undefined {
    return this.segments.findLast(({ firstIndex }) => firstIndex <= index)
  }

  has(segment: Segment): boolean {
    return this.segments.includes(segment)
  }

  /** Bytes that the entries from `index` on take up in the segment files. The entry `index` must be in the files. */
  bytesFrom(index: LogIndex): number {
    let bytes = 0
    for (let position = this.segments.length - 1; position >= 0; position--) {
      const segment = this.segments[position]!
      bytes += segment.bytesFrom(Math.max(index, segment.firstIndex))
      if (segment.firstIndex <= index) break
    }
    return bytes
  }

  /**
   * Unused bytes at the ends of the segments, from the segment that holds `index` on. The last segment is excluded: it can still
   * fill.
   */
  emptyBytesFrom(index: LogIndex): number {
    const { segments } = this
    let bytes = 0
    for (let position = segments.length - 1; position > 0 && segments[position]!.firstIndex > index; position--)
      bytes += segments[position - 1]!.capacity - segments[position - 1]!.end
    return bytes
  }

  /** Starts to preallocate the file of the next segment, unless that has been done. */
  prepareSpare(): void {
    this.spares.prepare()
  }

  /** Removes spare files that are far larger than new segments are now. */
  trimSpares(): Promise<void> {
    return this.spares.trim(this.bytes - this.spares.bytes)
  }

  /**
   * Adds an empty segment with space for at least `bytes` of blocks. The file is durable when the promise resolves.
   * @param isSuperfluous polled while the disk is full. If it returns true, no segment is added.
   */
  async add(header: SegmentHeader, bytes: number, isSuperfluous?: () => boolean): Promise<void> {
    if (this.count > 0) this.directory.space.handleFullSegment?.(this.last.end)
    const segment = await this.create(header, { bytes, isReplacement: false, isSuperfluous })
    if (segment === undefined) return

    this.segments.push(segment)
    await this.markNewest()
  }

  /** Records durably that the last segment is the newest. */
  markNewest(): Promise<void> {
    return moveMarker(this.directory, this.last)
  }

  /**
   * Replaces the last segment by a new file with a higher generation than any other. The new file is durable when the promise
   * resolves. The caller then removes the old one.
   * @param bytes needed for the first blocks.
   * @param write writes the first blocks. They are durable before the file gets its name, so that it never replaces the old file
   * half-filled.
   */
  async replaceLast(bytes: number, write?: (segment: Segment) => void): Promise<void> {
    const { firstIndex, previousTerm } = this.last
    this.highestGeneration += 1
    const header = { firstIndex, generation: this.highestGeneration, previousTerm }
    const fresh = await this.create(header, { bytes, isReplacement: true }, write)

    // Look up the position only now, because a compaction may have removed segments from the front meanwhile.
    this.segments[this.segments.length - 1] = fresh!
  }

  /** Takes the last segment off the list. The caller then removes its file. */
  dropLast(): Segment {
    return this.segments.pop()!
  }

  /** Removes the file of a segment that is no longer in the list. Durable when the promise resolves. */
  async remove(segment: Segment): Promise<void> {
    const { fileSystem, path } = this.directory
    await segment.readers.waitUntilGone()
    await segment.file.close()
    await this.markNewest()
    await fileSystem.unlink(segment.path)
    await fileSystem.syncDirectory(path)
  }

  /**
   * Takes the segments off the list that end at `throughIndex` or before it, but never the last one.
   * @returns undefined when there are none. Otherwise it resolves when their files have left the log, one after the other from
   * the front, so that a crash never leaves a gap.
   */
  compact(throughIndex: LogIndex): Promise<void> | undefined {
    const { compaction, leaving } = this
    while (this.segments.length > 1 && this.segments[1]!.firstIndex - 1 <= throughIndex) {
      const segment = this.segments.shift()!
      leaving.add(segment)
      this.compaction = this.compaction.then(() => this.spares.recycle(segment).finally(() => leaving.delete(segment)))
    }

    return compaction === this.compaction ? undefined : this.compaction
  }

  /**
   * Replaces all segments by an empty one that continues after `start`.
   *
   * Segments are removed from the end backwards, and the first one only when the new one exists. So a crash leaves a prefix of
   * the old log, perhaps followed by the new segment. Recovery recognises both cases by a snapshot that reaches `start`.
   */
  async reset(start: LogPosition): Promise<void> {
    await this.compaction

    this.highestGeneration += 1
    const header = { firstIndex: start.index + 1, generation: this.highestGeneration, previousTerm: start.term }

    while (this.count > 1) await this.remove(this.dropLast())
    const old = this.first
    this.segments[0] = (await this.create(header, { bytes: 0, isReplacement: true }))!
    await this.remove(old)
  }

  /** Returns the path of a segment whose file another program has removed or truncated, if there is one. */
  async findCorruption(): Promise<string | undefined> {
    const { fileSystem, path } = this.directory
    const { last } = this
    const before = [...this.segments]
    const names = new Set(await fileSystem.list(path))
    const lastBytes = await last.file.size()

    // Segments may be added or removed during the listing. Only those that existed before and after it are checked.
    const isCorrupt = (segment: Segment): boolean =>
      !names.has(segment.path.slice(path.length + 1)) || (segment === last && lastBytes < last.capacity)
    return before.find((segment) => this.has(segment) && isCorrupt(segment))?.path
  }

  /** Closes all files, and removes those that are no longer part of the log. */
  async close(): Promise<void> {
    // A failure has been reported to the caller of `compact` already.
    await this.compaction.catch(() => undefined)
    await closeAll([this.spares, ...[...this.leaving, ...this.segments].map(({ file }) => file)])
  }

  /**
   * Makes a segment from the spare file, or from a new one. It has space for at least `bytes` of blocks.
   * @returns undefined if the segment became unnecessary during a wait for disk space.
   */
  private async create(
    header: SegmentHeader,
    { bytes, ...request }: { readonly bytes: number } & Pick<FileRequest, 'isReplacement' | 'isSuperfluous'>,
    write: (segment: Segment) => void = () => {},
  ): Promise<Segment | undefined> {
    const { fileSystem, path: folder, owner, checksum, space } = this.directory
    const path = `${folder}/${segmentFileName(header.firstIndex, header.generation)}`
    const least = segmentHeaderBytes + bytes
    const most = request.isReplacement ? least + replacementBytes : Infinity
    const wanted = Math.max(least, Math.min(space.segmentSize, most))

    const spare = await this.spares.obtain({ least, wanted, ...request })
    if (spare === undefined) return undefined

    const { file, capacity } = spare
    return closedOnFailure(file, async () => {
      file.write(encodeSegmentHeader({ ...header, size: capacity }, owner, checksum), 0)
      const segment = new Segment({ path, file, capacity }, header, segmentSeed(owner, header, checksum))
      write(segment)

      await file.sync()
      await renameDurably(fileSystem, spare.path, path)
      return segment
    })
  }
}
