import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { execaSync } from 'execa'

interface Manifest {
  readonly version: string
  readonly private?: boolean
  readonly dependencies?: Readonly<Record<string, string>>
}

/** How packed packages differ by where they go. */
export interface PackOptions {
  /** @default all that are published */
  readonly folders?: readonly string[]
  /** A package manager that will install them from files. They then find each other without a registry. @default 'registry' */
  readonly target?: 'registry' | 'npm' | 'pnpm' | 'yarn'
}

/** The version of all packages. */
export function versionOf(root: string): string {
  return manifestOf(root, 'all').version
}

/** The folders of `packages/` that are published: all but the private ones, such as the manual. */
export function publishedFolders(root: string): string[] {
  return readdirSync(path.join(root, 'packages'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .filter((folder) => manifestOf(root, folder).private !== true)
}

/**
 * These packages, and all packages of Copycat that they need.
 * @param wanted names such as `@copycat/all`, or only `all`.
 * @returns the names of their folders.
 * @throws {Error} when there is no such package.
 */
export function withDependencies(root: string, wanted: readonly string[]): string[] {
  const folders = new Set(wanted.map(folderOf))
  for (const folder of folders)
    for (const name of Object.keys(manifestOf(root, folder).dependencies ?? {})) if (isOurs(name)) folders.add(folderOf(name))
  return [...folders].sort()
}

/**
 * Packs packages as they would be published. They must have been built.
 * @param directory gets the tarballs.
 * @returns absolute path of the tarball by name of the package's folder.
 */
export function pack(root: string, directory: string, options: PackOptions = {}): Map<string, string> {
  const { folders = publishedFolders(root), target = 'registry' } = options
  const filters = folders.map((folder) => `--filter=./packages/${folder}`)
  const env = { PACK_FOR: target }
  execaSync('pnpm', ['--recursive', ...filters, 'pack', '--pack-destination', directory], { cwd: root, env })
  return new Map(folders.map((folder) => [folder, path.join(directory, tarballName(root, folder))]))
}

export function tarballName(root: string, folder: string): string {
  return `copycat-${folder}-${manifestOf(root, folder).version}.tgz`
}

export function isOurs(name: string): boolean {
  return name.startsWith('@copycat/')
}

export function folderOf(name: string): string {
  return name.replace(/^@copycat\//, '')
}

function manifestOf(root: string, folder: string): Manifest {
  const file = path.join(root, 'packages', folder, 'package.json')
  if (!existsSync(file)) throw new Error(`there is no package @copycat/${folder}`)
  return JSON.parse(readFileSync(file, 'utf8')) as Manifest
}
