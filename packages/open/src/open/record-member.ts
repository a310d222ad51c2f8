import type { CopycatReplica } from '@copycat/replica'
import type { Logger } from '@copycat/utils'
import { MemberFileUpdater } from '../environment/member-file.ts'
import type { SharedDirectory } from '../environment/shared-directory.ts'
import type { Request } from './plan.ts'

/**
 * Keeps the files in the directory of an open member up to date, for its standbys and its next start.
 * @param secrets replace the stored ones.
 * @returns the updater of `member.json`, to be closed before the member, and a promise for the first write, which never rejects.
 */
export function recordMember(
  { placement, settings }: Request,
  directory: SharedDirectory,
  replica: CopycatReplica,
  logger: Logger,
  secrets: readonly string[] | undefined = settings.stored?.givenSecrets,
): { readonly memberFile?: MemberFileUpdater | undefined; readonly written: Promise<void> | undefined } {
  directory.recordStart()
  replica.onFailure((failure) => directory.recordFailure(failure))
  if (placement.kind === 'local') return { written: directory.recordPort(replica.server.address.port) }

  const memberFile = settings.stored && new MemberFileUpdater(directory.path, replica.server, logger)
  return { memberFile, written: memberFile?.update(secrets) }
}
