import { basename, dirname } from 'node:path'
import { renameDurably } from '../durable-files.ts'
import { isOutOfSpace, StorageCorruptionError } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import { type LogOwner, parseSegmentFileName, segmentFileName, type SegmentHeader } from './segment-format.ts'

// A log that has lost its newest segment looks complete, so a marker names that segment. It is an empty file, which can be
// renamed on a full disk, and it lies beside the log's folder, so that it outlasts the loss of the whole folder.

interface LogFolder {
  readonly fileSystem: FileSystem
  readonly path: string
  readonly owner: LogOwner
}

type SegmentName = Pick<SegmentHeader, 'firstIndex' | 'generation'>

/** `log.<incarnation>.<segment>.newest` */
const markerPattern = /^log\.(\w+)\.([^.]+\.seg)\.newest$/

/** The names of the markers in a member's directory, of any incarnation. */
export async function listMarkers(fileSystem: FileSystem, directory: string): Promise<string[]> {
  const names = await fileSystem.list(directory)
  return names.filter((name) => markerPattern.test(name))
}

/**
 * Reads which segment is the newest. The log may be ahead of the marker, after a crash or a rollback.
 * Returns undefined if there is no marker.
 */
export async function readMarker({ fileSystem, path, owner }: LogFolder): Promise<SegmentName | undefined> {
  for (const marker of await listMarkers(fileSystem, dirname(path))) {
    const [, incarnation, segment] = markerPattern.exec(marker)!
    if (incarnation === owner.incarnation) return parseSegmentFileName(segment!)
  }
  return undefined
}

/** Describes the loss if all segments are older than the marked one. Truncations and resets raise the generation. */
export function findMissingSegment(
  path: string,
  marked: SegmentName | undefined,
  segments: readonly SegmentName[],
): StorageCorruptionError | undefined {
  if (marked === undefined) return undefined

  const reachesMarker = ({ generation, firstIndex }: SegmentName): boolean =>
    generation === marked.generation ? firstIndex >= marked.firstIndex : generation > marked.generation
  if (segments.some(reachesMarker)) return undefined

  const file = `${path}/${segmentFileName(marked.firstIndex, marked.generation)}`
  return new StorageCorruptionError(file, 0, marked.firstIndex, 'the newest segment is missing, so put it back if you have it')
}

/** Moves the marker durably. Call it after a segment has become durable, and before the marked one is removed. */
export async function moveMarker({ fileSystem, path, owner }: LogFolder, segment: SegmentName): Promise<void> {
  const directory = dirname(path)
  const target = `${basename(path)}.${owner.incarnation}.${segmentFileName(segment.firstIndex, segment.generation)}.newest`
  const markers = await listMarkers(fileSystem, directory)
  const stale = markers.filter((marker) => marker !== target)

  const moved = markers.includes(target) ? undefined : stale.pop()
  for (const marker of stale) await fileSystem.unlink(`${directory}/${marker}`)
  if (moved !== undefined) return renameDurably(fileSystem, `${directory}/${moved}`, `${directory}/${target}`)

  if (markers.length === 0) await createMarker(fileSystem, `${directory}/${target}`)
  // A process that has crashed since may have renamed the marker without making that durable.
  await fileSystem.syncDirectory(directory)
}

async function createMarker(fileSystem: FileSystem, path: string): Promise<void> {
  try {
    const file = await fileSystem.open(path, { create: true })
    await file.close()
  } catch (error) {
    // A log without a marker must still open on a full disk. The next segment brings another attempt.
    if (!isOutOfSpace(error)) throw error
  }
}
