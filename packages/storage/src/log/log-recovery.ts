import type { Block, LogPosition } from '@copycat/raft-types'
import type { LogIndex, Term } from '@copycat/utils'
import type { Checksum } from '../checksum.ts'
import { buggify, cover } from '@copycat/utils/instruments'
import { closedOnFailure } from '../closed-on-failure.ts'
import { StorageCorruptionError, StorageMismatchError } from '../errors.ts'
import type { File, FileSystem } from '../file-system.ts'
import type { TornWrite } from './log.ts'
import { Segment } from './segment.ts'
import type { LogDirectory } from './segment-files.ts'
import { blockHeaderBytes, blockMagic, toBlock, decodeBlockHeader, type StoredBlock } from './block-format.ts'
import {
  decodeSegmentHeader,
  decodeSegmentOwner,
  type LogOwner,
  parseSegmentFileName,
  segmentHeaderBytes,
  segmentSeed,
} from './segment-format.ts'
import { isSpareFileName } from './spare-files.ts'
import { findMissingSegment, readMarker } from './newest-segment.ts'

/** Bytes that are read at a time. */
const readBytes = 4 * 1024 * 1024

/** The folder of a log that is recovered. */
type StoredLog = Omit<LogDirectory, 'space'>

/** The snapshot positions against which recovery checks that the log has no gap. */
export interface SnapshotsOfLog {
  /** Where the newest complete snapshot ends; index 0 when there is none. */
  readonly newest: LogPosition
  /** A newer snapshot that is corrupt. The log must have all entries up to its end. */
  readonly corrupt: (LogPosition & { readonly error: StorageCorruptionError }) | undefined
}

/** The result of log recovery: the opened segments, and any torn write. */
export interface RecoveredLog {
  readonly segments: readonly Segment[]
  readonly torn: TornWrite | undefined
  /** Set if the log is intact up to its newest segment, which is gone. */
  readonly missingSegment: StorageCorruptionError | undefined
}

/** Receives the blocks of the log during recovery. */
export interface LogVisitor {
  /**
   * Called first, with the entry before the first block. It is called again if recovery finds an interrupted reset; the blocks
   * that came before must then be forgotten.
   */
  onStart(start: LogPosition): void
  /** Called for every block, in order. */
  onBlock(block: Block): void
  /**
   * Called after the last block. Nothing on disk has changed yet.
   * @throws {StorageCorruptionError} when the log is not accepted.
   */
  onEnd(missingSegment: StorageCorruptionError | undefined): void
}

interface Progress {
  nextIndex: LogIndex
  lastTerm: Term
  lastTime: number
  /** The highest index that any valid header records as synced. */
  mark: LogIndex
  /** The last index of each term so far. */
  readonly termEnds: Map<Term, LogIndex>
}

/** What recovery knows once the segments are open. */
interface Recovery extends Pick<RecoveredLog, 'missingSegment'> {
  readonly snapshots: SnapshotsOfLog
  readonly leftovers: string[]
  readonly visitor: LogVisitor
}

/**
 * Opens the segments of a log and verifies every block. An unfinished write at the end is removed. Anything else that is wrong is
 * corruption; then nothing on disk is changed.
 * @throws (rejects) {StorageCorruptionError} {StorageMismatchError}
 */
export async function recoverLog(directory: StoredLog, snapshots: SnapshotsOfLog, visitor: LogVisitor): Promise<RecoveredLog> {
  const opened: Segment[] = []
  try {
    // The marker comes first, because a running member may add a segment while its log is inspected.
    const marked = await readMarker(directory)
    const leftovers = await openSegments(directory, opened)
    const missingSegment = findMissingSegment(directory.path, marked, opened)
    return await recover(directory, opened, { snapshots, leftovers, visitor, missingSegment })
  } catch (error) {
    for (const segment of opened) await segment.file.close()
    throw error
  }
}

