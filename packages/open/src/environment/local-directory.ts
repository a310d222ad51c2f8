import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { defaultDirectoryOf, localDirectoryOf } from './data-folder.ts'
import { belongsToAnother, isPackage, markerLeftBehind, readMarker } from './project-link.ts'

/** The directory of a project's development cluster, or why it has none that it may use, and what to do about that. */
export type LocalDirectory =
  | { readonly directory: string }
  | { readonly directory?: undefined; readonly reason: string; readonly advice: string }

/** Finds the development cluster of the nearest folder for which `copycat dev` has run, up to the root of the project. */
export function findLocalDirectory(start: string = resolve()): LocalDirectory {
  const folders = projectFolders(start)
  const folder = folders.find(hasOwnCluster) ?? folders.at(-1)!
  const directory = localDirectoryOf(folder)
  if (directory === undefined) {
    const advice = 'set HOME to a writable folder, and run `npx copycat dev`'
    return { reason: 'this user has no home folder for a development cluster', advice }
  }

  const doubt = doubtAboutPackage(folders, folder)
  if (doubt !== undefined) return doubt
  if (!existsSync(directory)) return explainMissing(folder, directory)
  if (!belongsToAnother(directory, folder)) return { directory }

  return {
    reason: `the development cluster in ${directory} was made for an earlier project or clone at ${folder}`,
    advice: 'run `npx copycat dev` to start without its data, or `npx copycat dev --keep` to use it',
  }
}

/** A marker counts even without its data, so that a renamed package doesn't join the cluster of its workspace. */
export function hasOwnCluster(folder: string): boolean {
  const directories = [localDirectoryOf(folder), defaultDirectoryOf(folder)]
  return readMarker(folder) !== undefined || directories.some((directory) => directory !== undefined && existsSync(directory))
}

/** Says why the nearest package among `folders` can't use the cluster of `project`, if it may once have had its own. */
export function doubtAboutPackage(folders: readonly string[], project: string): { reason: string; advice: string } | undefined {
  const folder = folders.slice(0, folders.indexOf(project)).find(isPackage)
  const directory = localDirectoryOf(project)
  if (folder === undefined || directory === undefined) return undefined

  const marker = markerLeftBehind(project, directory, folder)
  if (marker === undefined) return undefined

  return {
    reason: `${dirname(marker)} had its own development cluster, and may have been renamed to ${folder}`,
    advice: `move ${marker} there and run \`npx copycat dev\`, or delete it if that is another package`,
  }
}

function explainMissing(folder: string, directory: string): LocalDirectory {
  const candidates = [...(readMarker(folder)?.directories ?? []), defaultDirectoryOf(folder)]
  const known = candidates.filter((other) => other !== undefined).filter((other) => existsSync(other))

  const elsewhere = known.find((other) => basename(other) === basename(directory) && !belongsToAnother(other, folder))
  if (elsewhere !== undefined) {
    return {
      reason: `this project's development cluster is in ${dirname(elsewhere)}, but this process looks in ${dirname(directory)}`,
      advice: 'give it the same XDG_DATA_HOME and HOME as when you created the cluster. Some editors change them',
    }
  }

  if (known.some((other) => basename(other) !== basename(directory))) {
    return {
      reason: `${folder} was moved or copied since its development cluster was made`,
      advice: 'run `npx copycat dev`, which finds the data of a moved project, and gives a copy its own cluster',
    }
  }

  const byHand = `create the folder ${directory}, or move .copycat to that path`
  return {
    reason: 'this project has no development cluster',
    advice: `run \`npx copycat dev\` once (without @copycat/cli, ${byHand})`,
  }
}

/** The real paths from `start` up to the root of its workspace, or else up to the nearest `package.json`, if there is one. */
export function projectFolders(start: string): string[] {
  const folders = foldersUpFrom(realpathSync.native(start))
  const root = findWorkspace(folders) ?? folders.find(isPackage) ?? folders[0]!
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
