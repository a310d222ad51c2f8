import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Member } from '@copycat/protocol'
import type { ReplicaServer } from '@copycat/replica'
import { NodeFileSystem } from '@copycat/storage'
import { onDisk, publishFile } from '@copycat/storage/internal'
import { ConfigurationError, type Listener, type Logger } from '@copycat/utils'

/** Milliseconds between two attempts to write the file, for example while the disk is full. */
const retryInterval = 5_000

/** Milliseconds that closing waits for the disk. */
const closeTimeout = 1_000

/** The content of `member.json`: the settings of a member that was set up with an `address` instead of a member list. */
export interface MemberFile {
  readonly memberId: number
  /** Absent until the first member has bootstrapped its cluster. */
  readonly clusterId?: string | undefined
  /** The members' secrets. The first is used to connect. */
  readonly secrets: readonly string[]
  /** All members, including this one. */
  readonly members: readonly Member[]
  /** Tells a cluster that has shrunk to one member from one that never grew. Absent until the member has opened. */
  readonly hasHadPeers?: boolean
}

/** Whether the member has ever known another one. */
export function hasHadPeers(file: MemberFile): boolean {
  return file.hasHadPeers === true || file.members.length > 1
}

export function memberFilePath(directory: string): string {
  return join(directory, 'member.json')
}

/**
 * @returns undefined if the directory has no such file.
 * @throws {ConfigurationError} if it is damaged or cannot be read.
 */
export function readMemberFile(directory: string): MemberFile | undefined {
  const path = memberFilePath(directory)
  if (!existsSync(path)) return undefined

  let problem = 'is damaged'
  try {
    const file = JSON.parse(readFileSync(path, 'utf8')) as MemberFile
    if (file.secrets.length > 0 && file.members.some(({ id }) => id === file.memberId)) return file
  } catch (error) {
    // The message of a syntax error would quote the secret.
    const { code } = error as NodeJS.ErrnoException
    if (code !== undefined) problem = `cannot be read (${code})`
  }

  const advice =
    "Check that this process runs as the file's owner. If the file is beyond repair, move the directory aside and join again, or "
    + 'for the only member, save its data with `copycat recover`'
  throw new ConfigurationError('dataDir', directory, 'must contain a valid member.json', `${path} ${problem}. ${advice}`)
}

/** Replaces the file durably. Only its owner can read it. */
export function writeMemberFile(directory: string, content: MemberFile): Promise<void> {
  const bytes = Buffer.from(`${JSON.stringify(content, undefined, 2)}\n`)
  const path = memberFilePath(directory)
  return onDisk(path, 'cannot be written', () => publishFile(new NodeFileSystem(), path, (file) => file.write(bytes, 0)))
}

/**
 * Keeps `member.json` up to date while this process runs the member. It starts only once the member has opened, so that a
 * secret or address with which it cannot reach its majority never replaces the one that works.
 */
export class MemberFileUpdater {
  private readonly directory: string
  private readonly server: ReplicaServer
  private readonly logger: Pick<Logger, 'warn'>
  private readonly listener: Listener
  #secrets: readonly string[] | undefined
  private writing = Promise.resolve()
  private retry: NodeJS.Timeout | undefined
  private hasWarned = false

  constructor(directory: string, server: ReplicaServer, logger: Pick<Logger, 'warn'>) {
    this.directory = directory
    this.server = server
    this.logger = logger
    this.listener = server.cluster.onMemberChange(() => void this.update())
  }

  /**
   * Writes the file if anything has changed. Never rejects: after a failure it warns, and keeps trying in the background.
   * @param secrets replace the stored ones.
   */
  update(secrets?: readonly string[]): Promise<void> {
    this.#secrets = secrets ?? this.#secrets
    this.writing = this.writing.then(() => this.write())
    return this.writing
  }

  /** Call it before the member closes. Resolves when the last write has finished, or the disk seems to hang. */
  async close(): Promise<void> {
    this.listener.close()
    await Promise.race([this.writing, delay(closeTimeout, undefined, { ref: false })])
    clearTimeout(this.retry)
  }

  private async write(): Promise<void> {
    const { directory, server } = this
    clearTimeout(this.retry)
    // A server that has stopped has released the directory, and another process may be using it.
    if (server.state === 'failed' || server.state === 'closed') return

    try {
      const stored = readMemberFile(directory)
      if (stored === undefined) throw new Error('the file was deleted')

      const { memberId, clusterId = stored.clusterId } = server.status
      const peers = server.cluster.members.filter(({ id }) => id !== memberId)
      const members = [server.address, ...peers].map(({ id, host, port }) => ({ id, host, port })).sort((a, b) => a.id - b.id)
      const secrets = this.#secrets ?? stored.secrets
      const current = { memberId, clusterId, secrets, members, hasHadPeers: hasHadPeers(stored) || peers.length > 0 }

      if (JSON.stringify(current) !== JSON.stringify(stored)) await writeMemberFile(directory, current)
      this.hasWarned = false
    } catch (error) {
      if (!this.hasWarned) this.logger.warn(`cannot update ${memberFilePath(directory)}, and will keep trying`, error)
      this.hasWarned = true
      this.retry = setTimeout(() => void this.update(), retryInterval).unref()
    }
  }
}
