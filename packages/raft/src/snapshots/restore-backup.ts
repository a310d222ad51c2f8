import type { ReplicatedState } from '@copycat/replicated-state'
import type { Backup } from '@copycat/storage/internal'
import type { Log, MemberStorage } from '@copycat/storage'
import type { LogIndex } from '@copycat/utils'
import { readChunks } from './load-snapshot.ts'

/** The term of the restored snapshot. Every initial member starts in it, so the first leader is elected in a later term. */
const termOfBackup = 1

/**
 * Loads a backup, and stores it as the snapshot after which the log starts. All initial members do the same, so it does not
 * matter which of them leads first.
 * @param restoredAtIndex the index at which the restored cluster starts, from its bootstrap record.
 */
export async function restoreBackup(
  backup: Backup,
  restoredAtIndex: LogIndex,
  state: ReplicatedState,
  storage: MemberStorage,
  log: Log,
): Promise<void> {
  state.restore(await readChunks(backup), restoredAtIndex)

  const position = { index: state.lastApplied, term: termOfBackup }
  const writer = await storage.snapshots.create(position)
  for (const chunk of state.snapshot()) writer.append(chunk)
  await writer.publish()

  await awaitCallback((done) => storage.storeHardState({ currentTerm: termOfBackup, votedFor: undefined }, done))
  log.reset(position)
  await awaitCallback((done) => log.sync(done))
}

/** Promisifies a function that takes an error-first callback. */
export function awaitCallback(begin: (done: (error: Error | undefined) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => begin((error) => (error === undefined ? resolve() : reject(error))))
}
