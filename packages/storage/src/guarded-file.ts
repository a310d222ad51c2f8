import type { File } from './file-system.ts'

/**
 * Closes `file` only once, and rejects every other use after that with `EBADF`. By then, the system may have given its descriptor
 * to a file of the application, which a late call would change or close.
 */
export function guardedFile(file: File): File {
  let isClosed = false
  const ifOpen = <T>(call: () => Promise<T>): Promise<T> => (isClosed ? Promise.reject(closedError()) : call())

  return {
    write: (bytes, position) => {
      if (isClosed) throw closedError()
      file.write(bytes, position)
    },
    allocate: (size, from) => ifOpen(() => file.allocate(size, from)),
    truncate: (size) => ifOpen(() => file.truncate(size)),
    size: () => ifOpen(() => file.size()),
    sync: () => ifOpen(() => file.sync()),
    read: (position, length) => ifOpen(() => file.read(position, length)),
    close: () => {
      if (isClosed) return Promise.resolve()

      isClosed = true
      return file.close()
    },
  }
}

function closedError(): Error {
  return Object.assign(new Error('EBADF: the file is closed'), { code: 'EBADF' })
}
