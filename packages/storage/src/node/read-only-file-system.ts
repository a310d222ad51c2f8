import { type FileHandle, open, readdir, stat } from 'node:fs/promises'
import { StorageLockedError } from '../errors.ts'
import type { File, FileLock, FileSystem } from '../file-system.ts'
import { lockOwner } from './lock-file.ts'

/** Bytes that `ReadOnlyFileSystem.freeze` reads at a time. */
const frozenBytes = 1 << 20

/** What was written to a file, and where. */
interface Change {
  readonly position: number
  readonly bytes: Uint8Array
}

/** The contents of a file: the real file on disk, overlaid with the changes that are kept in memory. */
class Content {
  /** The path of the real file, and how many of its bytes have not been truncated away. */
  readonly base: string | undefined
  baseBytes: number
  size: number
  /** The writes in their order. A later one hides an earlier one where they overlap. */
  readonly changes: Change[] = []

  constructor(base: string | undefined, size: number) {
    this.base = base
    this.baseBytes = size
    this.size = size
  }
}

/**
 * Reads the real files of this machine, but never changes them. Writes, renames and removals stay in memory, where only this
 * object sees them. So a tool can open a member's directory with the normal recovery and its repairs, and leave no trace.
 */
export class ReadOnlyFileSystem implements FileSystem {
  /** The files that were opened or changed, by path. A removed file maps to undefined. */
  private readonly contents = new Map<string, Content | undefined>()
  private readonly locks = new Set<string>()

  async open(path: string, { create = false }: { readonly create?: boolean } = {}): Promise<File> {
    if (!create && !this.contents.has(path)) return this.openRealFile(path)

    const content = create ? new Content(undefined, 0) : await this.loadContent(path)
    this.contents.set(path, content)

    const base = content.base === undefined ? undefined : await open(content.base, 'r')
    return new ReadOnlyFile(content, base)
  }

  async list(directory: string): Promise<readonly string[]> {
    const stored = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return []
      throw error
    })

    const prefix = `${directory}/`
    const changed = [...this.contents].filter(([path]) => path.startsWith(prefix) && !path.includes('/', prefix.length))
    const names = new Set(stored)
    for (const [path, content] of changed) {
      if (content === undefined) names.delete(path.slice(prefix.length))
      else names.add(path.slice(prefix.length))
    }

    return [...names]
  }

  async rename(from: string, to: string): Promise<void> {
    this.contents.set(to, await this.loadContent(from))
    this.contents.set(from, undefined)
  }

  unlink(path: string): Promise<void> {
    this.contents.set(path, undefined)
    return Promise.resolve()
  }

  makeDirectory(): Promise<void> {
    return Promise.resolve()
  }

  syncDirectory(): Promise<void> {
    return Promise.resolve()
  }

  freeBytes(): Promise<number> {
    return Promise.resolve(Infinity)
  }

  /** Takes the lock in memory only, so other processes do not see it. Still fails if another process holds the real lock. */
  async lock(path: string): Promise<FileLock> {
    if (this.locks.has(path)) throw new StorageLockedError(path, process.pid)

    this.locks.add(path)
    const release = (): Promise<void> => {
      this.locks.delete(path)
      return Promise.resolve()
    }

    const pid = (await lockOwner(path))?.pid
    if (pid === undefined) return { release }

    await release()
    throw new StorageLockedError(path, pid)
  }

  /**
   * Reads a file whole, so that it stays as it is now while another process appends to it. It reads from the end to the start:
   * reading forwards, it could miss a block and still find a later one.
   */
  async freeze(path: string): Promise<void> {
    const file = await open(path, 'r')
    try {
      const { size } = await file.stat()
      const content = new Content(undefined, size)
      for (let end = size; end > 0; end -= frozenBytes) {
        const position = Math.max(0, end - frozenBytes)
        content.changes.push({ position, bytes: await readAll(file, position, end - position) })
      }

      this.contents.set(path, content)
    } finally {
      await file.close()
    }
  }

  /** The size must come from the handle, because a running member may replace the file at this path at any time. */
  private async openRealFile(path: string): Promise<File> {
    const base = await open(path, 'r')
    try {
      const { size } = await base.stat()
      const content = new Content(path, size)
      this.contents.set(path, content)
      return new ReadOnlyFile(content, base)
    } catch (error) {
      await base.close()
      throw error
    }
  }

  private async loadContent(path: string): Promise<Content> {
    const content = this.contents.get(path)
    if (content !== undefined) return content
    if (this.contents.has(path)) throw Object.assign(new Error(`ENOENT: no such file, '${path}'`), { code: 'ENOENT' })

    return new Content(path, (await stat(path)).size)
  }
}

class ReadOnlyFile implements File {
  private readonly content: Content
  private readonly base: FileHandle | undefined

  constructor(content: Content, base: FileHandle | undefined) {
    this.content = content
    this.base = base
  }

  write(bytes: Uint8Array, position: number): void {
    const { content } = this
    content.changes.push({ position, bytes: new Uint8Array(bytes) })
    content.size = Math.max(content.size, position + bytes.length)
  }

  async allocate(size: number, from: number = this.content.size): Promise<void> {
    const { content } = this
    const end = Math.max(content.size, size)
    await this.truncate(from)
    content.size = end
  }

  truncate(size: number): Promise<void> {
    const { content } = this
    const changes = content.changes.splice(0).filter(({ position }) => position < size)
    content.changes.push(...changes.map(({ position, bytes }) => ({ position, bytes: bytes.subarray(0, size - position) })))

    content.baseBytes = Math.min(content.baseBytes, size)
    content.size = size
    return Promise.resolve()
  }

  size(): Promise<number> {
    return Promise.resolve(this.content.size)
  }

  sync(): Promise<void> {
    return Promise.resolve()
  }

  async read(position: number, length: number): Promise<Uint8Array> {
    const { base, content } = this
    const end = Math.min(position + length, content.size)
    const bytes = new Uint8Array(Math.max(0, end - position))

    const baseEnd = Math.min(end, content.baseBytes)
    if (base !== undefined && position < baseEnd) bytes.set(await readAll(base, position, baseEnd - position))

    for (const change of content.changes) {
      const from = Math.max(position, change.position)
      const to = Math.min(end, change.position + change.bytes.length)
      if (from < to) bytes.set(change.bytes.subarray(from - change.position, to - change.position), from - position)
    }

    return bytes
  }

  async close(): Promise<void> {
    await this.base?.close()
  }
}

/** Reads `length` bytes, or fewer at the end of the file. */
async function readAll(file: FileHandle, position: number, length: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(length)
  let done = 0
  while (done < length) {
    const { bytesRead } = await file.read(bytes, done, length - done, position + done)
    if (bytesRead === 0) break
    done += bytesRead
  }
  return bytes.subarray(0, done)
}
