import type { LogIndex } from '@copycat/utils'
import type { LogPosition } from '@copycat/raft-types'
import { cover } from '@copycat/utils/instruments'
import type { Checksum } from '../checksum.ts'
import { StorageCorruptionError, StorageMismatchError } from '../errors.ts'
import type { File, FileSystem } from '../file-system.ts'
import { checkFormatVersion } from '../format-version.ts'
import { SnapshotFile } from './snapshot-file.ts'
import {
  decodeSnapshotEnd,
  decodeSnapshotHeader,
  isUnfinishedName,
  newestFirst,
  parseSnapshotFileName,
  snapshotEndBytes,
  snapshotHeaderBytes,
  snapshotSeed,
} from './snapshot-format.ts'

/** The folder of a member's snapshots, with everything that is needed to read and write its files. */
export interface SnapshotDirectory {
  readonly fileSystem: FileSystem
  readonly path: string
  readonly clusterId: string
  readonly checksum: Checksum
  /** Called before a snapshot is written, to release the disk reserve if space is short. */
  readonly freeSpace: () => Promise<void>
}

/** A snapshot that was once complete, but whose file is now corrupt. */
export interface CorruptSnapshot extends LogPosition {
  readonly path: string
  readonly size: number
  readonly error: StorageCorruptionError
}

/** What was found in the folder of the snapshots, newest first. */
export interface FoundSnapshots {
  readonly whole: readonly SnapshotFile[]
  readonly corrupt: readonly CorruptSnapshot[]
}

/** @throws (rejects) {StorageMismatchError} as `SnapshotFolder.open`. */
export async function findSnapshots(directory: Omit<SnapshotDirectory, 'freeSpace'>): Promise<FoundSnapshots> {
  const { fileSystem, path: folder } = directory
  const whole: SnapshotFile[] = []
  const corrupt: CorruptSnapshot[] = []

  const names = await fileSystem.list(folder)
  try {
    for (const name of names) {
      const position = parseSnapshotFileName(name)
      if (position === undefined) continue

      const path = `${folder}/${name}`
      const file = await fileSystem.open(path)
      const found = await inspect(directory, { path, file, ...position }).catch(async (error: unknown) => {
        await file.close()
        throw error
      })
      if (found instanceof SnapshotFile) {
        whole.push(found)
        continue
      }

      cover('snapshot-recovery.corrupt')
      corrupt.push(found)
      await file.close()
    }

    const newest = Math.max(0, ...whole.map(({ index }) => index))
    for (const name of names) {
      if (isLeftover(name, newest)) await fileSystem.unlink(`${folder}/${name}`)
    }
  } catch (error) {
    for (const snapshot of whole) await snapshot.close()
    throw error
  }

  return { whole: whole.sort(newestFirst), corrupt: corrupt.sort(newestFirst) }
}

/** Verifies the header, the trailer and the size of a snapshot file. */
async function inspect(
  { clusterId, checksum }: Pick<SnapshotDirectory, 'clusterId' | 'checksum'>,
  { path, file, index, term }: LogPosition & { readonly path: string; readonly file: File },
): Promise<SnapshotFile | CorruptSnapshot> {
  const size = await file.size()
  const corruption = (offset: number, problem: string): CorruptSnapshot => ({
    path,
    index,
    term,
    size,
    error: new StorageCorruptionError(path, offset, 0, problem),
  })

  const header = decodeSnapshotHeader(await file.read(0, snapshotHeaderBytes), checksum)
  if (header === undefined) return corruption(0, 'the header is corrupt')
  checkFormatVersion(path, header.version)
  if (header.clusterId !== clusterId) throw new StorageMismatchError(`${path} belongs to another cluster`)
  if (header.index !== index || header.term !== term) return corruption(0, 'the snapshot does not match its file name')
  if (header.size !== size)
    return corruption(Math.min(size, header.size), `the file has ${size} bytes, but the snapshot has ${header.size}`)

  const subject = { clusterId, index, term }
  const endOffset = size - snapshotEndBytes
  const endBytes = await file.read(endOffset, snapshotEndBytes)
  const end = decodeSnapshotEnd(endBytes, snapshotSeed(subject, checksum), checksum)
  if (end?.size !== size) return corruption(endOffset, 'the end is corrupt')

  return new SnapshotFile({ path, subject, size }, file, checksum)
}

/** Whether a file was left behind by an earlier process, and is of no use. */
function isLeftover(name: string, newest: LogIndex): boolean {
  if (!isUnfinishedName(name)) return false
  if (name.endsWith('.tmp')) return true
  // A partly received snapshot is kept for resuming only if it is newer than every complete one.
  return Number(name.slice(0, 20)) <= newest
}
