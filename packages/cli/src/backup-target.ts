import { NodeFileSystem } from '@copycat/storage'
import { findBackupTarget, messageOf } from '@copycat/storage/internal'
import { CommandFailure } from './failure.ts'

/**
 * Checks where a backup would go, before any work is done. Resolves with the file, which differs from `path` if that is a link.
 * @throws (rejects) {CommandFailure} for `-`, and if the backup would destroy something.
 */
export async function checkBackupTarget(path: string): Promise<string> {
  if (path === '-')
    throw new CommandFailure('The backup could not be written: "-" is not a regular file. Write to a file, and copy that.')

  try {
    return await findBackupTarget(new NodeFileSystem(), path)
  } catch (error) {
    throw new CommandFailure(`The backup could not be written: ${messageOf(error)}.`, undefined, { cause: error })
  }
}
