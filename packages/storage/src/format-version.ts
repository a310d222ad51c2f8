import { StorageMismatchError } from './errors.ts'

/** Version of the formats of all files in a member's directory, and of backups. */
export const formatVersion = 4

/** The oldest version that this code reads. It is that of Copycat 0.6.0, which we promised to keep, so never raise it. */
const oldestReadable = 4

/** @throws {StorageMismatchError} unless this code can read a file with this version. */
export function checkFormatVersion(path: string, version: number): void {
  if (version > formatVersion) throw new StorageMismatchError(`${path} was written by a newer version (format ${version})`)
  if (version < oldestReadable)
    throw new StorageMismatchError(
      `${path} was written by Copycat 0.5.0 or earlier (format ${version}), and this release cannot read it. `
        + 'Nothing was changed. Run the old release to copy the data out, or start a new cluster in another directory',
    )
}