async function recover(
  directory: StoredLog,
  opened: Segment[],
  { snapshots, leftovers, visitor, missingSegment }: Recovery,
): Promise<RecoveredLog> {
  const { fileSystem, checksum } = directory
  checkStart(opened[0], snapshots)

  let progress = startProgress(opened[0], visitor)
  let torn: TornWrite | undefined
  for (let position = 0; position < opened.length; position++) {
    const segment = opened[position]!
    segment.end = await scanSegment(segment, progress, checksum, visitor)

    const next = opened[position + 1]
    if (next === undefined) torn = await evaluateTail(segment, progress, checksum)
    else if (next.firstIndex === progress.nextIndex && next.previousTerm === progress.lastTerm) continue
    else if (isInterruptedReset(segment, next, snapshots.newest)) {
      checkNothingFollows(segment, next, progress)
      cover('log-recovery.interrupted-reset')
      for (const superfluous of opened.splice(0, position + 1)) {
        await superfluous.file.close()
        leftovers.push(superfluous.path)
      }

      // Start over with `next`, which is the first segment now.
      position = -1
      progress = startProgress(next, visitor)
    } else {
      // The log starts a new segment only when everything before is synced, so nothing in an older segment can be torn.
      cover('log-recovery.entries-missing')
      throw new StorageCorruptionError(
        segment.path,
        segment.end,
        progress.nextIndex,
        `the next segment starts at entry ${next.firstIndex}, so entries before it are missing or unreadable`,
      )
    }
  }
  // Only the newest segment can have a torn write, so this one is damaged as well.
  if (torn !== undefined && missingSegment !== undefined) throw missingSegment
  visitor.onEnd(missingSegment)

  // The previous process may have crashed before a new segment's name was durable. Sync the folder before deleting the old files.
  if (leftovers.length > 0) await fileSystem.syncDirectory(directory.path)
  for (const leftover of leftovers) await fileSystem.unlink(leftover)

  if (torn !== undefined) await cutTail(opened.at(-1)!.file, torn)
  await makeDurable(directory, opened.at(-1), progress)
  return { segments: opened, torn, missingSegment }
}

/**
 * Whether `old`, which `next` does not continue, is left over from an interrupted reset. A reset starts the log after a snapshot,
 * and that is usually still the newest one. But a newer snapshot may have replaced it while the reset waited for the disk. Then
 * the higher generation number of `next` distinguishes the reset from corruption. In both cases the newest snapshot covers
 * everything before `next`, so no entry is lost.
 */
function isInterruptedReset(old: Segment, next: Segment, newest: LogPosition): boolean {
  if (next.firstIndex === newest.index + 1) return next.previousTerm === newest.term
  return next.firstIndex <= newest.index && next.generation > old.generation
}

/**
 * A log is never reset to an entry that it has. So if `old` continues after that entry, it was missing at the time, and an
 * operator has put it back. No snapshot covers its last entries.
 * @throws {StorageCorruptionError}
 */
function checkNothingFollows(old: Segment, next: Segment, { termEnds }: Progress): void {
  const termEnd = termEnds.get(next.previousTerm) ?? 0
  if (termEnd < next.firstIndex - 1) return

  const problem = `the segment was started while ${old.path} was missing, which has the original entries from here on`
  throw new StorageCorruptionError(next.path, 0, next.firstIndex, problem)
}

/** @throws {StorageCorruptionError} unless the log goes on where the newest snapshot ends, or starts before that. */
function checkStart(first: Segment | undefined, { newest, corrupt }: SnapshotsOfLog): void {
  if (first === undefined || first.firstIndex <= newest.index) return
  if (first.firstIndex > newest.index + 1)
    throw corrupt?.error ?? new StorageCorruptionError(first.path, 0, newest.index + 1, 'the entries before it are missing')
  if (first.previousTerm !== newest.term)
    throw new StorageCorruptionError(first.path, 0, first.firstIndex, 'the log does not belong to the newest snapshot')
}

function startProgress(first: Segment | undefined, visitor: LogVisitor): Progress {
  const { firstIndex, previousTerm } = first ?? { firstIndex: 1, previousTerm: 0 }
  visitor.onStart({ index: firstIndex - 1, term: previousTerm })
  return { nextIndex: firstIndex, lastTerm: previousTerm, lastTime: 0, mark: 0, termEnds: new Map() }
}

/**
 * Opens the newest generation of each segment, in the order of the log.
 * @param opened gets each segment as soon as its file is open, so that the caller can close it.
 * @returns the paths of files that an interrupted change left behind: older generations, and unfinished files.
 */
