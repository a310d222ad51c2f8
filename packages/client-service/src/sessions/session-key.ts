import { createHash } from 'node:crypto'
import { latin1FromBytes } from '@copycat/buffer/internal'
import { sessionKeyBytes } from '@copycat/protocol/wire'
import type { Session } from '@copycat/replicated-state'

/** Hashes the key of a session. Only the hash is logged, so reading a log or a backup does not give access to the session. */
export function hashOfKey(key: Uint8Array): Uint8Array {
  return createHash('sha256').update(key).digest().subarray(0, sessionKeyBytes)
}

/** Whether the session was registered with this key. */
export function isKeyOf({ client }: Pick<Session, 'client'>, key: Uint8Array): boolean {
  return latin1FromBytes(hashOfKey(key), 0, sessionKeyBytes) === client
}
