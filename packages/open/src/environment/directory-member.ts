import { setTimeout as delay } from 'node:timers/promises'
import { readIdentity, ReadOnlyFileSystem } from '@copycat/storage/internal'
import { StorageMismatchError } from '@copycat/storage'
import { checksumTable } from '@copycat/utils'
import type { Placement, TemporaryPlacement } from './placement.ts'
import type { Settings } from './settings.ts'

/** Milliseconds to wait for the file `identity`. The process that has locked a new directory writes it a moment later. */
const identityTimeout = 2_000

/**
 * Refuses a data directory that belongs to another member. It only reads. If the directory's member cannot be read, it passes:
 * the process that opens the member reports that.
 * @param owner pid of the process that has the directory's lock, if another one does.
 * @throws (rejects) {StorageMismatchError} with advice.
 */
export async function checkDirectoryMember(
  { placement, settings }: { readonly placement: Placement | TemporaryPlacement; readonly settings: Settings },
  owner?: number,
): Promise<void> {
  if (placement.kind !== 'member') return

  const { dataDir, memberId } = placement
  const read = (): ReturnType<typeof readIdentity> =>
    readIdentity(new ReadOnlyFileSystem(), dataDir, { checksum: checksumTable }).catch(() => undefined)
  const end = performance.now() + (owner === undefined ? 0 : identityTimeout)
  let identity = await read()
  while (identity === undefined && performance.now() < end) identity = await delay(50).then(read)
  if (identity === undefined || identity.memberId === memberId) return

  const { sources } = settings
  const isUnused = identity.bootstrap === undefined && !identity.isReplicated
  const stored = isUnused
    ? `It has never been part of a cluster, so you can delete it if you want to use it for member ${memberId}`
    : 'Do not delete it: it has been part of a cluster'
  throw new StorageMismatchError(
    `${dataDir} belongs to member ${identity.memberId}, not to member ${memberId}. `
      + `Check ${sources.memberId} and ${sources.dataDir}: each member needs its own directory. `
      + (owner === undefined ? stored : `Process ${owner} is running member ${identity.memberId} in this one`),
  )
}
