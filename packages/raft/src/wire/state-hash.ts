import type { LogIndex } from '@copycat/utils'
import { countField, decodeMessage, encodeField, listField, recordField } from '@copycat/protocol/internal'

/** The value of `returnedAt` while a member that has restarted or joined replays the log. */
export const notCaughtUp: LogIndex = Number.MAX_SAFE_INTEGER

/** A member's hash of the state that all entries up to `index` have led to. */
export interface StateHash {
  readonly index: LogIndex
  /** The hash of the state: an unsigned 32-bit integer, like the hashes in `parts`. */
  readonly hash: number
  /** During the member's initial hash check: the index at which it had caught up, or {@link notCaughtUp}. Otherwise 0. */
  readonly returnedAt: LogIndex
  /** Hashes of the full content of some state parts (such as resources), by part id. */
  readonly parts: ReadonlyMap<number, number>
}

/** The most part hashes that one message carries. Any further ones are omitted. */
const maxParts = 1_024

const message = recordField({
  index: countField,
  hash: countField,
  returnedAt: countField,
  parts: listField(recordField({ id: countField, hash: countField }), maxParts),
})

export function encodeStateHash(state: StateHash): Uint8Array {
  return encodeField(message, { ...state, parts: Array.from(state.parts, ([id, hash]) => ({ id, hash })).slice(0, maxParts) })
}

/** @throws {ProtocolError} if the bytes are not a valid state hash message. */
export function decodeStateHash(bytes: Uint8Array): StateHash {
  const { parts, ...head } = decodeMessage(message, bytes, 'the hash of a state')
  return { ...head, parts: new Map(parts.map(({ id, hash }) => [id, hash])) }
}
