import { createHash, randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import path from 'node:path'
import { execaSync } from 'execa'
import { detect } from 'package-manager-detector'
import { editManifest, manifestIn, pnpmSettingsIn, type Ranges, workspaceOf, writePnpmSettings } from './project-files.ts'
import { folderOf, isOurs, pack, publishedFolders, tarballName, withDependencies } from './tarballs.ts'

type PackageManager = 'npm' | 'pnpm' | 'yarn'

/** The setting with which a package manager replaces indirect dependencies. */
interface Overrides {
  readonly current: Ranges | undefined
  add(ranges: Ranges): void
}

/** A problem that the project's owner can fix, and that needs no stack trace. */
export class ProjectError extends Error {}

const installFlags = { npm: ['--no-audit', '--no-fund', '--loglevel=error'], pnpm: ['--no-frozen-lockfile'], yarn: [] }

// npx puts our version of pnpm first in the PATH, but a project must be installed with its owner's version.
const isAddedByNpx = (folder: string): boolean => folder.endsWith(path.join('node_modules', '.bin'))
const ourPath = (process.env['PATH'] ?? '').split(path.delimiter)
const ownersPath = [...ourPath.filter((folder) => !isAddedByNpx(folder)), ...ourPath.filter(isAddedByNpx)]
const run = execaSync({ env: { PATH: ownersPath.join(path.delimiter), YARN_ENABLE_IMMUTABLE_INSTALLS: 'false' } })

/** The packages of Copycat that a project names in its package.json, if it has one. */
export function installedIn(project: string): string[] {
  const { dependencies, devDependencies } = manifestIn(project)
  return Object.keys({ ...dependencies, ...devDependencies }).filter(isOurs)
}

/**
 * Installs packages in a project with its own package manager, although no registry has them. The tarballs stay in the project's
 * folder `vendor`, so that its lockfile works wherever it is copied to.
 * @param project absolute path. The folder and its package.json are created if they are missing.
 * @param wanted as for {@link withDependencies}. It must include those that the project has already.
 * @param build builds these folders of `packages/`. Without it, they must have been built.
 * @returns the name of the package manager.
 */
export async function installInto(
  root: string,
  project: string,
  wanted: readonly string[],
  build?: (folders: readonly string[]) => Promise<void>,
): Promise<string> {
  const needed = withDependencies(root, wanted)
  createIfMissing(project)

  const workspace = workspaceOf(project)
  const manager = await detectManager(project, workspace)
  const version = versionOf(manager, workspace)
  const overrides = overridesOf(manager, version, workspace)

  // The projects of a workspace share their overrides, and all of those must come from one build.
  const overridden = publishedFolders(root).filter((folder) => overrides?.current?.[`@copycat/${folder}`] !== undefined)
  const folders = withDependencies(root, [...needed, ...overridden])
  await build?.(folders)

  const vendor = path.join(project, 'vendor')
  const buildFolder = packInto(root, vendor, folders, manager)
  const tarballOf = (folder: string): string => path.join(vendor, buildFolder, tarballName(root, folder))
  const rangesOf = (packages: readonly string[], from: string): Ranges =>
    Object.fromEntries(packages.map((folder) => [`@copycat/${folder}`, fileRange(from, tarballOf(folder))]))

  overrides?.add(rangesOf(folders, workspace))
  addDependencies(project, rangesOf(wanted.map(folderOf), project))
  run(manager, ['install', ...installFlags[manager]], { cwd: workspace, stdio: 'inherit' })

  removeOtherBuilds(vendor, buildFolder)
  return manager
}

function createIfMissing(project: string): void {
  mkdirSync(project, { recursive: true })

  // Without it, the package manager would look for a project in the folders above.
  if (!existsSync(path.join(project, 'package.json')))
    editManifest(project, (manifest) => Object.assign(manifest, { private: true, type: 'module' }))
}

async function detectManager(project: string, workspace: string): Promise<PackageManager> {
  const detected = await detect({ cwd: workspace, stopDir: workspace, packageJsonParser: () => manifestIn(workspace) })
  const manager = detected?.name ?? 'npm'
  if (manager !== 'npm' && manager !== 'pnpm' && manager !== 'yarn')
    throw new ProjectError(`${project} uses ${manager}, but install-into supports only npm, pnpm and Yarn`)

  return manager
}

/** Asked before the build, so that a project is left as it was if its package manager is missing. */
function versionOf(manager: PackageManager, workspace: string): string {
  const { failed, stdout, stderr } = run(manager, ['--version'], { cwd: workspace, reject: false })
  if (!failed) return stdout

  const problem = `${workspace} uses ${manager}, but \`${manager} --version\` failed there. Install ${manager}, and try again.`
  throw new ProjectError([problem, stderr].join('\n').trim())
}

function overridesOf(manager: PackageManager, version: string, workspace: string): Overrides | undefined {
  if (manager === 'npm') return undefined
  return manager === 'pnpm' ? pnpmOverrides(workspace, version) : yarnResolutions(workspace)
}

function fileRange(from: string, tarball: string): string {
  return `file:${path.relative(from, tarball).replaceAll(path.sep, '/')}`
}

/** A package that is a development dependency stays one. */
function addDependencies(project: string, ranges: Ranges): void {
  editManifest(project, (manifest) => {
    for (const [name, range] of Object.entries(ranges)) {
      const kind = manifest.devDependencies?.[name] === undefined ? 'dependencies' : 'devDependencies'
      manifest[kind] = { ...manifest[kind], [name]: range }
    }
  })
}

function removeOtherBuilds(vendor: string, current: string): void {
  const others = readdirSync(vendor).filter((name) => name !== current && /^copycat-[\da-f]{8}$/.test(name))
  for (const name of others) rmSync(path.join(vendor, name), { recursive: true })
}

/** @returns the name of the new folder in `vendor`. */
function packInto(root: string, vendor: string, folders: readonly string[], target: PackageManager): string {
  // Not `mkdtemp`: only the owner could read that folder, and a container image is often built as another user.
  const packing = path.join(vendor, `.copycat-${randomUUID()}`)
  mkdirSync(packing, { recursive: true })
  const tarballs = pack(root, packing, { folders, target })

  // Other contents need another path, or the package manager would keep the old ones from its lockfile and cache.
  const hash = createHash('sha256')
  for (const file of tarballs.values()) hash.update(readFileSync(file))
  const name = `copycat-${hash.digest('hex').slice(0, 8)}`

  rmSync(path.join(vendor, name), { recursive: true, force: true })
  renameSync(packing, path.join(vendor, name))

  return name
}

function yarnResolutions(workspace: string): Overrides {
  return {
    current: manifestIn(workspace).resolutions,
    add: (ranges) => editManifest(workspace, (manifest) => Object.assign((manifest.resolutions ??= {}), ranges)),
  }
}

/** pnpm 9 reads overrides only from package.json, pnpm 11 only from pnpm-workspace.yaml, and pnpm 10 from either. */
function pnpmOverrides(workspace: string, version: string): Overrides {
  const settings = pnpmSettingsIn(workspace)
  if (!settings.has('overrides') && Number.parseInt(version) < 11) return pnpmManifestOverrides(workspace)

  const current = (settings.toJS() as { overrides?: Ranges | null } | null)?.overrides ?? undefined
  return {
    current,
    add(ranges) {
      // A key without a value holds null, to which nothing can be added.
      if (current === undefined) settings.set('overrides', settings.createNode({}))
      for (const [name, range] of Object.entries(ranges)) settings.setIn(['overrides', name], range)
      writePnpmSettings(workspace, settings)
    },
  }
}

function pnpmManifestOverrides(workspace: string): Overrides {
  return {
    current: manifestIn(workspace).pnpm?.overrides,
    add: (ranges) =>
      editManifest(workspace, (manifest) => {
        manifest.pnpm ??= {}
        manifest.pnpm.overrides = { ...manifest.pnpm.overrides, ...ranges }
      }),
  }
}
