import { type File, MemoryFileSystem } from '../../src/index.ts'

export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** A disk in memory whose reads and syncs wait for {@link delay}. */
export class SlowDisk extends MemoryFileSystem {
  delay: (operation: 'read' | 'sync', path: string) => Promise<void> | undefined = () => undefined

  override async open(path: string, options?: { readonly create?: boolean }): Promise<File> {
    return withDelay(await super.open(path, options), (operation) => this.delay(operation, path))
  }

  /** Blocks an operation on the files in a folder, until `release` is called. */
  hold(held: 'read' | 'sync', folder: 'log' | 'snapshots'): { reached: Promise<void>; release: () => void } {
    let release!: () => void
    const released = new Promise<void>((resolve) => (release = resolve))

    const reached = new Promise<void>((resolve) => {
      this.delay = (operation, path) => {
        if (operation !== held || !path.includes(`/${folder}/`)) return undefined

        resolve()
        return released
      }
    })

    return { reached, release }
  }
}

/** Makes the reads and syncs of a file wait. */
export function withDelay(file: File, delay: (operation: 'read' | 'sync') => Promise<void> | undefined): File {
  const read = file.read.bind(file)
  const sync = file.sync.bind(file)

  file.read = async (position, length) => {
    await delay('read')
    return read(position, length)
  }
  file.sync = async () => {
    await delay('sync')
    return sync()
  }
  return file
}
