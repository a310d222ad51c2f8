import type { SessionOrigin } from '@copycat/protocol'
import { readState } from '@copycat/replicated-state'
import { runToEnd } from '@copycat/state-machine'
import type { StoredSnapshot } from '@copycat/storage'
import type { SessionId } from '@copycat/utils'
import { readChunks } from '../snapshots/load-snapshot.ts'

/**
 * Reads what a tool needs of a snapshot to describe the entries around it: the clients of its sessions, and the chunks of the
 * state machine.
 * @throws (rejects) {StorageCorruptionError} {RangeError}
 */
export async function readSnapshotParts(
  snapshot: Pick<StoredSnapshot, 'chunks'>,
): Promise<{ readonly origins: ReadonlyMap<SessionId, SessionOrigin>; readonly machine: Iterable<Uint8Array> }> {
  const { sessions, machine } = runToEnd(readState(await readChunks(snapshot)))
  return { origins: new Map(sessions.map(({ id, origin }) => [id, origin])), machine }
}