async function openSegments(directory: StoredLog, opened: Segment[]): Promise<string[]> {
  const { fileSystem, path: folder, owner, checksum } = directory
  const names = [...(await fileSystem.list(folder))].sort()
  const leftovers = names.filter(isSpareFileName).map((name) => `${folder}/${name}`)

  const newest = new Map<LogIndex, { readonly path: string; readonly generation: number }>()
  for (const name of names) {
    const parsed = parseSegmentFileName(name)
    if (parsed === undefined) continue

    const known = newest.get(parsed.firstIndex)
    const path = `${folder}/${name}`
    const isNewest = parsed.generation >= (known?.generation ?? 0)
    if (isNewest) newest.set(parsed.firstIndex, { path, generation: parsed.generation })
    if (known === undefined) continue

    cover('log-recovery.older-generation')
    const older = isNewest ? known.path : path
    // Generations order the segments of one incarnation only. An operator may have put back those of an earlier one.
    const { incarnation } = (await readSegmentOwner(fileSystem, older, checksum)) ?? owner
    if (incarnation !== owner.incarnation)
      throw new StorageCorruptionError(older, 0, parsed.firstIndex, 'the segment belongs to another member')
    leftovers.push(older)
  }

  for (const [firstIndex, { path, generation }] of [...newest].sort(([a], [b]) => a - b)) {
    const file = await fileSystem.open(path)
    const { head, capacity } = await closedOnFailure(file, async () => ({
      head: await file.read(0, segmentHeaderBytes),
      capacity: await file.size(),
    }))

    const header = decodeSegmentHeader(head, owner, checksum)
    const previousTerm = header !== undefined && 'firstIndex' in header ? header.previousTerm : 0
    const seed = segmentSeed(owner, { firstIndex, generation }, checksum)
    opened.push(new Segment({ path, file, capacity }, { firstIndex, generation, previousTerm }, seed))

    if (header !== undefined && 'newer' in header)
      throw new StorageMismatchError(`${path} was written by a newer version (format ${header.newer})`)
    if (header === undefined || header.firstIndex !== firstIndex || header.generation !== generation)
      throw new StorageCorruptionError(path, 0, firstIndex, 'the header of the segment is corrupt, or belongs to another member')
    if (header.size !== capacity)
      throw new StorageCorruptionError(
        path,
        Math.min(header.size, capacity),
        firstIndex,
        `the file has ${capacity} bytes, but was created with ${header.size}`,
      )
  }

  return leftovers
}

/** The member that wrote a segment, or undefined if its header is corrupt. */
export async function readSegmentOwner(fileSystem: FileSystem, path: string, checksum: Checksum): Promise<LogOwner | undefined> {
  const file = await fileSystem.open(path)
  const header = await file.read(0, segmentHeaderBytes).finally(() => file.close())
  return decodeSegmentOwner(header, checksum)
}

/**
 * Verifies the blocks of a segment from its start.
 * @returns the offset after the last valid block.
 */
async function scanSegment(segment: Segment, progress: Progress, checksum: Checksum, visitor: LogVisitor): Promise<number> {
  const reader = new SegmentReader(segment.file)
  let offset = segmentHeaderBytes
  for (;;) {
    const head = reader.view(offset, blockHeaderBytes) ?? (await reader.read(offset, blockHeaderBytes))
    const stored = head === undefined ? undefined : decodeBlockHeader(head, 0, segment.seed, checksum)
    if (stored === undefined || offset + blockHeaderBytes + stored.bodyBytes > segment.capacity) return offset
    if (stored.firstIndex !== progress.nextIndex || stored.term < progress.lastTerm || stored.time < progress.lastTime)
      return offset

    const bodyOffset = offset + blockHeaderBytes
    const body = reader.view(bodyOffset, stored.bodyBytes) ?? (await reader.read(bodyOffset, stored.bodyBytes))
    if (body === undefined || checksum(body) !== stored.bodyCrc) {
      cover('log-recovery.body-is-not-whole')
      return offset
    }

    progress.mark = Math.max(progress.mark, stored.syncedIndex)
    if (stored.kind !== 'mark') {
      segment.add(stored.firstIndex, offset)
      progress.nextIndex += stored.count
      progress.lastTerm = stored.term
      progress.lastTime = stored.time
      progress.termEnds.set(stored.term, progress.nextIndex - 1)
      visitor.onBlock(toBlock(stored, body))
    }

    offset += blockHeaderBytes + stored.bodyBytes
  }
}

/**
 * Decides whether the log ends in a torn write or in corruption.
 *
 * Both look like an invalid block, but they need opposite treatment. A write that a crash has torn was never synced, and so never
 * acknowledged: it is safe to remove. A block that was corrupted after its sync may have been acknowledged, and removing it could
 * lose committed entries. To tell them apart, each header records how far the log was synced when it was written. If any valid
 * header, even one after the invalid block, says that the missing entry was synced, it is corruption.
 * @returns the torn write, or undefined if only zeros follow the last valid block.
 * @throws (rejects) {StorageCorruptionError} for corruption.
 */
