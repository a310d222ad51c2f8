import { MemoryFileSystem } from '@copycat/storage'

/** A file system in memory that calls `wait` before each sync of a file. */
export function slowFileSystem(wait: () => Promise<void>): MemoryFileSystem {
  const fileSystem = new MemoryFileSystem()
  const open = fileSystem.open.bind(fileSystem)
  fileSystem.open = async (path, options) => {
    const file = await open(path, options)
    const sync = file.sync.bind(file)
    file.sync = () => wait().then(sync)
    return file
  }
  return fileSystem
}
