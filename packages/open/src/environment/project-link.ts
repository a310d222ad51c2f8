// `copycat dev` links a project and its development cluster by writing one random id to both. A path alone can't identify a
// project, because projects move, and others take their place.
import { randomUUID } from 'node:crypto'
import { existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs'
// eslint-disable-next-line no-restricted-syntax -- Unlike our data files, the marker must be readable by other users.
import { mkdir, rename, writeFile } from 'node:fs/promises'
import { dirname, join, sep } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { NodeFileSystem } from '@copycat/storage'
import { publishFile } from '@copycat/storage/internal'

/** The half of the link that is in the project. It moves with the project, and git ignores it. */
export interface ProjectMarker {
  readonly id: string
  /** Where `copycat dev` has put the data. A project has several clusters if it is also mounted in a container, for example. */
  readonly directories: readonly string[]
}

/** The half of the link that is in the cluster's directory. A directory without it belongs to whatever is at its path. */
interface ClusterOwner {
  readonly id: string
  /** The project's real path. */
  readonly folder: string
  /** See {@link checkoutOf}. */
  readonly checkout?: string | undefined
  /** Whether the folder had a `package.json`. */
  readonly isPackage: boolean
}

/** It has a folder of its own, for its `.gitignore`, and no extension, so that formatters leave it alone. */
function markerFile(folder: string): string {
  return join(folder, '.copycat-dev', 'project')
}

export function ownerFile(directory: string): string {
  return join(directory, 'project.json')
}

/** @returns undefined if the file is missing or damaged. `copycat dev` replaces it then. */
export function readMarker(folder: string): ProjectMarker | undefined {
  const { id, directories } = readObject(markerFile(folder))
  if (typeof id !== 'string' || !Array.isArray(directories)) return undefined
  return { id, directories: directories.map(String) }
}

/** @returns undefined if the file is missing or damaged. */
function readOwner(directory: string): ClusterOwner | undefined {
  const { id, folder, checkout, isPackage } = readObject(ownerFile(directory))
  if (typeof id !== 'string' || typeof folder !== 'string') return undefined
  return { id, folder, checkout: typeof checkout === 'string' ? checkout : undefined, isPackage: isPackage === true }
}

/** Whether the cluster in `directory` was made for another project than the one that is now in `folder`. */
export function belongsToAnother(directory: string, folder: string): boolean {
  const owner = readOwner(directory)
  if (owner === undefined || owner.id === readMarker(folder)?.id) return false
  return owner.checkout === undefined || owner.checkout !== checkoutOf(folder)
}

/**
 * Recognizes a project after `git clean` has deleted its marker, by the inodes and creation times of its folder and its `.git`.
 * @returns undefined outside of a repository, and on a file system without creation times, because inodes are reused.
 */
function checkoutOf(folder: string): string | undefined {
  let root = folder
  while (!existsSync(join(root, '.git'))) {
    if (dirname(root) === root) return undefined
    root = dirname(root)
  }

  const stats = [folder, join(root, '.git')].map((path) => statSync(path, { bigint: true }))
  if (stats.some(({ birthtimeNs }) => birthtimeNs === 0n)) return undefined
  return stats.map(({ ino, birthtimeNs }) => `${ino}@${birthtimeNs}`).join()
}

/**
 * Git leaves the marker behind when it renames a package. Finds such a marker from before `folder` was made.
 * @param directory where the cluster of the workspace's root belongs.
 */
export function markerLeftBehind(root: string, directory: string, folder: string): string | undefined {
  const { birthtimeMs } = statSync(folder)

  for (const cluster of clustersBeside(directory)) {
    const owner = readOwner(cluster)
    if (owner?.isPackage !== true || !owner.folder.startsWith(root + sep) || isPackage(owner.folder)) continue

    const isOlder = birthtimeMs === 0 || statSync(ownerFile(cluster)).mtimeMs <= birthtimeMs
    if (isOlder && readMarker(owner.folder)?.id === owner.id) return dirname(markerFile(owner.folder))
  }
  return undefined
}

export function isPackage(folder: string): boolean {
  return existsSync(join(folder, 'package.json'))
}

function clustersBeside(directory: string): string[] {
  const dataFolder = dirname(directory)
  return existsSync(dataFolder) ? readdirSync(dataFolder).map((name) => join(dataFolder, name)) : []
}

/** What the project's marker says about the other clusters in the user's data folder. */
export interface Origin {
  /** The directory of the project's cluster, if the project has moved since that was made. */
  readonly movedFrom: string | undefined
  /** Whether the marker came with a copy of another project, which still uses it. */
  readonly isCopy: boolean
}

/** @param directory where the cluster of a project at this path belongs. */
export function originOf(project: string, directory: string): Origin {
  const id = readMarker(project)?.id

  let movedFrom: string | undefined
  for (const cluster of clustersBeside(directory)) {
    const owner = readOwner(cluster)
    if (owner === undefined || owner.id !== id || cluster === directory) continue

    if (owner.folder !== project && isInPlace(cluster, owner)) return { movedFrom: undefined, isCopy: true }
    movedFrom = cluster
  }
  return { movedFrom, isCopy: false }
}

/** Whether a cluster's project is still in its folder, even if `git clean` has deleted its marker. */
function isInPlace(cluster: string, { id, folder, isPackage: wasPackage }: ClusterOwner): boolean {
  if (readMarker(folder)?.id === id) return true
  return existsSync(folder) && isPackage(folder) === wasPackage && !belongsToAnother(cluster, folder)
}

/**
 * Writes the project's marker, unless it is up to date.
 * @returns the project's id.
 */
export async function markProject(project: string, directory: string, { isCopy }: Origin): Promise<string> {
  const known = isCopy ? undefined : readMarker(project)
  const others = known?.directories.filter((other) => other !== directory && existsSync(other)) ?? []
  const marker: ProjectMarker = { id: known?.id ?? randomUUID(), directories: [directory, ...others] }
  if (isDeepStrictEqual(marker, known)) return marker.id

  const file = markerFile(project)
  const folder = dirname(file)
  await mkdir(folder, { recursive: true })
  if (lstatSync(folder).isSymbolicLink()) throw new Error(`${folder} is a symbolic link`)

  await replaceFile(join(folder, '.gitignore'), '*\n')
  await replaceFile(file, `${JSON.stringify(marker)}\n`)
  return marker.id
}

/** Records in a cluster's directory which project it belongs to. */
export function recordOwner(directory: string, project: string, id: string): Promise<void> {
  const owner: ClusterOwner = { id, folder: project, checkout: checkoutOf(project), isPackage: isPackage(project) }
  const bytes = Buffer.from(`${JSON.stringify(owner)}\n`)
  return publishFile(new NodeFileSystem(), ownerFile(directory), (file) => file.write(bytes, 0))
}

/** A starting application never sees half of the file, and a link in its place is not followed. */
async function replaceFile(file: string, text: string): Promise<void> {
  const part = `${file}.${randomUUID()}`
  await writeFile(part, text, { flush: true })
  await rename(part, file)
}

function readObject(file: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(new TextDecoder().decode(readFileSync(file))) as object) }
  } catch {
    return {}
  }
}
