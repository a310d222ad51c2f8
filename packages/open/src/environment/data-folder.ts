import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { homedir, userInfo } from 'node:os'
import { basename, isAbsolute, join, resolve } from 'node:path'

/**
 * Where the development cluster of a project keeps its data. It is outside of the project, so that no copy carries it along and
 * no web server serves it.
 * @param folder a real path.
 * @returns undefined if the user has no data folder, as in many production containers.
 */
export function localDirectoryOf(folder: string): string | undefined {
  const name = directoryNameOf(folder)

  // A relative or empty variable is ignored, unless an earlier release has already stored this cluster there.
  const unchecked = dataFolderIn(attempt(homedir), (path) => path !== '')
  if (unchecked !== undefined && existsSync(join(unchecked, name))) return resolve(unchecked, name)

  const dataFolder = dataFolderIn(homeFolder(), isAbsolute)
  return dataFolder === undefined ? undefined : join(dataFolder, name)
}

/** Like {@link localDirectoryOf}, for a process in which `XDG_DATA_HOME` isn't set. */
export function defaultDirectoryOf(folder: string): string | undefined {
  const dataFolder = dataFolderIn(homeFolder(), () => false)
  return dataFolder === undefined ? undefined : join(dataFolder, directoryNameOf(folder))
}

function directoryNameOf(folder: string): string {
  const hash = createHash('sha256').update(folder).digest('hex').slice(0, 16)
  return `${basename(folder).slice(0, 40)}-${hash}`
}

/** @param accepts whether to use the path in the platform's variable. */
function dataFolderIn(home: string | undefined, accepts: (path: string) => boolean): string | undefined {
  const { platform, env } = process
  const inHome = (...path: string[]): string | undefined => (home === undefined ? undefined : join(home, ...path))
  if (platform === 'darwin') return inHome('Library/Application Support/copycat')

  const [variable, standard, own] =
    platform === 'win32' ? ['LOCALAPPDATA', 'AppData/Local', 'copycat/Data'] : ['XDG_DATA_HOME', '.local/share', 'copycat']
  const given = env[variable] ?? ''
  return accepts(given) ? join(given, own) : inHome(standard, own)
}

function homeFolder(): string | undefined {
  return [attempt(homedir), attempt(() => userInfo().homedir)].find((path) => path !== undefined && isAbsolute(path))
}

/** Node.js throws for a user id that has no entry in `/etc/passwd`. */
function attempt(read: () => string): string | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
