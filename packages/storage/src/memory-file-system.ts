import { posix } from 'node:path'
import { checkOptions, type OptionRules, type Random } from '@copycat/utils'
import { StorageLockedError } from './errors.ts'
import type { File, FileLock, FileSystem } from './file-system.ts'

/** The unit in which a disk writes, in bytes. */
const sectorBytes = 512

/**
 * Faults that a test can give to a {@link MemoryFileSystem}.
 * @inline
 */
export interface MemoryFileSystemFaults {
  /** Syncs do nothing, but report success. */
  syncIsNoOp?: boolean
  /**
   * Size of the disk in bytes. What does not fit fails with `ENOSPC`.
   * @default Infinity
   */
  capacity?: number
  /**
   * Most files on the disk. To create one more fails with `ENOSPC`.
   * @default Infinity
   */
  maxFiles?: number
  /** Called before each operation. The operation fails if this throws. */
  before?: (operation: 'write' | 'sync' | 'syncDirectory' | 'rename' | 'unlink' | 'open' | 'read', path: string) => void
}

/** The content of a file, as the process sees it and as it survives a power cut. */
class Content {
  volatile: Uint8Array = new Uint8Array(0)
  durable: Uint8Array = new Uint8Array(0)
  size = 0
  durableSize = 0
  /** Sectors written since the last sync. */
  readonly dirty = new Set<number>()

  copy(): Content {
    const copy = new Content()
    copy.volatile = this.volatile.slice()
    copy.durable = this.durable.slice()
    copy.size = this.size
    copy.durableSize = this.durableSize
    for (const sector of this.dirty) copy.dirty.add(sector)
    return copy
  }
}

/** A change of a directory entry: the path now names `content`, or was removed if `content` is undefined. */
interface NameChange {
  readonly path: string
  readonly content: Content | undefined
}

const optionRules: OptionRules<MemoryFileSystemFaults> = { syncIsNoOp: true, capacity: true, maxFiles: true, before: true }

/**
 * A file system in memory, for tests. A simulated power cut loses everything that was not synced: bytes, new files, renames,
 * removals, and new folders with all that is in them.
 */
export class MemoryFileSystem implements FileSystem {
  readonly faults: MemoryFileSystemFaults
  private names = new Map<string, Content>()
  private durableNames = new Map<string, Content>()
  /**
   * Directory changes since their folder was last synced. The two changes of a rename survive a power cut together or not at all.
   */
  private unsyncedNames: (readonly NameChange[])[] = []
  /**
   * The folders that {@link makeDirectory} has made, and whether their names are durable. A file may also be created in a folder
   * that is not listed here.
   */
  private folders = new Map<string, boolean>()
  private readonly locks = new Set<string>()
  private life = 0

  constructor(faults: MemoryFileSystemFaults = {}) {
    checkOptions(faults, optionRules, 'new MemoryFileSystem(faults)')
    this.faults = faults
  }

  /**
   * Simulates a power cut. Only what was synced is left. Files that were open before fail every call from now on.
   * @param keep decides at random what had reached the disk before, in whole or in part: each new name and removal, each unsynced
   * sector, and the size of each file. Without `keep`, all unsynced changes are lost.
   */
  powerCut(keep?: Random): void {
    this.life += 1
    this.locks.clear()

    const contents = new Set([...this.names.values(), ...this.durableNames.values()])
    for (const content of contents) {
      const size = keep?.integer(2) === 1 ? content.size : content.durableSize
      const after = new Uint8Array(size)
      after.set(content.durable.subarray(0, Math.min(size, content.durableSize)))
      if (keep !== undefined) keepSectors(content, after, keep)

      content.durable = after
      content.durableSize = after.length
      content.volatile = new Uint8Array(after)
      content.size = after.length
      content.dirty.clear()
    }

    for (const change of this.unsyncedNames) {
      if (keep?.integer(2) === 1) rename(this.durableNames, change)
    }
    this.unsyncedNames = []
    for (const [folder, isDurable] of this.folders) {
      if (isDurable || keep?.integer(2) === 1) this.folders.set(folder, true)
      else this.loseFolder(folder)
    }

    this.names = new Map(this.durableNames)
  }

