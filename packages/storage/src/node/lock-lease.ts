import { readFileSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { withoutAsyncContext } from '@copycat/utils'
import { codeOf, isShortage, StorageFailedError } from '../errors.ts'
import type { FileLease } from '../file-system.ts'
import type { LockSystem } from './lock-system.ts'

/** Milliseconds between two touches of the lock file. */
export const touchInterval = 1_000

/** Milliseconds for which an owner may write after it has last seen its own record in the lock file. */
export const leaseDuration = 2_000

/**
 * The owner's side of a lock file. It touches the file every second, which shows processes on other machines that the owner is
 * alive, and notices when one of them has taken the lock anyway because the owner was paused for too long.
 */
export class LockLease implements FileLease {
  readonly lost: Promise<Error>
  private readonly path: string
  private readonly text: string
  private readonly system: LockSystem
  private readonly inode: bigint
  private readonly loss = Promise.withResolvers<Error>()
  private failure: Error | undefined
  private isStopped = false
  /** When the last successful look at the lock file began, by each clock. */
  private monotonicAt = -Infinity
  private wallAt = -Infinity

  /** @param text what this process has just written to the lock file at `path`. */
  constructor(path: string, text: string, system: LockSystem) {
    this.path = path
    this.text = text
    this.system = system
    this.inode = statSync(path, { bigint: true }).ino
    this.lost = this.loss.promise
    void withoutAsyncContext(() => this.keepTouching())
  }

  check(): void {
    if (this.failure !== undefined) throw this.failure

    const monotonic = this.system.monotonic()
    const wall = this.system.wall()
    // The monotonic clock stands still while a machine is suspended, and the wall clock can be set back, so both must agree.
    if (monotonic - this.monotonicAt < leaseDuration && Math.abs(wall - this.wallAt) < leaseDuration) return

    if (!this.isStillOurs()) throw this.lose()
    this.monotonicAt = monotonic
    this.wallAt = wall
  }

  /** Stops touching the file. */
  stop(): void {
    this.isStopped = true
  }

  /** Opens the file by its name, because NFS answers a mere `stat` from its cache. */
  private isStillOurs(): boolean {
    try {
      return readFileSync(this.path, 'utf8') === this.text
    } catch (error) {
      if (isMissing(error)) return false
      // A process that is out of file descriptors can still write its log, so that must not stop it.
      if (!isShortage(error)) throw error
      return statSync(this.path, { bigint: true, throwIfNoEntry: false })?.ino === this.inode
    }
  }

  private async keepTouching(): Promise<void> {
    for (;;) {
      await this.system.sleep(touchInterval, { ref: false })
      if (this.isStopped || this.failure !== undefined) return

      // Other errors may be temporary. Until a touch succeeds again, `check` reads the file itself.
      await this.touch().catch((error: unknown) => {
        if (isMissing(error)) this.lose()
      })
    }
  }

  /** Rewrites the first byte to change the modification time. Unlike `utimes`, that works on mounts that map file owners. */
  private async touch(): Promise<void> {
    const monotonic = this.system.monotonic()
    const wall = this.system.wall()

    const file = await open(this.path, 'r+')
    try {
      const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(Buffer.byteLength(this.text) + 1), position: 0 })
      if (buffer.toString('utf8', 0, bytesRead) !== this.text) {
        this.lose()
        return
      }

      this.monotonicAt = monotonic
      this.wallAt = wall
      await file.write(buffer, 0, 1, 0)
    } finally {
      await file.close()
    }
  }

  private lose(): Error {
    this.failure ??= new StorageFailedError(
      `this process no longer holds the lock ${this.path}, so it has stopped writing to that directory. Either the file was `
        + 'removed, or a process on another machine or mount took over while this one was paused. Restart this process',
    )
    if (!this.isStopped) this.loss.resolve(this.failure)
    return this.failure
  }
}

/** Whether a file does not exist. NFS reports `ESTALE` for one that another machine has removed. */
export function isMissing(error: unknown): boolean {
  return codeOf(error) === 'ENOENT' || codeOf(error) === 'ESTALE'
}
