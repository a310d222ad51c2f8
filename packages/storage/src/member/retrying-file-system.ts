import type { Context, Logger } from '@copycat/utils'
import { LogLimit } from '@copycat/utils/flow'
import { cover } from '@copycat/utils/instruments'
import { isOutOfDescriptors, isShortage, messageOf } from '../errors.ts'
import type { File, FileLock, FileSystem } from '../file-system.ts'
import { guardedFile } from '../guarded-file.ts'

/** Milliseconds between two attempts. */
const retryInterval = 100

/**
 * Waits out a shortage of descriptors or memory, which the application can cause at any time. It repeats only calls that are safe
 * to repeat. Writes and syncs are not, because their failure leaves the content of the file unknown.
 */
export class RetryingFileSystem implements FileSystem {
  /** Returns false while the directory opens or closes. A shortage is then an error like any other. */
  mayWait: () => boolean = () => false
  private readonly inner: FileSystem
  private readonly context: Context
  private readonly logger: Logger
  private readonly warnings = new LogLimit({ burst: 1, interval: 60_000 })
  /** The calls that are being retried, oldest first. */
  private readonly waiting = new Set<{ readonly reason: string }>()

  constructor(inner: FileSystem, context: Context, logger: Logger) {
    this.inner = inner
    this.context = context
    this.logger = logger
  }

  /** Describes the shortage for which a call is waiting, if one is. */
  get shortage(): string | undefined {
    const [oldest] = this.waiting
    return oldest?.reason
  }

  async open(path: string, options?: { readonly create?: boolean }): Promise<File> {
    const file = guardedFile(await this.run(() => this.inner.open(path, options)))

    return {
      read: (position, length) => this.run(() => file.read(position, length)),
      size: () => this.run(() => file.size()),
      write: (bytes, position) => file.write(bytes, position),
      allocate: (size, from) => file.allocate(size, from),
      truncate: (size) => file.truncate(size),
      sync: () => file.sync(),
      close: () => file.close(),
    }
  }

  list(directory: string): Promise<readonly string[]> {
    return this.run(() => this.inner.list(directory))
  }

  rename(from: string, to: string): Promise<void> {
    // eslint-disable-next-line no-restricted-syntax -- The caller syncs the folder.
    return this.run(() => this.inner.rename(from, to))
  }

  unlink(path: string): Promise<void> {
    return this.run(() => this.inner.unlink(path))
  }

  makeDirectory(path: string): Promise<void> {
    // eslint-disable-next-line no-restricted-syntax -- The caller syncs the parent folder.
    return this.run(() => this.inner.makeDirectory(path))
  }

  syncDirectory(path: string): Promise<void> {
    return this.run(() => this.inner.syncDirectory(path), isShortageBeforeSync)
  }

  freeBytes(path: string): Promise<number> {
    return this.inner.freeBytes(path)
  }

  lock(path: string, onWait?: () => void): Promise<FileLock> {
    return this.inner.lock(path, onWait)
  }

  private async run<T>(call: () => Promise<T>, mayRetry = isShortage): Promise<T> {
    let waiter: { readonly reason: string } | undefined

    try {
      for (;;) {
        try {
          return await call()
        } catch (error) {
          if (!this.mayWait() || !mayRetry(error)) throw error
          waiter ??= this.report(error)
        }

        await new Promise<void>((resolve) => void this.context.timer(this.context.monotonic() + retryInterval, resolve))
      }
    } finally {
      if (waiter !== undefined) this.waiting.delete(waiter)
    }
  }

  private report(error: unknown): { readonly reason: string } {
    cover('retrying-file-system.waits')
    const lacking = isOutOfDescriptors(error) ? 'a free file descriptor' : 'system resources'
    const waiter = { reason: `this member is waiting for ${lacking} (${messageOf(error)})` }
    this.waiting.add(waiter)

    const advice = 'It will continue by itself. If this happens often, look for a leak or raise the limits of the process'
    const line = this.warnings.line(`${waiter.reason}. ${advice}`, this.context.monotonic())
    if (line !== undefined) this.logger.warn(line)

    return waiter
  }
}

/** Whether a folder could not even be opened, so that its sync has not been attempted. */
function isShortageBeforeSync(error: unknown): boolean {
  return isOutOfDescriptors(error) || (isShortage(error) && (error as { readonly syscall?: string }).syscall === 'open')
}