async function evaluateTail(segment: Segment, progress: Progress, checksum: Checksum): Promise<TornWrite | undefined> {
  const { end } = segment
  const zeros = new Uint8Array(Math.min(readBytes, segment.capacity) + blockHeaderBytes)
  let lastUsed = 0
  for (let offset = end; offset < segment.capacity; offset += readBytes) {
    // Pieces overlap by the size of a header, so that no header is missed between two of them.
    const piece = await segment.file.read(offset, readBytes + blockHeaderBytes)
    // Usually everything after the last block is zero. This comparison takes a tenth of the time of a loop.
    if (Buffer.compare(piece, zeros.subarray(0, piece.length)) === 0) continue

    lastUsed = offset + piece.findLastIndex((byte) => byte !== 0) + 1
    for (const stored of headersIn(piece, segment.seed, checksum)) progress.mark = Math.max(progress.mark, stored.syncedIndex)
  }

  if (progress.mark >= progress.nextIndex) {
    cover('log-recovery.corruption')
    throw new StorageCorruptionError(
      segment.path,
      end,
      progress.nextIndex,
      `entries up to ${progress.mark} were synced and may have been acknowledged`,
    )
  }

  if (lastUsed <= end) return undefined
  return { file: segment.path, offset: end, bytes: lastUsed - end, index: progress.nextIndex }
}

/** Erases a torn write at the end of the log, so that its bytes can never be mistaken for part of a later write. */
async function cutTail(file: File, { offset, bytes }: TornWrite): Promise<void> {
  cover('log-recovery.torn-tail-cut')
  for (let done = 0; done < bytes; done += readBytes) file.write(new Uint8Array(Math.min(readBytes, bytes - done)), offset + done)
  await file.sync()
}

/**
 * Rewrites and syncs the entries that no header records as synced, because the server will treat the whole recovered log as
 * durable. They may have been read from the system's cache only, if the last process ended before its sync. A sync alone is not
 * enough: after a failed sync, the cache may count pages as clean that never reached the disk.
 */
async function makeDurable({ fileSystem, path }: StoredLog, segment: Segment | undefined, progress: Progress): Promise<void> {
  if (segment === undefined) return

  for (let offset = unmarkedFrom(segment, progress); offset < segment.end; offset += readBytes) {
    const piece = await segment.file.read(offset, Math.min(readBytes, segment.end - offset))
    segment.file.write(piece, offset)
  }

  await segment.file.sync()
  await fileSystem.syncDirectory(path)
}

/** The offset from which the segment is rewritten: that of the last block which a header records as synced. */
function unmarkedFrom(segment: Segment, { mark, nextIndex }: Progress): number {
  const index = Math.min(mark, nextIndex - 1)
  return index < segment.firstIndex ? segmentHeaderBytes : segment.offsetOf(index)
}

function* headersIn(bytes: Uint8Array, seed: number, checksum: Checksum): Iterable<StoredBlock> {
  const firstByte = blockMagic & 0xff
  for (let offset = bytes.indexOf(firstByte); offset !== -1; offset = bytes.indexOf(firstByte, offset + 1)) {
    const stored = decodeBlockHeader(bytes, offset, seed, checksum)
    if (stored !== undefined) yield stored
  }
}

/** Reads a file from start to end in large pieces. */
class SegmentReader {
  private readonly file: File
  private piece: Uint8Array = new Uint8Array(0)
  private start = 0

  constructor(file: File) {
    this.file = file
  }

  /** Returns these bytes if the last piece holds them. It usually does, which saves the caller an `await`. */
  view(offset: number, length: number): Uint8Array | undefined {
    const offsetInPiece = offset - this.start
    return offsetInPiece < 0 || offsetInPiece + length > this.piece.length
      ? undefined
      : this.piece.subarray(offsetInPiece, offsetInPiece + length)
  }

  /**
   * Reads these bytes.
   * @returns undefined when the file ends before them.
   */
  async read(offset: number, length: number): Promise<Uint8Array | undefined> {
    const readAhead = buggify('log-recovery.short-read') ? 100 : readBytes
    this.piece = await this.file.read(offset, Math.max(readAhead, length))
    this.start = offset
    return this.view(offset, length)
  }
}
