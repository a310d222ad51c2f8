// `copycat dev` links a project and its development cluster by writing one random id to both. A path alone can't identify a
// project, because projects move, and others take their place.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The half of the link that is in the project. It moves with the project, and git ignores it. */
export interface ProjectMarker {
  readonly id: string
  /** Where `copycat dev` has put the data. A project has several clusters if it is also mounted in a container, for example. */
  readonly directories: readonly string[]
}

/** The half of the link that is in the cluster's directory. A directory without it belongs to whatever is at its path. */
export interface ClusterOwner {
  readonly id: string
  /** The project's real path. */
  readonly folder: string
  /** See {@link checkoutOf}. */
  readonly checkout?: string | undefined
}

/** It has a folder of its own, for its `.gitignore`, and no extension, so that formatters leave it alone. */
export function markerFile(folder: string): string {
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
export function readOwner(directory: string): ClusterOwner | undefined {
  const { id, folder, checkout } = readObject(ownerFile(directory))
  if (typeof id !== 'string' || typeof folder !== 'string') return undefined
  return { id, folder, checkout: typeof checkout === 'string' ? checkout : undefined }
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
export function checkoutOf(folder: string): string | undefined {
  let root = folder
  while (!existsSync(join(root, '.git'))) {
    if (dirname(root) === root) return undefined
    root = dirname(root)
  }

  const stats = [folder, join(root, '.git')].map((path) => statSync(path, { bigint: true }))
  if (stats.some(({ birthtimeNs }) => birthtimeNs === 0n)) return undefined
  return stats.map(({ ino, birthtimeNs }) => `${ino}@${birthtimeNs}`).join()
}

function readObject(file: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(new TextDecoder().decode(readFileSync(file))) as object) }
  } catch {
    return {}
  }
}
