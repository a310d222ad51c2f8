import { basename, dirname } from 'node:path'
import { StorageFailedError } from '../errors.ts'
import type { FileSystem } from '../file-system.ts'
import { readSignature } from '../file-signature.ts'

/** The first bytes of an empty file, and of a backup. */
const replaceable: ReadonlySet<string> = new Set(['', 'CSNP'])

/** The folders that a member keeps in its directory. */
const memberFolders: ReadonlySet<string> = new Set(['log', 'snapshots', 'quarantine'])

/**
 * Finds the file that a backup to `path` creates or replaces. It is renamed into place, which destroys whatever is there.
 * @throws (rejects) {StorageFailedError} if that is neither empty nor a backup, or is in a data directory.
 */
export async function findBackupTarget(fileSystem: FileSystem, path: string): Promise<string> {
  const refusal = (reason: string): StorageFailedError =>
    new StorageFailedError(`${path} ${reason}, so no backup was written there`, { outcome: 'not-applied' })

  const { target, isSpecial } = (await fileSystem.resolve?.(path)) ?? { target: path, isSpecial: false }
  if (isSpecial) throw refusal('is not a regular file')

  const folder = dirname(target)
  if (await isInDataDirectory(fileSystem, folder)) throw refusal("is among the files of a member's data directory")

  const names = await fileSystem.list(folder)
  if (names.includes(basename(target)) && !replaceable.has(await readSignature(fileSystem, target)))
    throw refusal('exists and is not a backup')

  return target
}

async function isInDataDirectory(fileSystem: FileSystem, folder: string): Promise<boolean> {
  // Somebody else's file of this name may be unreadable, or a folder.
  const signature = await readSignature(fileSystem, `${folder}/identity`).catch(() => '')
  if (signature === 'CCID') return true

  return memberFolders.has(basename(folder)) && isInDataDirectory(fileSystem, dirname(folder))
}
