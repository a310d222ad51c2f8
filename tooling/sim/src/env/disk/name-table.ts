import type { SeededRandom } from '@copycat/utils/testing'
import type { DiskHooks } from './disk-hooks.ts'
import type { FileImage } from './file-image.ts'

/** The creation, rename or removal of a file name. After a power loss it has happened completely or not at all. */
export interface NameChange {
  readonly type: 'create' | 'rename' | 'unlink'
  /** The name of the file; for a rename, its old name. */
  readonly path: string
  /** The new name of a rename. */
  readonly to: string | undefined
  readonly image: FileImage
}

/** Most removed files that are remembered for the fault `resurrectedFile`. */
const maxRemoved = 16

/** The names of the files of a disk: as processes see them, as they are durable, and the unsynced changes between the two. */
export class NameTable {
  readonly seen: Map<string, FileImage> = new Map()
  readonly durable: Map<string, FileImage> = new Map()
  /** Files whose removal is durable, with their old names. */
  readonly removed: { readonly path: string; readonly image: FileImage }[] = []
  private readonly folders = new Set<string>()
  private unsynced: NameChange[] = []
  private readonly hooks: DiskHooks

  constructor(hooks: DiskHooks) {
    this.hooks = hooks
  }

  create(path: string, image: FileImage): void {
    this.seen.set(path, image)
    this.unsynced.push({ type: 'create', path, to: undefined, image })
  }

  /** @returns whether the file existed. */
  rename(from: string, to: string): boolean {
    const image = this.seen.get(from)
    if (image === undefined) return false
    if (from === to) return true

    this.seen.delete(from)
    this.seen.set(to, image)
    image.path = to
    this.unsynced.push({ type: 'rename', path: from, to, image })
    return true
  }

  unlink(path: string): void {
    const image = this.seen.get(path)
    if (image === undefined) return

    this.seen.delete(path)
    this.unsynced.push({ type: 'unlink', path, to: undefined, image })
  }

  list(directory: string): string[] {
    return [...this.seen.keys()].filter((path) => folderOf(path) === directory).map((path) => path.slice(directory.length + 1))
  }

  makeFolder(path: string): void {
    for (let folder = path; folder !== ''; folder = folderOf(folder)) this.folders.add(folder)
  }

  hasFolder(path: string): boolean {
    return path === '' || path === '.' || path === '/' || this.folders.has(path)
  }

  /**
   * The changes that a sync of this folder makes durable if it starts now: those in the folder, and earlier ones in other folders
   * on which they depend. The parent folders need no sync: like the file systems of Linux, this disk finds a synced folder again.
   */
  capture(path: string): readonly NameChange[] {
    const directory = path === '.' || path === '/' ? '' : path
    const taken: NameChange[] = []
    const paths = new Set<string>()

    for (let at = this.unsynced.length - 1; at >= 0; at--) {
      const change = this.unsynced[at]!
      const touched = change.to === undefined ? [change.path] : [change.path, change.to]
      if (!touched.some((name) => folderOf(name) === directory || paths.has(name))) continue

      for (const name of touched) paths.add(name)
      taken.push(change)
    }

    return taken.reverse()
  }

  /** Ends a sync of a folder: these changes become durable. */
  land(changes: readonly NameChange[]): void {
    const landing = new Set(changes)
    const landed = this.unsynced.filter((change) => landing.has(change))
    this.unsynced = this.unsynced.filter((change) => !landing.has(change))
    for (const change of landed) this.apply(change)
  }

  /**
   * Fails a sync of a folder. Some of the first changes become durable, the others wait for the next sync. (File systems keep
   * names in a journal. If the journal fails, they accept no further change, and keep every change that they still show.)
   */
  abandon(changes: readonly NameChange[], random: SeededRandom): void {
    this.land(changes.slice(0, random.integer(changes.length + 1)))
  }

  /** Loses the power: each unsynced change becomes durable or is lost. @returns how many were lost. */
  losePower(random: SeededRandom): number {
    let lost = 0
    for (const change of this.unsynced) {
      if (random.chance(1, 2)) this.apply(change)
      else lost += 1
    }

    this.seeDurable()
    return lost
  }

  /** Resets the names that processes see to the durable ones. */
  seeDurable(): void {
    this.unsynced = []
    this.seen.clear()
    this.folders.clear()

    for (const [path, image] of this.durable) {
      this.seen.set(path, image)
      image.path = path
      this.makeFolder(folderOf(path))
    }
  }

  /** Replaces all files by these, which are durable. */
  restart(files: Iterable<readonly [string, FileImage]>): void {
    this.durable.clear()
    this.removed.length = 0
    for (const [path, image] of files) this.put(path, image)
    this.seeDurable()
  }

  /** Gives a durable name to a file, or removes the name when `image` is undefined. Processes do not see the change. */
  put(path: string, image: FileImage | undefined): void {
    const before = this.durable.get(path)
    if (before !== undefined && before !== image) before.durablePath = undefined
    if (image === undefined) {
      this.durable.delete(path)
      return
    }

    // An earlier rename of the same file may have been lost. The file still has only one name.
    if (image.durablePath !== undefined && image.durablePath !== path) this.durable.delete(image.durablePath)
    this.durable.set(path, image)
    image.durablePath = path
  }

  /** Gives a lost file its name back. Processes see it again. */
  bringBack(path: string, image: FileImage): void {
    this.put(path, image)
    this.seen.set(path, image)
    image.path = path
    this.makeFolder(folderOf(path))
  }

  private apply({ type, path, to, image }: NameChange): void {
    if (type === 'create') {
      this.put(path, image)
      this.hooks.onCreated?.(path)
    } else if (type === 'rename') {
      this.put(path, undefined)
      this.put(to!, image)
      this.hooks.onRenamed?.(path, to!)
    } else {
      const before = this.durable.get(path)
      this.put(path, undefined)
      if (before !== undefined) this.removed.push({ path, image: before })
      if (this.removed.length > maxRemoved) this.removed.shift()
      this.hooks.onRemoved?.(path)
    }
  }
}

/** The folder of a path; empty at the top. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}
