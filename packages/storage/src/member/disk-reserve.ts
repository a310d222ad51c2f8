import type { Context } from '@copycat/utils'
import { isOutOfSpace } from '../errors.ts'
import type { FileLock, FileSystem } from '../file-system.ts'

/** The reserve consists of this many files, because a disk can run out of inodes as well as bytes. */
const parts = 8

/**
 * This many of the files are small and never released for a snapshot. They are kept for the lock of the next process, which needs
 * two files and a few bytes. So a member can open its directory even if another program has taken the released space.
 */
const lockParts = 4

/** The size of each of the `lockParts` small files, as a fraction of the whole reserve: 64 KiB by default. */
const lockPart = 1 / 64

/** Refilling the reserve stops when fewer than this many bytes of the disk are available for it. */
const leastBytes = 64

/**
 * Takes the lock of a member's directory. If the disk is too full for that, it deletes the reserve of an earlier process.
 *
 * That happens without the lock, so it must never hit the reserve of a process that has just taken the lock. It cannot, because
 * each holder renames the files to a name of its own, and the names are listed before the attempt. If `lock` then fails for
 * lack of space, the lock was free at some moment after the listing. So the listed names belong to holders that have ended.
 * @throws (rejects) as `FileSystem.lock`.
 */
export function lockDirectory(fileSystem: FileSystem, directory: string, onWait?: () => void): Promise<FileLock> {
  return withFormerReserve(fileSystem, directory, () => fileSystem.lock(`${directory}/lock`, onWait))
}

/**
 * Runs `work`, which needs little disk space, before this process has its own disk reserve. If the disk is full, deletes the
 * reserve files of an earlier process and runs `work` again.
 */
export async function withFormerReserve<T>(fileSystem: FileSystem, directory: string, work: () => Promise<T>): Promise<T> {
  const left = await listReserve(fileSystem, directory)
  try {
    return await work()
  } catch (error) {
    if (!isOutOfSpace(error) || left.length === 0) throw error

    for (const name of left) await fileSystem.unlink(`${directory}/${name}`)
    return work()
  }
}

/**
 * Ballast files full of zeros, which a member deletes when the disk is full. It can then still open its directory, and write the
 * snapshot that lets it compact its log.
 */
export class DiskReserve {
  /** Bytes that must be written to refill the reserve completely. */
  missingBytes = 0
  /** Bytes of disk space that deleting a full reserve frees. */
  private readonly size: number
  private readonly fileSystem: FileSystem
  private readonly directory: string
  /** A random part of the file names, different for each holder of the lock. {@link lockDirectory} explains why. */
  private readonly name: string
  /** Size in bytes of each existing reserve file, by its number. */
  private readonly held = new Map<number, number>()

  constructor(fileSystem: FileSystem, directory: string, context: Pick<Context, 'random'>, size: number) {
    this.fileSystem = fileSystem
    this.directory = directory
    this.size = size
    this.name = context.random('reserve').bytes(8).toHex()
    this.countMissing()
  }

  /** Bytes of disk space that {@link release} would free now. */
  get bytes(): number {
    return [...this.held].reduce((sum, [part, bytes]) => (part < lockParts ? sum : sum + bytes), 0)
  }

  get isWhole(): boolean {
    return this.missingBytes === 0
  }

  /**
   * Takes over the reserve files of the previous lock holder. Call it before any other method, while holding the directory lock.
   */
  async adopt(): Promise<void> {
    const left = await listReserve(this.fileSystem, this.directory)
    for (const name of left) {
      const path = `${this.directory}/${name}`
      const bytes = await this.readSize(path)
      const part = Number(name.at(-1))

      if (part < parts && !this.held.has(part) && bytes <= this.sizeOfPart(part)) {
        // eslint-disable-next-line no-restricted-syntax -- After a power cut, the next process adopts the file under either name.
        await this.fileSystem.rename(path, this.pathOf(part))
        this.record(part, bytes)
      } else await this.fileSystem.unlink(path)
    }
  }

  /**
   * Refills the reserve durably, using at most `free` bytes of the disk.
   * @param lentBytes how many of these bytes must stay free for a snapshot.
   */
  async fill(free: number, lentBytes: number): Promise<void> {
    let left = free
    let hasGrown = false
    for (let part = 0; part < parts; part++) {
      if (part === lockParts) left -= lentBytes
      if (left < leastBytes) break

      const held = this.held.get(part) ?? 0
      const bytes = Math.min(this.sizeOfPart(part), held + left)
      if (bytes === held) continue

      const isFilled = await this.fillPart(part, bytes)
      if (!isFilled) break
      left -= bytes - held
      hasGrown = true
    }

    if (hasGrown) await this.fileSystem.syncDirectory(this.directory)
  }

  /** Gives the space back to the disk, except what the next process needs for its lock. */
  async release(): Promise<void> {
    for (const part of [...this.held.keys()].filter((held) => held >= lockParts)) {
      await this.fileSystem.unlink(this.pathOf(part))
      this.record(part, undefined)
    }
  }

  /** @param bytes undefined if the file is gone. */
  private record(part: number, bytes: number | undefined): void {
    if (bytes === undefined) this.held.delete(part)
    else this.held.set(part, bytes)

    this.countMissing()
  }

  private countMissing(): void {
    this.missingBytes = 0
    for (let part = 0; part < parts; part++) this.missingBytes += Math.max(0, this.sizeOfPart(part) - (this.held.get(part) ?? 0))
  }

  private sizeOfPart(part: number): number {
    return Math.floor(part < lockParts ? this.size * lockPart : this.size / (parts - lockParts))
  }

  private pathOf(part: number): string {
    return `${this.directory}/reserve-${this.name}-${part}`
  }

  private async readSize(path: string): Promise<number> {
    const file = await this.fileSystem.open(path)
    return file.size().finally(() => file.close())
  }

  /**
   * Grows one reserve file to `bytes`.
   * @returns false if the disk turns out to be full.
   */
  private async fillPart(part: number, bytes: number): Promise<boolean> {
    try {
      const file = await this.fileSystem.open(this.pathOf(part), { create: !this.held.has(part) })
      try {
        await file.allocate(bytes)
        await file.sync()
      } finally {
        // If the disk ran full, keep the part that did fit.
        this.record(part, await file.size())
        await file.close()
      }
      return true
    } catch (error) {
      if (!isOutOfSpace(error)) throw error
      return false
    }
  }
}

async function listReserve(fileSystem: FileSystem, directory: string): Promise<readonly string[]> {
  const names = await fileSystem.list(directory)
  return names.filter((name) => /^reserve-[0-9a-f]{16}-\d$/.test(name)).sort()
}
