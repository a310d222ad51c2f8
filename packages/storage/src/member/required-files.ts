import type { HardState } from '@copycat/raft-types'
import { StorageCorruptionError, StorageMismatchError } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import { parseSegmentFileName } from '../log/segment-format.ts'
import { parseSnapshotFileName } from '../snapshot/snapshot-format.ts'
import { readSignature } from '../file-signature.ts'

// Which files a member's directory must have, and which it must not. A member and `copycat log` share these checks.

/** Which of the files that hold entries a directory has. */
export interface StoredState {
  readonly hasLog: boolean
  /** Whether there is a log or a snapshot. */
  readonly hasState: boolean
}

/** The files that a first start overwrites, with the bytes that ours begin with. */
const ownSignatures = { meta: 'CCTV', acknowledged: 'CCAK', 'identity.tmp': 'CCID', 'identity.next': 'CCID' }

/** Looks for segments and snapshots. */
export async function findStoredState(fileSystem: FileSystem, directory: string): Promise<StoredState> {
  const segments = await fileSystem.list(`${directory}/log`)
  if (segments.some((name) => parseSegmentFileName(name) !== undefined)) return { hasLog: true, hasState: true }

  const snapshots = await fileSystem.list(`${directory}/snapshots`)
  return { hasLog: false, hasState: snapshots.some((name) => parseSnapshotFileName(name) !== undefined) }
}

/** @throws {StorageCorruptionError} if the log is gone. The member would vote without the entries that it acknowledged. */
export function checkHasLog(directory: string, { hasLog, hasState }: StoredState, { currentTerm }: HardState): void {
  if (hasLog || (!hasState && currentTerm === 0)) return

  const problem = 'the log is missing, but this member has voted or has snapshots, so it has lost its entries'
  throw new StorageCorruptionError(`${directory}/log`, 0, 1, problem)
}

/** The error for a directory that has lost its file `identity`. */
export function missingIdentityError(directory: string): StorageCorruptionError {
  return new StorageCorruptionError(`${directory}/identity`, 0, 0, 'the file is missing, but there is a log')
}

/** The error for a directory that has lost its file `meta`. */
export function missingMetaError(directory: string): StorageCorruptionError {
  const problem = 'the file is missing, but there is a log, so this member has lost its votes'
  return new StorageCorruptionError(`${directory}/meta`, 0, 0, problem)
}

/** @throws (rejects) {StorageMismatchError} if a first start would overwrite a file that another program has made. */
export async function checkNoForeignFiles(fileSystem: FileSystem, directory: string): Promise<void> {
  const names = await fileSystem.list(directory)
  if (names.includes('identity')) return

  const foreign: string[] = []
  for (const [name, signature] of Object.entries(ownSignatures)) {
    if (!names.includes(name)) continue

    const start = await readSignature(fileSystem, `${directory}/${name}`)
    // An interrupted quarantine has moved `identity`, and everything here is ours.
    if (name === 'identity.next' && start === signature) return
    // A crash can leave one of our files empty, or filled with zeros, unless it is renamed into place.
    if (name === 'identity.next' || !signature.startsWith(start.replaceAll('\0', ''))) foreign.push(name)
  }

  if (foreign.length > 0)
    throw new StorageMismatchError(
      `${directory} has files that Copycat did not write and would overwrite: ${foreign.join(', ')}. Use a directory of its own`,
    )
}
