import { type BigIntStats, lstatSync, readdirSync, type Stats, statSync } from 'node:fs'
import { join } from 'node:path'
import { ConfigurationError } from '@copycat/utils'

/**
 * Checks that nobody else has prepared the directory of a local cluster. Whoever made it would know its secret and
 * choose its jobs, and a link inside it would redirect our writes to any file of this user.
 * A directory that does not exist passes.
 * @throws {ConfigurationError} if the directory or something in it belongs to another user, or if it contains a symbolic link.
 */
export function checkOwnDirectory(directory: string): void {
  // The directory itself may be a link, as long as this user owns both ends.
  const link = attempt(() => lstatSync(directory))
  checkOwner(directory, directory, link)
  const target = attempt(() => statSync(directory))
  checkOwner(directory, directory, target)

  const folders = checkEntries(directory, directory)
  for (const folder of folders) checkEntries(directory, folder)
}

/** @returns the subfolders of `folder`. */
function checkEntries(directory: string, folder: string): string[] {
  // `lost+found` belongs to root on any volume.
  const names = (attempt(() => readdirSync(folder)) ?? []).filter((name) => name !== 'lost+found')
  return names.flatMap((name) => {
    const path = join(folder, name)

    // Some versions of Node.js stop resolving links in the paths of modules after a plain stat of a socket, such as the lock's,
    // which breaks imports under pnpm. They keep the result of a `bigint` stat elsewhere.
    const stats = attempt(() => lstatSync(path, { bigint: true }))
    if (stats?.isSymbolicLink() === true)
      refuse(directory, `${path} is a symbolic link, and Copycat does not write through links in ${directory}. Remove the link`)
    checkOwner(directory, path, stats)
    return stats?.isDirectory() === true ? [path] : []
  })
}

function checkOwner(directory: string, path: string, stats: Stats | BigIntStats | undefined): void {
  // Windows has no user ids.
  const user = process.geteuid?.()
  if (stats === undefined || user === undefined || Number(stats.uid) === user) return

  refuse(
    directory,
    `${path} belongs to another user (uid ${stats.uid}, while this process has uid ${user}), so the cluster in it cannot be `
      + 'trusted. Run as that user, or change the owner if the data is yours',
  )
}

function refuse(directory: string, message: string): never {
  throw new ConfigurationError('dataDir', directory, 'must belong to this user and contain no links', message)
}

/** A running member renames and removes files at any time, and it reports the ones it cannot read by itself. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
