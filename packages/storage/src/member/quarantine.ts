import type { Context } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'
import { makeDirectoryDurably, renameDurably, syncRenames } from '../durable-files.ts'
import { isOutOfSpace, StorageCorruptionError, StorageFailedError } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import { readSegmentOwner } from '../log/log-recovery.ts'
import { parseSegmentFileName } from '../log/segment-format.ts'
import { isSpareFileName } from '../log/spare-files.ts'
import { isUnfinishedName, parseSnapshotFileName } from '../snapshot/snapshot-format.ts'
import { withFormerReserve } from './disk-reserve.ts'
import { readIdentity, type StoredIdentity, writeIdentity } from './identity-file.ts'
import type { BootstrapRecord } from './member-storage.ts'
import { MetaFile, type MetaFileOptions } from './meta-file.ts'
import { listMarkers } from '../log/newest-segment.ts'

/** The folder for the files of a member's previous incarnation. They keep their names, so it is a complete data directory. */
export function quarantineFolder(directory: string): string {
  return `${directory}/quarantine`
}

/** The file with the identity of the next incarnation. While it exists, the old files are still being quarantined. */
const nextIdentity = 'identity.next'

/** A folder of a member. A file that is neither complete nor temporary belongs to somebody else, and must stay where it is. */
interface Folder {
  readonly name: string
  readonly isComplete: (file: string) => boolean
  readonly isTemporary: (file: string) => boolean
}

const folders: readonly Folder[] = [
  { name: 'log', isComplete: (file) => parseSegmentFileName(file) !== undefined, isTemporary: isSpareFileName },
  { name: 'snapshots', isComplete: (file) => parseSnapshotFileName(file) !== undefined, isTemporary: isUnfinishedName },
]

/** Why a member quarantines its files. */
export interface QuarantineCause {
  readonly reason: Error
  /** The cluster to which the member belongs afterwards. Undefined: the same one as before. */
  readonly bootstrap: BootstrapRecord | undefined
}

/** Draws a new incarnation: 16 hexadecimal digits. */
export function newIncarnation(context: Pick<Context, 'random'>): string {
  return context.random('incarnation').bytes(8).toHex()
}

/**
 * Moves the files of a member to quarantine, because they cannot be trusted. The member keeps its bootstrap record, so that it
 * never bootstraps a second cluster. It gets a new incarnation, because the old one may have cast votes and acknowledged entries
 * that are now lost. An earlier quarantine is deleted. The caller must hold the lock.
 * @throws (rejects) `reason` when there is no other voter to fetch the data from.
 * @throws (rejects) {StorageFailedError} with `reason` as its cause, when the earlier quarantine may be the only copy.
 */
export async function quarantine(options: MetaFileOptions, { reason, bootstrap }: QuarantineCause): Promise<void> {
  const { fileSystem, directory, memberId, context, logger } = options

  // If an earlier process crashed while quarantining the files, its new identity is used and its work is finished.
  if (!(await isInFlight(fileSystem, directory))) {
    const former = await readIdentity(fileSystem, directory, context)
    if (former !== undefined && former.memberId !== memberId) throw reason

    if (former?.isReplicated === true) await removeQuarantine(options, former)
    if (await hasQuarantine(options))
      throw new StorageFailedError(onlyCopyAdvice(directory), { outcome: 'not-applied', cause: reason })

    // Leaving an unused cluster needs no other copy, and no identity either: at level `MEMORY`, it is gone by now.
    const replicated = former?.isReplicated === true ? former : undefined
    const kept = bootstrap === undefined ? replicated : { memberId, bootstrap }
    if (kept === undefined) throw reason

    const next = { ...kept, incarnation: newIncarnation(context), isReplicated: false }
    await withFormerReserve(fileSystem, directory, () => writeIdentity(fileSystem, directory, next, context, nextIdentity))
  }

  await finishQuarantine(options)
  logger.warn(`${reason.message}; the member moved its files to ${quarantineFolder(directory)} and is rejoining without them`)
}

async function isInFlight(fileSystem: FileSystem, directory: string): Promise<boolean> {
  return (await fileSystem.list(directory)).includes(nextIdentity)
}

/**
 * Finishes the work of {@link quarantine}, if any is pending. Call it with the lock, before anything else is read.
 *
 * A crash may interrupt this at any point, so the order matters. The old identity moves out after all other old files, and the
 * new one gets its name last. While the old identity file exists, all files beside it are old and must move. Once it has moved,
 * no old file is left.
 */
export async function finishQuarantine(options: MetaFileOptions): Promise<void> {
  const { fileSystem, directory } = options
  if (!(await isInFlight(fileSystem, directory))) return

  // The file names record how far the move has come, and the last process may have ended before they were durable.
  // This must come first: making the folder syncs `directory`, which would make a move durable only at its source.
  const target = quarantineFolder(directory)
  if ((await fileSystem.list(target)).length > 0) await syncRenames(fileSystem, directory, target)
  await makeDirectoryDurably(fileSystem, target)

  if ((await fileSystem.list(directory)).includes('identity')) {
    cover('setting-aside.moves')
    for (const folder of folders) await moveFolder(fileSystem, directory, folder)
    for (const marker of await listMarkers(fileSystem, directory)) await move(fileSystem, directory, marker)
    await move(fileSystem, directory, 'meta')
    await move(fileSystem, directory, 'identity')
  }

  // Create `meta` before the new identity takes effect, because a bootstrapped member without that file counts as corrupt.
  const meta = await MetaFile.open(options, true)
  await meta.close()

  await renameDurably(fileSystem, `${directory}/${nextIdentity}`, `${directory}/identity`)
}

