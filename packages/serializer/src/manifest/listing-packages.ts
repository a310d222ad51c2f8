import { readFile, realpath } from 'node:fs/promises'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { RegistrationError } from '../errors.ts'

/** A package whose manifest lists types. */
export interface ListingPackage {
  readonly name: string
  /** Its real path, without symbolic links. */
  readonly directory: string
  /** The module paths from `copycat.types` in its package.json. */
  readonly types: readonly string[]
}

/** The fields of a package.json that this module reads. */
interface Manifest {
  readonly name?: unknown
  readonly copycat?: { readonly types?: unknown }
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

interface FoundPackage {
  readonly directory: string
  readonly manifest: Manifest
}

/**
 * Finds the packages that list types: the package of `from`, its dependencies, and the dependencies of packages that list types.
 * Sorted by name.
 * @throws {RegistrationError} if there is no manifest, or one is malformed.
 */
export async function listingPackages(from: string | URL): Promise<ListingPackage[]> {
  const start = String(from).startsWith('file:') ? fileURLToPath(from) : path.resolve(String(from))
  const application = await findNearest(start)
  if (application === undefined) throw new RegistrationError(`there is no package.json in ${start} or a folder above it`)

  const found = new Map<string, ListingPackage>()
  const seen = new Set<string>()
  const visit = async (one: FoundPackage, isApplication: boolean): Promise<void> => {
    if (seen.has(one.directory)) return
    seen.add(one.directory)

    const listing = listingOf(one)
    if (listing !== undefined) found.set(one.directory, listing)

    // Do not search the dependencies of a package without types: they rarely list types, and searching all packages would take
    // seconds.
    if (listing === undefined && !isApplication) return
    for (const name of dependenciesOf(one.manifest)) {
      const dependency = await findInstalled(name, one.directory)
      if (dependency !== undefined) await visit(dependency, false)
    }
  }

  await visit(application, true)
  return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)))
}

function listingOf({ directory, manifest }: FoundPackage): ListingPackage | undefined {
  const types = manifest.copycat?.types
  if (types === undefined) return undefined

  const name = typeof manifest.name === 'string' ? manifest.name : directory
  if (!Array.isArray(types) || !types.every((entry) => typeof entry === 'string')) {
    throw new RegistrationError(`copycat.types in the package.json of ${name} must be a list of paths`)
  }
  return { name, directory, types }
}

function dependenciesOf({ dependencies, optionalDependencies, peerDependencies }: Manifest): string[] {
  return [...new Set([dependencies, optionalDependencies, peerDependencies].flatMap((one) => Object.keys(one ?? {})))].sort()
}

/** Finds a package like an import in `directory` would. Returns undefined if it is not installed: it may be optional. */
async function findInstalled(name: string, directory: string): Promise<FoundPackage | undefined> {
  for (const folder of upwards(directory)) {
    const found = await readPackage(path.join(folder, 'node_modules', name))
    if (found !== undefined) return found
  }
  return undefined
}

async function findNearest(start: string): Promise<FoundPackage | undefined> {
  for (const folder of upwards(start)) {
    const found = await readPackage(folder)
    if (found !== undefined) return found
  }
  return undefined
}

async function readPackage(folder: string): Promise<FoundPackage | undefined> {
  let text: string
  let directory: string
  try {
    directory = await realpath(folder)
    text = await readFile(path.join(directory, 'package.json'), 'utf8')
  } catch {
    return undefined
  }

  try {
    // Node.js and npm accept a byte order mark, which some editors on Windows write.
    const manifest = JSON.parse(text.replace(/^\uFEFF/, '')) as Manifest | null
    if (typeof manifest === 'object' && manifest !== null) return { directory, manifest }
  } catch (cause) {
    throw new RegistrationError(`the package.json in ${directory} is not valid JSON`, cause)
  }
  throw new RegistrationError(`the package.json in ${directory} is not an object`)
}

/** Returns the folder and all folders above it. */
function upwards(folder: string): string[] {
  const parent = path.dirname(folder)
  return parent === folder ? [folder] : [folder, ...upwards(parent)]
}
