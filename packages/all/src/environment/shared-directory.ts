// eslint-disable-next-line no-restricted-syntax -- These files describe running processes, and need not survive a power cut.
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type LockOwner, lockOwner } from '@copycat/storage/internal'
import { CopycatError } from '@copycat/utils'

/**
 * A data directory that several processes share. The process that has its lock runs the member, and the others are standbys.
 *
 * Only the lock keeps the data safe. The other files here are hints, so one that cannot be written is left out.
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

  /** Whether the member was removed from its cluster, and no process has started it since. */
  get wasRemoved(): boolean {
    return existsSync(this.removed)
  }

  /** If the member has stopped because it was removed, writes the file `removed`, so that no standby joins the cluster again. */
  recordFailure(failure: unknown): void {
    if (CopycatError.is(failure, 'COPYCAT_REMOVED')) attempt(() => writeNote(this.removed, `${failure.message}\n`))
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
