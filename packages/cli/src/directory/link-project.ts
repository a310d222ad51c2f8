import { randomUUID } from 'node:crypto'
import { existsSync, lstatSync, readdirSync } from 'node:fs'
// eslint-disable-next-line no-restricted-syntax -- Unlike our data files, the marker must be readable by other users.
import { mkdir, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import {
  checkoutOf,
  type ClusterOwner,
  markerFile,
  ownerFile,
  type ProjectMarker,
  readMarker,
  readOwner,
} from '@copycat/open/internal'
import { NodeFileSystem } from '@copycat/storage'
import { publishFile } from '@copycat/storage/internal'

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
  const clusters = readdirSync(dirname(directory)).map((name) => join(dirname(directory), name))

  let movedFrom: string | undefined
  for (const cluster of clusters) {
    const owner = readOwner(cluster)
    if (owner === undefined || owner.id !== id || cluster === directory) continue

    if (owner.folder !== project && readMarker(owner.folder)?.id === id) return { movedFrom: undefined, isCopy: true }
    movedFrom = cluster
  }
  return { movedFrom, isCopy: false }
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
  const owner: ClusterOwner = { id, folder: project, checkout: checkoutOf(project) }
  const bytes = Buffer.from(`${JSON.stringify(owner)}\n`)
  return publishFile(new NodeFileSystem(), ownerFile(directory), (file) => file.write(bytes, 0))
}

/** A starting application never sees half of the file, and a link in its place is not followed. */
async function replaceFile(file: string, text: string): Promise<void> {
  const part = `${file}.${randomUUID()}`
  await writeFile(part, text, { flush: true })
  await rename(part, file)
}
