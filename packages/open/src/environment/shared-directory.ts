// eslint-disable-next-line no-restricted-syntax -- These files describe running processes, and need not survive a power cut.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type LockOwner, lockOwner } from '@copycat/storage/internal'
import { CopycatError } from '@copycat/utils'
import { hasMemberData } from './local-cluster.ts'

/** Milliseconds between two attempts to record the member's port. */
const recordInterval = 500

/** The content of the file `listening`: where the member of a local cluster listens. */
export interface Listening {
  /** The id of the lock under which this was written. Under any other lock, the port may belong to somebody else by now. */
  readonly lock: string
  readonly port: number
  /** The file name of the process's main script, for messages. */
  readonly program: string
}

/**
 * A data directory that several processes share. The process that has its lock runs the member, and the others are standbys.
 *
 * Only the lock keeps the data safe. The other files here are notes between running processes, and are never synced.
 */
export class SharedDirectory {
  readonly path: string
  private readonly removed: string

  constructor(path: string) {
    this.path = path
    this.removed = join(path, 'removed')
  }

  /**
   * The process that runs the member, or undefined if none does. An unreadable lock also gives undefined; opening the member
   * then reports the error.
   * @param options with `wait: false`, an owner on another machine or mount is not reported, because finding out whether it is
   * alive takes seconds. Use that before opening the member, which has to find out anyway.
   */
  owner(options: { readonly wait?: boolean } = {}): Promise<LockOwner | undefined> {
    return lockOwner(join(this.path, 'lock'), options).catch(() => undefined)
  }

  /** Whether the directory holds a member's data. If that disappears, a takeover could start a new, empty cluster. */
  get hasData(): boolean {
    return hasMemberData(this.path)
  }

  /** Whether the member was removed from its cluster, and no process has started it since. */
  get wasRemoved(): boolean {
    return existsSync(this.removed)
  }

  /** If the member has stopped because it was removed, writes the file `removed`, so that no standby joins the cluster again. */
  recordFailure(failure: unknown): void {
    if (CopycatError.is(failure, 'COPYCAT_REMOVED')) attempt(() => writeNote(this.removed, `${failure.message}\n`))
  }

  /** Where the member of a local cluster listens, or listened when it last ran. */
  get listening(): Listening | undefined {
    return attempt(() => JSON.parse(readFileSync(join(this.path, 'listening'), 'utf8')) as Listening)
  }

  /**
   * Tells the other processes on which port this one runs the member of a local cluster. They cannot connect without it, so if
   * the disk is full, it keeps trying in the background for as long as this process holds the lock. Never rejects.
   */
  async recordPort(port: number): Promise<void> {
    const owner = await this.owner()
    if (owner?.pid !== process.pid) return

    const listening: Listening = { lock: owner.id, port, program: basename(process.argv[1] ?? process.title) }
    const write = (): boolean => {
      attempt(() => writeNote(join(this.path, 'listening'), JSON.stringify(listening)))
      return this.listening?.lock === owner.id
    }
    const retry = async (): Promise<void> => {
      for (;;) {
        await delay(recordInterval, undefined, { ref: false })
        const current = await this.owner()
        if (current?.id !== owner.id) return
        if (write()) return
      }
    }

    if (!write()) void retry()
  }

  /** Notes that the member runs again. */
  recordStart(): void {
    attempt(() => rmSync(this.removed))
  }
}

/** Replaces a file by a new one, so that a link in its place is never followed. */
function writeNote(file: string, text: string): void {
  rmSync(file, { force: true })
  writeFileSync(file, text, { flag: 'wx', mode: 0o600 })
}

function attempt<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}
