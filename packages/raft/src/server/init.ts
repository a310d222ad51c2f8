import { clusterExists, initRefused } from '@copycat/protocol/internal'
import type { Backup } from '@copycat/storage/internal'
import { ConfigurationError } from '@copycat/utils'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import { describeUnsetClock, isUnsetClock } from '../base/unset-clock.ts'
import { restoreTime } from '../peers/bootstrap-steps.ts'
import { Bootstrapper, uniqueIdOf } from '../peers/handshake.ts'

/** The options of a server that decide which cluster it would create. */
type FounderOptions = Pick<
  ResolvedRaftServerOptions,
  'memberId' | 'members' | 'join' | 'clusterId' | 'restore' | 'storage' | 'context' | 'logger'
>

/** @throws {CopycatError} `COPYCAT_INIT_REFUSED` if the options tie the server to a cluster that exists. */
export function checkMayInit({ memberId, join, clusterId }: FounderOptions): void {
  if (!join && clusterId === undefined) return

  const setting = join ? 'COPYCAT_JOIN (option join)' : 'COPYCAT_CLUSTER_ID (option clusterId)'
  throw initRefused(
    `member ${memberId} is waiting for an existing cluster. Check its volume. For a new cluster, start it without ${setting}`,
  )
}

/**
 * Opens the file in the option `restore`, if there is one.
 * @throws (rejects) {ConfigurationError} if the clock is not set, because a restored log starts at an index that comes from it.
 */
export async function openBackupToRestore({ restore, storage, context }: FounderOptions): Promise<Backup | undefined> {
  if (restore === undefined) return undefined
  if (!isUnsetClock(context.wall())) return storage.openBackup(restore, context)

  const message =
    `${describeUnsetClock(context.wall())}. Restoring ${restore} now could repeat fencing tokens and ids, `
    + 'so set the clock and start again'
  throw new ConfigurationError('restore', restore, 'needs a clock that is set', message)
}

/**
 * Creates the cluster of a sole member in its directory, while the member is not running. It only stores the bootstrap record.
 * The member writes the first entries and loads the backup when it starts, because only it has the application's resources.
 * @returns the id of the cluster.
 * @throws (rejects) `COPYCAT_INIT_REFUSED`; `StorageError`, such as `COPYCAT_STORAGE_LOCKED` if the member is running.
 */
export async function initDirectory(options: FounderOptions): Promise<string> {
  const { storage, memberId, context, logger } = options
  await using directory = await storage.open({ memberId, context, logger })

  const existing = directory.identity.bootstrap
  if (existing !== undefined)
    throw clusterExists(`member ${memberId} already has the data of cluster`, uniqueIdOf(existing) ?? existing.clusterId)
  checkMayInit(options)

  await using backup = await openBackupToRestore(options)
  // Reading verifies the checksums.
  await Array.fromAsync(backup?.chunks() ?? [], () => undefined)

  const bootstrapper = new Bootstrapper(directory.identity, options)
  bootstrapper.permit('init', backup)
  const bootstrap = bootstrapper.bootstrap!

  if (backup !== undefined) await new Promise<void>((resolve) => void context.timer(context.monotonic() + restoreTime, resolve))
  await directory.storeBootstrap(bootstrap)
  return bootstrap.clusterId
}
