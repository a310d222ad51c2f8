// eslint-disable-next-line no-restricted-syntax -- These files describe running processes, and need not survive a power cut.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { lockOwner } from '@copycat/storage/internal'

/**
 * A data directory that several processes of one machine share. The process that has its lock runs the member, and the others are
 * standbys. They leave notes for each other: the files `failed` and `code`, and a file for each standby in `standbys`.
 *
 * Only the lock keeps the data safe. The notes are hints, so a note that cannot be written is left out.
 */
export class SharedDirectory {
  readonly path: string
  private readonly failed: string
  private readonly standbys: string

  constructor(path: string) {
    this.path = path
    this.failed = join(path, 'failed')
    this.standbys = join(path, 'standbys')
  }

  /**
   * The id of the process that runs the member, or undefined if none does. An unreadable lock also gives undefined; opening
   * the member then reports the error.
   */
  owner(): Promise<number | undefined> {
    return lockOwner(join(this.path, 'lock')).catch(() => undefined)
  }

  /** Whether the member was removed or has failed permanently, and no process has started it since. */
  get hasFailed(): boolean {
    return existsSync(this.failed)
  }

  /** Writes the file `failed`, so that standbys do not take over. @param failure undefined removes it: the member runs again. */
  setFailure(failure: Error | undefined): void {
    attempt(() => (failure === undefined ? rmSync(this.failed) : writeNote(this.failed, `${failure.message}\n`)))
  }

  /**
   * Writes the file `code`, which says with which code the member has run the commands since its last snapshot.
   * @param fingerprints by the name of the code. Undefined removes the file: the member has closed with a snapshot.
   * @returns the names for which the file had other fingerprints.
   */
  setCode(fingerprints: ReadonlyMap<string, string> | undefined): string[] {
    const file = join(this.path, 'code')
    const before = attempt(() => new Map(JSON.parse(readFileSync(file, 'utf8')) as [string, string][]))
    const entries = [...(fingerprints ?? [])]
    attempt(() => (entries.length === 0 ? rmSync(file) : writeNote(file, JSON.stringify(entries))))
    return entries.filter(([name, fingerprint]) => (before?.get(name) ?? fingerprint) !== fingerprint).map(([name]) => name)
  }

  /** Publishes this standby's state for the process that runs the member. @param state undefined removes the standby's file. */
  setStandby(state: 'running' | 'draining' | undefined): void {
    const file = join(this.standbys, String(process.pid))
    attempt(() => {
      if (state === undefined) return rmSync(file)
      if (!existsSync(this.standbys)) mkdirSync(this.standbys)
      writeNote(file, state)
    })
  }

  /** The states of the other standby processes. Removes the files of processes that no longer exist. */
  standbyStates(): string[] {
    return (attempt(() => readdirSync(this.standbys)) ?? []).flatMap((name) => {
      const [file, pid] = [join(this.standbys, name), Number(name)]
      if (pid > 0 && pid !== process.pid && attempt(() => process.kill(pid, 0)) === true)
        return attempt(() => readFileSync(file, 'utf8')) ?? []
      attempt(() => rmSync(file))
      return []
    })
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
