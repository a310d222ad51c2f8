import { randomBytes } from 'node:crypto'
import { existsSync, lstatSync, realpathSync } from 'node:fs'
// eslint-disable-next-line no-restricted-syntax -- Whole folders move here, and each is synced afterwards.
import { cp, open, readdir, rename, rm, rmdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  belongsToAnother,
  doubtAboutPackage,
  ensureLocalCluster,
  hasOwnCluster,
  localDirectoryOf,
  markProject,
  originOf,
  ownerFile,
  projectFolders,
  readLocalCluster,
  recordOwner,
  SharedDirectory,
  signOfDeployment,
} from '@copycat/open/internal'
import { NodeFileSystem } from '@copycat/storage'
import { makeDirectoryDurably, messageOf } from '@copycat/storage/internal'
import { CopycatError } from '@copycat/utils'
import type { Cli } from '../cli.ts'
import { CommandFailure } from '../failure.ts'

/** Options of `copycat dev`. */
export interface DevFlags {
  readonly reset?: boolean
  readonly keep?: boolean
  readonly yes?: boolean
}

type Action = 'created' | 'kept' | 'found' | 'moved' | 'reset'

/** Milliseconds to wait for another `copycat dev`. A workspace's packages may all run it at once. */
const lockTimeout = 60_000

/** Where a project may hold the data of a development cluster that is yet to be moved. */
const projectDirectory = '.copycat'

/**
 * Creates the directory whose existence allows `openCopycat()` to run a development cluster in a project.
 * @param given the folder that gets the cluster. By default, it is the nearest one that has a cluster, or the project's root.
 */
export async function prepareDevelopment(cli: Cli, given: string | undefined, flags: DevFlags): Promise<void> {
  if (cli.terminal.env['NODE_ENV'] === 'production')
    throw new CommandFailure('A development cluster never runs with NODE_ENV=production. Use `copycat init` instead.')

  const project = given === undefined ? findProject() : realpathSync.native(given)
  const directory = localDirectoryOf(project)
  if (directory === undefined)
    throw new CommandFailure("This user has no home folder for the cluster's data. Set HOME to a writable folder.")

  await makeDirectoryDurably(new NodeFileSystem(), dirname(directory))
  const action = await withLock(join(dirname(directory), 'dev.lock'), () => prepareDirectory(cli, project, directory, flags))

  const sign = signOfDeployment(cli.terminal.env)
  if (sign !== undefined) cli.notify(`Applications here need NODE_ENV=development to use this cluster, because ${sign}.`)

  const result = {
    created: `Created a development cluster for ${project}.`,
    kept: `${project} already has a development cluster.`,
    found: `Found the development cluster that ${project} had before it was moved.`,
    moved: `Moved the development cluster out of ${join(project, projectDirectory)}.`,
    reset: `Emptied the development cluster of ${project}.`,
  }[action]
  cli.print({ project, dataDir: directory, action }, `${result}\nIts data is in ${directory}\n`)
}

async function prepareDirectory(cli: Cli, project: string, directory: string, flags: DevFlags): Promise<Action> {
  const origin = originOf(project, directory)
  const former = join(project, projectDirectory)
  const hasFormer = readLocalCluster(former) !== undefined

  if (flags.keep !== true && belongsToAnother(directory, project)) await setAside(cli, directory)

  let action: Action = existsSync(directory) ? 'kept' : 'created'
  if (action === 'created' && origin.movedFrom !== undefined) {
    await renameStopped(origin.movedFrom, directory)
    action = 'found'
  }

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

  // A project may be mounted read-only. Its cluster then belongs to its path.
  const id = await markProject(project, directory, origin).catch((error: unknown) => {
    cli.notify(`Cannot write an id to ${project}, so a later project at this path would get its data: ${messageOf(error)}.`)
    return undefined
  })
  if (id === undefined) await rm(ownerFile(directory), { force: true })
  else await recordOwner(directory, project, id)

  return action
}

function findProject(): string {
  const folders = projectFolders(resolve())
  const project = folders.find((folder) => hasOwnCluster(folder) || existsSync(join(folder, projectDirectory))) ?? folders.at(-1)!

  const doubt = doubtAboutPackage(folders, project)
  if (doubt !== undefined) throw new CommandFailure(`${doubt.reason}. Please ${doubt.advice}.`)
  return project
}

async function withLock<T>(file: string, work: () => Promise<T>): Promise<T> {
  const end = performance.now() + lockTimeout
  for (;;) {
    const lock = await new NodeFileSystem().lock(file).catch((error: unknown) => {
      if (!CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED') || performance.now() > end) throw error
      return undefined
    })
    if (lock !== undefined) return work().finally(() => lock.release())
    await delay(50)
  }
}

/** Even `--reset` doesn't delete another project's data, because that project may only have moved. */
async function setAside(cli: Cli, directory: string): Promise<void> {
  const aside = `${directory}-${randomBytes(4).toString('hex')}`
  await renameStopped(directory, aside)
  cli.notify(
    `The data of an earlier project or clone at this path is now in ${aside}. If that project has moved, \`copycat dev\` finds `
      + `it from there. Otherwise delete it, or to use it here, put it in place of ${directory} and run \`copycat dev --keep\`.`,
  )
}

async function renameStopped(from: string, to: string): Promise<void> {
  await checkIsStopped(from)
  await rename(from, to)
  await new NodeFileSystem().syncDirectory(dirname(to))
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
