import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'

/**
 * Where the development cluster of a project keeps its data. It is outside of the project, so that no copy carries it along and
 * no web server serves it. `copycat dev` creates the directory, and its existence is the permission to run such a cluster.
 * @param folder a real path.
 */
export async function localDirectoryOf(folder: string): Promise<string> {
  // The library throws when it is imported by a user without a home directory, as in many production containers.
  const { default: envPaths } = await import('env-paths')
  const hash = createHash('sha256').update(folder).digest('hex').slice(0, 16)
  return join(envPaths('copycat', { suffix: '' }).data, `${basename(folder).slice(0, 40)}-${hash}`)
}

/** The directory of the development cluster: the nearest one that exists, or else the one for the root of the project. */
export async function findLocalDirectory(start: string = resolve()): Promise<string> {
  const directories = await Promise.all(projectFolders(start).map(localDirectoryOf))
  return directories.find((directory) => existsSync(directory)) ?? directories.at(-1)!
}

/** The real paths from `start` up to the root of its workspace, or else up to the nearest `package.json`, if there is one. */
export function projectFolders(start: string): string[] {
  const folders = foldersUpFrom(realpathSync.native(start))
  const root = findWorkspace(folders) ?? folders.find((folder) => existsSync(join(folder, 'package.json'))) ?? folders[0]!
  return folders.slice(0, folders.indexOf(root) + 1)
}

function foldersUpFrom(folder: string): string[] {
  const parent = dirname(folder)
  return parent === folder ? [folder] : [folder, ...foldersUpFrom(parent)]
}

function findWorkspace(folders: readonly string[]): string | undefined {
  for (const folder of folders) {
    // A stray manifest in the home directory would put all of a user's projects into one cluster.
    if (isHome(folder)) return undefined
    if (isWorkspace(folder)) return folder

    // In a worktree or a submodule, `.git` is a file.
    if (existsSync(join(folder, '.git'))) return undefined
  }

  return undefined
}

function isHome(folder: string): boolean {
  try {
    return realpathSync.native(folder) === realpathSync.native(homedir())
  } catch {
    // The user of a container may have no home directory.
    return false
  }
}

function isWorkspace(folder: string): boolean {
  if (existsSync(join(folder, 'pnpm-workspace.yaml'))) return true

  try {
    // Like the package managers, a `TextDecoder` skips the byte order mark that some editors on Windows write.
    const text = new TextDecoder().decode(readFileSync(join(folder, 'package.json')))
    const { workspaces } = JSON.parse(text) as { workspaces?: { packages?: unknown } }

    // Yarn and Bun also accept an object. Without `packages`, it only holds the settings of one package, such as `nohoist`.
    return Array.isArray(workspaces?.packages ?? workspaces)
  } catch {
    return false
  }
}