  /** Returns a copy of the disk as it is now, without open files or locks, so that a test can start another process on it. */
  copy(): MemoryFileSystem {
    const copy = new MemoryFileSystem()
    const contents = new Map<Content | undefined, Content | undefined>([[undefined, undefined]])
    const copyOf = <T extends Content | undefined>(content: T): T => {
      if (!contents.has(content)) contents.set(content, content!.copy())
      return contents.get(content) as T
    }

    for (const [path, content] of this.names) copy.names.set(path, copyOf(content))
    for (const [path, content] of this.durableNames) copy.durableNames.set(path, copyOf(content))
    copy.unsyncedNames = this.unsyncedNames.map((change) =>
      change.map(({ path, content }) => ({ path, content: copyOf(content) })),
    )
    copy.folders = new Map(this.folders)
    return copy
  }

  /** The current content of a file, for tests that check or change it. */
  contentOf(path: string): Uint8Array | undefined {
    const content = this.names.get(path)
    return content?.volatile.subarray(0, content.size)
  }

  /** Replaces the content of a file, durably, as a fault of the disk could. */
  overwrite(path: string, bytes: Uint8Array): void {
    const content = this.names.get(path)
    if (content === undefined) throw new Error(`${path} does not exist`)
    content.volatile = new Uint8Array(bytes)
    content.durable = new Uint8Array(bytes)
    content.size = bytes.length
    content.durableSize = bytes.length
    content.dirty.clear()
  }

  open(path: string, { create = false }: { readonly create?: boolean } = {}): Promise<File> {
    return this.run('open', path, () => {
      let content = this.names.get(path)
      if (content === undefined || create) {
        if (!create) throw systemError('ENOENT', path)
        if (content === undefined && this.takesNoFile) throw systemError('ENOSPC', path)
        content = new Content()
        this.change([{ path, content }])
      }

      return new MemoryFile(this, path, content, this.guard())
    })
  }

  list(directory: string): Promise<readonly string[]> {
    const prefix = `${directory}/`
    return Promise.resolve(
      [...this.names.keys()]
        .filter((path) => path.startsWith(prefix) && !path.includes('/', prefix.length))
        .map((path) => path.slice(prefix.length)),
    )
  }

  rename(from: string, to: string): Promise<void> {
    return this.run('rename', from, () => {
      const content = this.names.get(from)
      if (content === undefined) throw systemError('ENOENT', from)
      this.change([
        { path: from, content: undefined },
        { path: to, content },
      ])
    })
  }

  unlink(path: string): Promise<void> {
    return this.run('unlink', path, () => {
      if (this.names.has(path)) this.change([{ path, content: undefined }])
    })
  }

  makeDirectory(path: string): Promise<void> {
    for (let folder = path; posix.dirname(folder) !== folder; folder = posix.dirname(folder)) {
      if (!this.folders.has(folder)) this.folders.set(folder, false)
    }
    return Promise.resolve()
  }

  syncDirectory(path: string): Promise<void> {
    return this.run('syncDirectory', path, () => {
      if (this.faults.syncIsNoOp === true) return

      const inside = (name: string): boolean => posix.dirname(name) === path
      for (const folder of this.folders.keys()) {
        if (inside(folder)) this.folders.set(folder, true)
      }
      for (const name of this.durableNames.keys()) {
        if (inside(name) && !this.names.has(name)) this.durableNames.delete(name)
      }
      for (const [name, content] of this.names) {
        if (inside(name)) this.durableNames.set(name, content)
      }

      this.unsyncedNames = this.unsyncedNames.filter(([first]) => !inside(first?.path ?? ''))
    })
  }

  freeBytes(): Promise<number> {
    return Promise.resolve(this.takesNoFile ? 0 : Math.max(0, (this.faults.capacity ?? Infinity) - this.usedBytes))
  }

  lock(path: string): Promise<FileLock> {
    if (this.locks.has(path)) return Promise.reject(new StorageLockedError(path, 0))

    this.locks.add(path)
    const isSameLife = this.guard()
    return Promise.resolve({
      release: () => {
        if (isSameLife()) this.locks.delete(path)
        return Promise.resolve()
      },
    })
  }

  /** Total size of all files, in bytes. */
  get usedBytes(): number {
    let used = 0
    for (const { size } of this.names.values()) used += size
    return used
  }

  private get takesNoFile(): boolean {
    return this.names.size >= (this.faults.maxFiles ?? Infinity)
  }

  private loseFolder(folder: string): void {
    this.folders.delete(folder)
    for (const paths of [this.folders, this.durableNames]) {
      for (const path of paths.keys()) {
        if (path.startsWith(`${folder}/`)) paths.delete(path)
      }
    }
  }

  private change(changes: readonly NameChange[]): void {
    rename(this.names, changes)
    this.unsyncedNames.push(changes)
  }

  private guard(): () => boolean {
    const { life } = this
    return () => this.life === life
  }

