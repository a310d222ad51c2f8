import { sep } from 'node:path'
import { ConfigurationError } from '@copycat/utils'
import type { Settings } from './settings.ts'

/** Each build replaces these folders. Next.js's standalone server and `nuxt preview` run inside them. */
const buildFolders: readonly string[] = ['.next', '.output']

/**
 * Checks that a member's data will survive the next build of its application.
 * @param directory the data directory, as an absolute path.
 * @throws {ConfigurationError}
 */
export function checkOutsideBuildOutput(directory: string, { dataDir, sources }: Settings): void {
  const folder = directory.split(sep).find((name) => buildFolders.includes(name))
  if (folder === undefined) return

  const rule = `must be an absolute path outside of ${folder}`
  const message =
    `the data directory ${directory} is inside ${folder}, so the next build would delete it. `
    + `Set ${sources.dataDir} to an absolute path elsewhere, such as /var/lib/copycat. `
    + 'If a member has already run there, move its data to that path first'
  throw new ConfigurationError(sources.dataDir, dataDir, rule, message)
}
