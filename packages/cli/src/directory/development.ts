import { existsSync, lstatSync, realpathSync } from 'node:fs'
// eslint-disable-next-line no-restricted-syntax -- Whole folders move here, and each is synced afterwards.
import { cp, open, readdir, rename, rm, rmdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { ensureLocalCluster, localDirectoryOf, projectFolders, readLocalCluster, SharedDirectory } from '@copycat/open/internal'
import { NodeFileSystem } from '@copycat/storage'
import { makeDirectoryDurably } from '@copycat/storage/internal'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'

/** Options of `copycat dev`. */
export interface DevFlags {
  readonly reset?: boolean
  readonly yes?: boolean
}

/** Where a project may hold the data of a development cluster that is yet to be moved. */
const projectDirectory = '.copycat'

/**
 * Creates the directory whose existence allows `openCopycat()` to run a development cluster in a project.
 * @param given the folder that gets the cluster. By default, it is the nearest one that has a cluster, or the project's root.
 */
export async function prepareDevelopment(cli: Cli, given: string | undefined, flags: DevFlags): Promise<void> {
  if (cli.terminal.env['NODE_ENV'] === 'production')
    throw new CommandFailure('A development cluster never runs with NODE_ENV=production. Use `copycat init` instead.')

  const project = given === undefined ? await findProject() : realpathSync.native(given)
  const directory = await localDirectoryOf(project)
  const former = join(project, projectDirectory)
  const hasFormer = readLocalCluster(former) !== undefined

  let action: 'created' | 'kept' | 'moved' | 'reset' = existsSync(directory) ? 'kept' : 'created'
  await makeDirectoryDurably(new NodeFileSystem(), dirname(directory))

  if (action === 'created' && hasFormer) {
    await move(cli, former, directory, flags)
    action = 'moved'
  } else if (hasFormer) {
    cli.notify(`${former} is not in use. Delete it, or delete ${directory} and run this command again to use it instead.`)
  }

  if (flags.reset === true && action !== 'created') {
    await checkIsStopped(directory)
    await removeContent(directory)
    action = 'reset'
  }

  await ensureLocalCluster(directory)

  const result = {
    created: `Created a development cluster for ${project}.`,
    kept: `${project} already has a development cluster.`,
    moved: `Moved the development cluster out of ${former}.`,
    reset: `Emptied the development cluster of ${project}.`,
  }[action]
  cli.print({ project, dataDir: directory, action }, `${result}\nIts data is in ${directory}\n`)
}

async function findProject(): Promise<string> {
  const folders = projectFolders(resolve())
  for (const folder of folders) {
    const hasCluster = existsSync(await localDirectoryOf(folder)) || existsSync(join(folder, projectDirectory))
    if (hasCluster) return folder
  }
  return folders.at(-1)!
}

async function checkIsStopped(directory: string): Promise<void> {
  const owner = await new SharedDirectory(directory).owner()
  if (owner !== undefined) throw new CommandFailure(`Process ${owner.pid} is running the cluster in ${directory}. Stop it first.`)
}

async function move(cli: Cli, former: string, directory: string, { yes }: DevFlags): Promise<void> {
  await checkIsStopped(former)
  const source = realpathSync.native(former)

  try {
    await rename(source, directory)
  } catch (error) {
    // A mount point is busy, and can't be renamed either.
    if (!['EXDEV', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error

    const warning =
      `This moves ${former} to ${directory}, which is on another file system. In a container, the data would be lost at the next `
      + 'rebuild, unless that path is on a volume. On Linux, XDG_DATA_HOME chooses another place.'
    await cli.confirm(warning, yes)
    await copyDurably(source, directory)

    // Without the secret, what an interruption leaves behind is not taken for a cluster.
    await rm(join(source, 'local.json'))
    await removeContent(source)
    await rmdir(source).catch(() => undefined)
  }

  await new NodeFileSystem().syncDirectory(dirname(directory))
  if (lstatSync(former, { throwIfNoEntry: false })?.isSymbolicLink() === true) await rm(former)
}

/** The copy gets its name only once it is complete, because the directory's existence lets applications use it. */
async function copyDurably(source: string, directory: string): Promise<void> {
  const part = `${directory}.part`
  await rm(part, { recursive: true, force: true })

  // A process that was killed leaves the socket of its lock behind.
  await cp(source, part, { recursive: true, filter: (path) => !lstatSync(path, { bigint: true }).isSocket() })
  const files = new NodeFileSystem()
  for (const entry of await readdir(part, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isDirectory()) await files.syncDirectory(path)
    else await syncFile(path)
  }

  await files.syncDirectory(part)
  await rename(part, directory)
  await files.syncDirectory(dirname(directory))
}

async function syncFile(path: string): Promise<void> {
  await using file = await open(path, 'r+')
  await file.sync()
}

/** The directory itself stays, because it may be a link or a mount point. */
async function removeContent(directory: string): Promise<void> {
  const names = (await readdir(directory)).filter((name) => name !== 'lost+found')
  for (const name of names) await rm(join(directory, name), { recursive: true })
}