  private run<T>(operation: 'open' | 'rename' | 'unlink' | 'syncDirectory', path: string, work: () => T): Promise<T> {
    return new Promise((resolve) => {
      this.faults.before?.(operation, path)
      resolve(work())
    })
  }
}

class MemoryFile implements File {
  private readonly fileSystem: MemoryFileSystem
  private readonly path: string
  private readonly content: Content
  private readonly isAlive: () => boolean

  constructor(fileSystem: MemoryFileSystem, path: string, content: Content, isAlive: () => boolean) {
    this.fileSystem = fileSystem
    this.path = path
    this.content = content
    this.isAlive = isAlive
  }

  write(bytes: Uint8Array, position: number): void {
    this.check('write')
    const end = this.writableEnd(position + bytes.length)
    if (end > position) {
      this.grow(end)
      this.content.volatile.set(bytes.subarray(0, end - position), position)
    }

    for (let sector = Math.floor(position / sectorBytes); sector * sectorBytes < end; sector++) this.content.dirty.add(sector)
    if (end < position + bytes.length) throw systemError('ENOSPC', this.path)
  }

  allocate(size: number, from: number = this.content.size): Promise<void> {
    return this.run('write', () => {
      if (size <= from) return

      const end = this.writableEnd(size)
      this.grow(end)
      this.content.volatile.fill(0, from, end)
      for (let sector = Math.floor(from / sectorBytes); sector * sectorBytes < end; sector++) this.content.dirty.add(sector)
      if (end < size) throw systemError('ENOSPC', this.path)
    })
  }

  truncate(size: number): Promise<void> {
    return this.run('write', () => {
      if (size > this.content.size) this.grow(size)
      this.content.volatile.fill(0, size)
      this.content.size = size
    })
  }

  size(): Promise<number> {
    return Promise.resolve(this.content.size)
  }

  sync(): Promise<void> {
    const { content } = this
    if (this.fileSystem.faults.syncIsNoOp === true) return this.run('sync', () => {})

    return this.run('sync', () => {
      if (content.durable.length < content.size) {
        const larger = new Uint8Array(content.volatile.length)
        larger.set(content.durable)
        content.durable = larger
      }

      for (const sector of content.dirty) {
        const start = sector * sectorBytes
        content.durable.set(content.volatile.subarray(start, Math.min(start + sectorBytes, content.durable.length)), start)
      }

      content.durableSize = content.size
      content.dirty.clear()
    })
  }

  read(position: number, length: number): Promise<Uint8Array> {
    return this.run('read', () => this.content.volatile.slice(position, Math.min(position + length, this.content.size)))
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  private run<T>(operation: 'write' | 'sync' | 'read', work: () => T): Promise<T> {
    return new Promise((resolve) => {
      this.check(operation)
      resolve(work())
    })
  }

  private check(operation: 'write' | 'sync' | 'read'): void {
    if (!this.isAlive()) throw new Error(`EIO: the power was cut since ${this.path} was opened`)
    this.fileSystem.faults.before?.(operation, this.path)
  }

  /** The size up to which the file can grow, at most `size`. */
  private writableEnd(size: number): number {
    const { capacity = Infinity } = this.fileSystem.faults
    if (capacity === Infinity || size <= this.content.size) return size
    return Math.max(this.content.size, Math.min(size, this.content.size + capacity - this.fileSystem.usedBytes))
  }

  private grow(size: number): void {
    const { content } = this
    if (size > content.volatile.length) {
      const larger = new Uint8Array(Math.max(size, 2 * content.volatile.length))
      larger.set(content.volatile)
      content.volatile = larger
    }

    content.size = Math.max(content.size, size)
  }
}

/** Each unsynced sector keeps its old content, gets the new one, or has the beginning of the new one. */
function keepSectors(content: Content, after: Uint8Array, keep: Random): void {
  for (const sector of content.dirty) {
    const start = sector * sectorBytes
    // The sector is lost, complete or torn.
    const outcomes = [0, sectorBytes, keep.integer(sectorBytes)]
    const written = outcomes[keep.integer(3)]!
    if (start < after.length) after.set(content.volatile.subarray(start, Math.min(start + written, after.length)), start)
  }
}

function rename(names: Map<string, Content>, changes: readonly NameChange[]): void {
  for (const { path, content } of changes) {
    if (content === undefined) names.delete(path)
    else names.set(path, content)
  }
}

/** An error with the code that Node.js would give it. */
function systemError(code: 'ENOENT' | 'ENOSPC', path: string): Error {
  return Object.assign(new Error(`${code}: ${path}`), { code })
}
