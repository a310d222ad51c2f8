import { type BootstrapRecord, type MemberStorage, StorageCorruptionError, StorageFailedError } from '@copycat/storage'
import { IdentityError, LostWritesError, oldCopyAdvice } from '../base/errors.ts'
import type { ResolvedRaftServerOptions } from '../base/options.ts'

/** What an operator can do about a member that cannot rejoin automatically. */
const advice = Object.freeze({
  manual: 'if a majority is running without this member, empty the directory and call cluster.join(…) on another member',
  /** For a corrupt identity file, without which the member does not know whether it has peers. */
  unknown: 'if a majority is running without this member, empty the directory, and it will fetch everything from the others',
  alone:
    'this member knows no other voter to copy the data from, so save what is intact with `copycat recover` or recoverBackup(), '
    + 'here or on a learner, and restore that or another backup into a new directory. If it was only rejoining a majority that '
    + 'is still running, follow "Lost disk" in the manual instead',
})

/** Whether a storage error reports corruption of the server's own files, as opposed to the backup in the option `restore`. */
export function isCorruption(
  error: unknown,
  { restore }: Pick<ResolvedRaftServerOptions, 'restore'>,
): error is StorageCorruptionError {
  return error instanceof StorageCorruptionError && error.file !== restore
}

/**
 * Moves the server's files to quarantine, and opens its data directory as a new incarnation.
 * @param reason why the files cannot be trusted.
 * @param bootstrap the record of an older cluster, if the server abandons its own unused cluster to join that one.
 * @throws (rejects) `reason` with advice for the operator, if no other member is known to have the data, or if `rejoin` is
 * `manual`.
 */
export async function quarantineAndOpen(
  { storage, memberId, context, logger, rejoin }: ResolvedRaftServerOptions,
  reason: Error,
  bootstrap?: BootstrapRecord,
): Promise<MemberStorage> {
  if (rejoin === 'manual' && bootstrap === undefined) throw withAdvice(reason, advice.manual)

  try {
    return await storage.resetAndRejoin({ memberId, context, logger }, reason, bootstrap)
  } catch (error) {
    if (error instanceof StorageCorruptionError && error.file.endsWith('/identity'))
      throw withAdvice(error, `${advice.unknown}. Otherwise, save its data with \`copycat recover\``)
    if (error instanceof StorageFailedError && error.cause === reason) throw withAdvice(reason, error.message)
    if (error !== reason) throw error

    // Lost writes only lead here once another leader has shown that it has a majority, whatever the old directory says.
    throw reason instanceof LostWritesError ? withAdvice(reason, oldCopyAdvice) : withRecoveryAdvice(reason)
  }
}

/** Adds what the operator of a sole voter can do about its damaged files. */
export function withRecoveryAdvice(reason: Error): Error {
  return withAdvice(reason, advice.alone)
}

function withAdvice(reason: Error, text: string): Error {
  if (reason instanceof LostWritesError) return new LostWritesError(`${reason.message}; ${text}`)
  if (reason instanceof IdentityError) return new IdentityError(`${reason.message}; ${text}`)
  if (!(reason instanceof StorageCorruptionError)) return reason

  const { file, offset, index, problem } = reason
  return new StorageCorruptionError(file, offset, index, `${problem}; ${text}`)
}
