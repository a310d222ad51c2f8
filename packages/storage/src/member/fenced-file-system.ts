import type { File, FileLease, FileSystem } from '../file-system.ts'

/** Bytes of a file that are filled with zeros between two checks of the lease. */
const allocationStep = 1024 * 1024

/**
 * Wraps a file system so that it changes nothing once the lock of the directory is lost. It checks the lease before each change,
 * because the process may have been paused, and again after each sync, because a write that the next owner may have missed must
 * not be acknowledged.
 */
export function fenced(inner: FileSystem, lease: FileLease): FileSystem {
  const checked = async <T>(change: () => Promise<T>): Promise<T> => {
    lease.check()
    return change()
  }

  const fencedFile = (file: File): File => ({
    write: (bytes, position) => {
      lease.check()
      file.write(bytes, position)
    },
    allocate: async (size, from) => {
      // Filling a large file takes many writes, and the process may be paused between any two of them.
      let end = from ?? (await file.size())
      do {
        const start = end
        end = Math.min(size, start + allocationStep)
        await checked(() => file.allocate(end, start))
      } while (end < size)
    },
    truncate: (size) => checked(() => file.truncate(size)),
    sync: () => file.sync().then(() => lease.check()),
    size: () => file.size(),
    read: (position, length) => file.read(position, length),
    close: () => file.close(),
  })

  return {
    open: (path, options) => checked(() => inner.open(path, options)).then(fencedFile),
    // eslint-disable-next-line no-restricted-syntax -- The caller syncs the folder.
    rename: (from, to) => checked(() => inner.rename(from, to)),
    unlink: (path) => checked(() => inner.unlink(path)),
    // eslint-disable-next-line no-restricted-syntax -- The caller syncs the parent folder.
    makeDirectory: (path) => checked(() => inner.makeDirectory(path)),
    syncDirectory: (path) => inner.syncDirectory(path).then(() => lease.check()),
    list: (directory) => inner.list(directory),
    freeBytes: (path) => inner.freeBytes(path),
    lock: (path) => inner.lock(path),
  }
}
