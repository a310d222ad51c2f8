import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'

/** The directory of the local cluster: the single-member cluster that a process runs when nothing is configured. */
const localDirectory = '.copycat'

/**
 * The directory of the local cluster, which may not exist yet. A new one belongs at the root of the workspace, or else beside the
 * nearest `package.json`. One that exists on the way there is used instead. Outside of a project, this only looks in `start`.
 */
export function findLocalDirectory(start: string = resolve()): string {
  const folders = foldersUpFrom(start)
  const root = findWorkspace(folders) ?? folders.find((folder) => existsSync(join(folder, 'package.json'))) ?? start

  const chosen = folders.find((folder) => folder === root || existsSync(join(folder, localDirectory)))!
  return join(chosen, localDirectory)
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
