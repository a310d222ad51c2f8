import { lstat } from 'node:fs/promises'
import { CommandFailure } from './failure.ts'

/**
 * A backup is renamed into place, which would replace a pipe, a device or a link such as `/dev/stdout` instead of writing to it.
 * @throws (rejects) {CommandFailure} for `-`, and if the path exists but is not a regular file.
 */
export async function checkBackupTarget(path: string): Promise<void> {
  // If the path is inaccessible, the attempt to write it reports why.
  const existing = await lstat(path).catch(() => undefined)
  if (path === '-' || existing?.isFile() === false)
    throw new CommandFailure(`The backup could not be written: "${path}" is not a regular file. Write to a file, and copy that.`)
}
