import { execFileSync } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { withoutRelativeLinks } from './readme-links.ts'

export { relativeLinksOf } from './readme-links.ts'

interface Manifest {
  readonly version: string
  readonly private?: boolean
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

/** How packed packages differ by where they go. */
export interface PackOptions {
  /** @default all that are published */
  readonly folders?: readonly string[]
  /** The web address below which the files of the repository are, for the links of READMEs. @default the links become text */
  readonly files?: string
  /** Returns the package.json of a tarball. */
  readonly editManifest?: (manifest: Manifest, folder: string) => object
}

/** The version of all packages. */
export function versionOf(root: string): string {
  return manifestOf(root, 'all').version
}

/** The folders of `packages/` that are published: all but the private ones, such as the manual. */
export function publishedFolders(root: string): string[] {
  return readdirSync(path.join(root, 'packages')).filter((folder) => manifestOf(root, folder).private !== true)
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
  const { folders = publishedFolders(root), files, editManifest = (manifest) => manifest } = options
  run('pnpm', ['--recursive', ...filtersOf(folders), 'pack', '--pack-destination', directory], root)
  const tarballs = new Map(folders.map((folder) => [folder, path.join(directory, tarballName(root, folder))]))
  for (const [folder, tarball] of tarballs) {
    editTarball(tarball, (contents) => {
      for (const name of ['LICENSE', 'NOTICE']) copyFileSync(path.join(root, name), path.join(contents, name))
      editFile(path.join(contents, 'README.md'), (text) => withoutRelativeLinks(text, `packages/${folder}`, files))
      editFile(path.join(contents, 'package.json'), (text) =>
        jsonOf(editManifest(withPeersOfItsVersion(JSON.parse(text) as Manifest), folder)),
      )
    })
  }
  return tarballs
}

/** In the repository, peers among our packages accept every version: `.changeset/README.md` says why. */
export function withPeersOfItsVersion(manifest: Manifest): Manifest {
  if (manifest.peerDependencies === undefined) return manifest
  const peers = Object.entries(manifest.peerDependencies).map(
    ([name, range]) => [name, isOurs(name) ? `^${manifest.version}` : range] as const,
  )
  return { ...manifest, peerDependencies: Object.fromEntries(peers) }
}

/** The packages of Copycat that a project names in its package.json, if it has one. */
export function installedIn(project: string): string[] {
  const file = path.join(project, 'package.json')
  const { dependencies, devDependencies } = (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}) as Partial<Manifest>
  return Object.keys({ ...dependencies, ...devDependencies }).filter(isOurs)
}

/**
 * Installs packages in a project with npm, although no registry has them. They and their dependencies must have been built. The
 * tarballs stay in the project's folder `vendor`, so that `npm ci` works wherever it is copied to. They name each other by their
 * files, so the project's package.json gets one line for each wanted package, and none for their parts.
 * @param project absolute path. The folder and its package.json are created if they are missing.
 * @param wanted as for {@link withDependencies}. It must include those that the project has already.
 */
export function installInto(root: string, project: string, wanted: readonly string[]): void {
  const vendor = path.join(project, 'vendor')
  mkdirSync(vendor, { recursive: true })
  const manifest = path.join(project, 'package.json')
  // Without it, npm would look for a project in the folders above.
  if (!existsSync(manifest)) writeFileSync(manifest, jsonOf({ private: true, type: 'module' }))
  const earlier = readdirSync(vendor).filter((name) => /^copycat-[\da-f]{8}$/.test(name))
  const byFile = ([name, range]: [string, string]): [string, string] => [
    name,
    isOurs(name) ? `file:${tarballName(root, folderOf(name))}` : range,
  ]
  // Not `mkdtemp`: only the owner could read that folder, and a container image is often built as another user.
  const packing = path.join(vendor, `.copycat-${randomUUID()}`)
  mkdirSync(packing)
  const tarballs = pack(root, packing, {
    folders: withDependencies(root, wanted),
    editManifest: (fields) => ({
      ...fields,
      dependencies: Object.fromEntries(Object.entries(fields.dependencies ?? {}).map(byFile)),
    }),
  })
  // Other contents need another path. For a path that it knows, npm would keep the old contents from its lock file and cache.
  const hash = [...tarballs.values()].reduce((sum, file) => sum.update(readFileSync(file)), createHash('sha256')).digest('hex')
  const name = `copycat-${hash.slice(0, 8)}`
  rmSync(path.join(vendor, name), { recursive: true, force: true })
  renameSync(packing, path.join(vendor, name))
  const specs = wanted.map((one) => `./vendor/${name}/${tarballName(root, folderOf(one))}`)
  run('npm', ['install', '--no-audit', '--no-fund', '--loglevel=error', ...specs], project)
  for (const old of earlier) if (old !== name) rmSync(path.join(vendor, old), { recursive: true })
}

/** The arguments with which pnpm chooses these packages. */
export function filtersOf(folders: readonly string[]): string[] {
  return folders.map((folder) => `--filter=./packages/${folder}`)
}

/** @param edit changes the files of the package in the folder that it gets. */
function editTarball(tarball: string, edit: (contents: string) => void): void {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-tarball-'))
  try {
    run('tar', ['-xzf', tarball], directory)
    const contents = path.join(directory, 'package')
    edit(contents)
    // npm expects only files, without entries for their folders.
    const files = readdirSync(contents, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
    run(
      'tar',
      ['-czf', tarball, ...files.map((file) => path.relative(directory, path.join(file.parentPath, file.name)))],
      directory,
    )
  } finally {
    rmSync(directory, { recursive: true })
  }
}

function run(command: string, args: readonly string[], cwd: string): void {
  // Without the variable, the tar of macOS adds a file of attributes for each file.
  execFileSync(command, args, { cwd, env: { ...process.env, COPYFILE_DISABLE: '1' }, stdio: ['ignore', 'ignore', 'inherit'] })
}

function editFile(file: string, edit: (text: string) => string): void {
  writeFileSync(file, edit(readFileSync(file, 'utf8')))
}

function jsonOf(value: object): string {
  return `${JSON.stringify(value, undefined, 2)}\n`
}

function tarballName(root: string, folder: string): string {
  return `copycat-${folder}-${manifestOf(root, folder).version}.tgz`
}

function isOurs(name: string): boolean {
  return name.startsWith('@copycat/')
}

function folderOf(name: string): string {
  return name.replace(/^@copycat\//, '')
}

function manifestOf(root: string, folder: string): Manifest {
  const file = path.join(root, 'packages', folder, 'package.json')
  if (!existsSync(file)) throw new Error(`there is no package @copycat/${folder}`)
  return JSON.parse(readFileSync(file, 'utf8')) as Manifest
}
