/** Error codes of the disk: those that Node.js uses. */
export type DiskErrorCode = 'EIO' | 'ENOSPC' | 'ENOENT' | 'EMFILE'

/** An error of the simulated disk. Its `code` is the one that the file system of Node.js would use. */
export class DiskError extends Error {
  readonly code: DiskErrorCode
  readonly path: string

  constructor(code: DiskErrorCode, path: string, message: string) {
    super(`${code}: ${message}, ${path}`)
    this.name = 'DiskError'
    this.code = code
    this.path = path
  }
}
