import { randomBytes, randomInt } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Member } from '@copycat/protocol'
import { NodeFileSystem } from '@copycat/storage'
import { makeDirectoryDurably, publishFile } from '@copycat/storage/internal'
import { ConfigurationError, CopycatError } from '@copycat/utils'
import { checkOwnDirectory } from './own-directory.ts'

/** The directory of the local cluster: the single-member cluster that a process runs when nothing is configured. */
export const localDirectory = '.copycat'

/** How the processes of this machine reach a local cluster. Its secret keeps other projects and other users out. */
export interface LocalCluster {
  readonly members: readonly Member[]
  readonly secret: string
}

/** The port range for local clusters: below the ephemeral ports of Linux, macOS and Windows, and above those of most services. */
const [firstPort, lastPort] = [20_000, 32_000]

/** The file with the port and the secret. */
export function localFile(directory: string): string {
  return join(directory, 'local.json')
}

/** Whether a member has opened this directory before. */
export function hasMemberData(directory: string): boolean {
  return existsSync(join(directory, 'identity'))
}

/**
 * @returns undefined if the directory has no local cluster.
 * @throws {ConfigurationError} if its file is damaged, or if the directory belongs to another user or contains links.
 */
export function readLocalCluster(directory: string): LocalCluster | undefined {
  checkOwnDirectory(directory)
  const file = localFile(directory)
  if (!existsSync(file)) return undefined
  const { port, secret } = parsed(readFileSync(file, 'utf8'))
  if (typeof port === 'number' && typeof secret === 'string') return { members: [{ id: 1, host: '127.0.0.1', port }], secret }
  const rule = `must have a file local.json like { "port": ${firstPort}, "secret": "at least 16 random bytes" }`
  throw new ConfigurationError('dataDir', directory, rule)
}

/**
 * Reads the local cluster of a directory, or picks a random port and secret and stores them. Processes that call this at the same
 * time get the same result.
 * @throws (rejects) {ConfigurationError} if the directory belongs to a member of another kind of cluster, or cannot be written.
 */
export async function ensureLocalCluster(directory: string): Promise<LocalCluster> {
  for (;;) {
    // Check for data before reading `local.json`: a concurrent process writes that file first, and the member's data afterwards.
    const hasData = hasMemberData(directory)
    const known = readLocalCluster(directory)
    if (known !== undefined) return known
    if (hasData) {
      const rule = `must list the members, because ${directory} has the data of a member of a configured cluster`
      throw new ConfigurationError('COPYCAT_MEMBERS', undefined, rule)
    }
    try {
      await create(directory)
    } catch (error) {
      if (error instanceof ConfigurationError) throw error
      if (!CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED'))
        throw new ConfigurationError('dataDir', directory, `must be a directory that can be written (${String(error)})`)
      await delay(20)
    }
  }
}

/**
 * Creates a member's data directory with a `.gitignore`. A directory that exists stays as it is, because it may hold other files
 * of the user. Never rejects: the member reports a directory that it cannot write.
 */
export async function createIgnoredDirectory(directory: string): Promise<void> {
  if (existsSync(directory)) return
  await makeDirectoryDurably(new NodeFileSystem(), directory)
    .then(() => writeGitignore(directory))
    .catch(() => undefined)
}

function writeGitignore(directory: string): Promise<void> {
  return write(join(directory, '.gitignore'), '*\n')
}

function write(path: string, text: string): Promise<void> {
  return publishFile(new NodeFileSystem(), path, (file) => file.write(Buffer.from(text), 0))
}

async function create(directory: string): Promise<void> {
  const files = new NodeFileSystem()
  await makeDirectoryDurably(files, directory)
  // Another user may have created the directory since it was found missing.
  checkOwnDirectory(directory)
  const lock = await files.lock(join(directory, 'local.lock'))
  try {
    if (existsSync(localFile(directory))) return
    if (!existsSync(join(directory, '.gitignore'))) await writeGitignore(directory)
    await write(localFile(directory), `${JSON.stringify({ port: await freePort(), secret: randomBytes(32).toString('hex') })}\n`)
  } finally {
    await lock.release()
  }
}

async function freePort(): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const port = randomInt(firstPort, lastPort)
    const isFree = await new Promise<boolean>((resolve) => {
      const server = createServer().once('error', () => resolve(false))
      server.listen({ host: '127.0.0.1', port, exclusive: true }, () => server.close(() => resolve(true)))
    })
    // After 20 attempts, return a busy port anyway: the member then reports why it cannot listen.
    if (isFree || attempt === 20) return port
  }
}

function parsed(text: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(text) as object) }
  } catch {
    return {}
  }
}