/** Whether the quarantine holds an identity, a segment or a snapshot. */
export async function hasQuarantine({ fileSystem, directory }: MetaFileOptions): Promise<boolean> {
  const path = quarantineFolder(directory)

  for (const { name, isComplete } of folders) {
    if ((await fileSystem.list(`${path}/${name}`)).some(isComplete)) return true
  }
  return (await fileSystem.list(path)).includes('identity')
}

/** Adds advice to the error of a full disk if there is a quarantine, which the operator might otherwise delete for space. */
export async function withFullDiskAdvice(options: MetaFileOptions, error: unknown): Promise<unknown> {
  const isFull = error instanceof StorageFailedError && isOutOfSpace(error.cause)
  if (!isFull || !(await hasQuarantine(options).catch(() => false))) return error

  const message = `${error.message}; make room elsewhere on the disk if you can. ${onlyCopyAdvice(options.directory)}`
  return new StorageFailedError(message, { outcome: 'not-applied', cause: error.cause })
}

function onlyCopyAdvice(directory: string): string {
  return (
    `${quarantineFolder(directory)} may be the only copy of the data, so the member has kept it. If a majority is running `
    + `without this member, empty ${directory} and follow "Lost disk" in the manual. Otherwise, see "Lost majority"`
  )
}

/**
 * Deletes the quarantined files. Call it only if a leader has sent data to `current`: a leader has all committed entries.
 * @returns whether they were deleted. They are kept unless `current` has taken the place of their owner.
 */
export async function removeQuarantine(options: MetaFileOptions, current: StoredIdentity): Promise<boolean> {
  const { fileSystem, directory } = options
  const path = quarantineFolder(directory)
  if (!(await isSuccessor(options, current))) return false

  for (const { name: folder, isComplete, isTemporary } of folders) {
    const found = await fileSystem.list(`${path}/${folder}`)
    const names = found.filter((name) => isComplete(name) || isTemporary(name))
    for (const name of names) await fileSystem.unlink(`${path}/${folder}/${name}`)
    if (names.length > 0) await fileSystem.syncDirectory(`${path}/${folder}`)
  }

  // `identity` is deleted last, so that an interrupted removal can be finished.
  for (const name of [...(await listMarkers(fileSystem, path)), 'meta', 'identity']) await fileSystem.unlink(`${path}/${name}`)
  return true
}

/**
 * Whether `current` has replaced the quarantined incarnation. It has not if an operator has started another cluster here, or has
 * put some of the old files back: the rest of them may then exist only in the quarantine.
 */
async function isSuccessor({ fileSystem, directory, context }: MetaFileOptions, current: StoredIdentity): Promise<boolean> {
  const former = await readIdentity(fileSystem, quarantineFolder(directory), context).catch((error: unknown) => {
    if (error instanceof StorageCorruptionError) return undefined
    throw error
  })
  if (former === undefined || former.incarnation === current.incarnation) return false

  // Without other voters, a member quarantines its files only to leave a cluster that nobody has written to.
  const wasUnused = !former.isReplicated
  if (!wasUnused && former.bootstrap?.clusterId !== current.bootstrap?.clusterId) return false

  for (const name of await fileSystem.list(`${directory}/log`)) {
    if (parseSegmentFileName(name) === undefined) continue

    const owner = await readSegmentOwner(fileSystem, `${directory}/log/${name}`, (bytes) => context.checksum(bytes))
    if (owner !== undefined && owner.incarnation !== current.incarnation) return false
  }
  return true
}

async function moveFolder(fileSystem: FileSystem, directory: string, folder: Folder): Promise<void> {
  const from = `${directory}/${folder.name}`
  const to = `${quarantineFolder(directory)}/${folder.name}`
  await makeDirectoryDurably(fileSystem, to)
  // The loss of this folder may be the very reason for the quarantine, and a missing folder cannot be synced.
  await makeDirectoryDurably(fileSystem, from)

  for (const name of await fileSystem.list(from)) {
    if (folder.isTemporary(name)) await fileSystem.unlink(`${from}/${name}`)
    // eslint-disable-next-line no-restricted-syntax -- One sync below serves all files.
    else if (folder.isComplete(name)) await fileSystem.rename(`${from}/${name}`, `${to}/${name}`)
  }

  // Sync even if there was nothing to move: an earlier attempt may have moved all files and failed before its sync.
  await syncRenames(fileSystem, from, to)
}

async function move(fileSystem: FileSystem, directory: string, name: string): Promise<void> {
  if (!(await fileSystem.list(directory)).includes(name)) return
  await renameDurably(fileSystem, `${directory}/${name}`, `${quarantineFolder(directory)}/${name}`)
}
