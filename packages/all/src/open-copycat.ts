import type { CopycatInstance, OpenCopycatOptions } from '@copycat/open'
import { openWithResources } from '@copycat/open/internal'
import { allResources } from './all-resources.ts'

/**
 * Opens Copycat with all built-in resources, in addition to those in `resources`. In every other way, this is the `openCopycat`
 * of `@copycat/open`: with no variables set, the process is a cluster of one for development, and with `COPYCAT_MEMBERS`,
 * `COPYCAT_SECRET` and `COPYCAT_DATA_DIR`, it is a member or a client of that cluster.
 *
 * @example
 * ```ts
 * const copycat = await openCopycat()
 * const mails = await copycat.create('/mails', DistributedJobQueue)
 * ```
 *
 * @throws (rejects) {ConfigurationError} naming the variable or option, or when an earlier call had different options; and as
 * `CopycatReplica.open` and `CopycatClient.open` do.
 */
export function openCopycat(options: OpenCopycatOptions = {}): Promise<CopycatInstance> {
  return openWithResources(allResources, options)
}
