import type { ReplicatedState } from '@copycat/replicated-state'
import { type SnapshotInstallation, runToEnd } from '@copycat/state-machine'
import { type Log, StorageCorruptionError, type StoredSnapshot } from '@copycat/storage'
import type { Logger } from '@copycat/utils'
import { cover } from '@copycat/utils/instruments'

/** How a starting member reads and installs a snapshot. */
export interface SnapshotLoader {
  /** As {@link readChunks}. */
  read(snapshot: Pick<StoredSnapshot, 'chunks'>): Promise<Iterable<Uint8Array>>
  /** @returns false if the work may be unfinished, because the server is stopping. */
  run(work: SnapshotInstallation): Promise<boolean>
}

const withoutPauses: SnapshotLoader = {
  read: readChunks,
  run(work) {
    runToEnd(work)
    return Promise.resolve(true)
  },
}

/**
 * Loads the newest intact snapshot into an empty state. An older snapshot can stand in for a corrupt one if the log still has all
 * entries after it.
 * @throws (rejects) {StorageCorruptionError} when entries are missing between the snapshots and the log.
 */
export async function loadNewestSnapshot(
  state: ReplicatedState,
  stored: readonly StoredSnapshot[],
  log: Log,
  logger: Pick<Logger, 'warn'>,
  loader: SnapshotLoader = withoutPauses,
): Promise<void> {
  let corruption: Error | undefined
  for (const snapshot of stored) {
    if (snapshot.index < log.start.index) break

    try {
      const chunks = await loader.read(snapshot)
      await loader.run(state.installInSlices(chunks))
      return
    } catch (error) {
      if (!(error instanceof StorageCorruptionError)) throw error

      cover('load-snapshot.corrupt')
      logger.warn('a snapshot is corrupt, so an older one will be used', error)
      corruption ??= error
    }
  }

  if (log.start.index === 0) return
  const { path } = stored[0] ?? { path: 'snapshots' }
  throw (
    corruption
    ?? new StorageCorruptionError(path, 0, 1, `the log starts after entry ${log.start.index}, and no snapshot covers it`)
  )
}

/**
 * Reads and verifies all chunks of a snapshot. Neighboring chunks may be views of one buffer.
 * @throws (rejects) {StorageCorruptionError}
 */
export async function readChunks(snapshot: Pick<StoredSnapshot, 'chunks'>, onChunk?: () => void): Promise<Iterable<Uint8Array>> {
  const chunks: Uint8Array[] = []
  for await (const chunk of snapshot.chunks()) {
    chunks.push(chunk)
    onChunk?.()
  }

  return drain(chunks.reverse())
}

/** Releases each chunk once it is consumed, so that a large state and its whole snapshot are never in memory together. */
function* drain(lastFirst: Uint8Array[]): Generator<Uint8Array, void, undefined> {
  while (lastFirst.length > 0) yield lastFirst.pop()!
}
