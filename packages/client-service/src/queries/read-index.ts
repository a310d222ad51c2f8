import { putSafeInteger, takeSafeInteger } from '@copycat/buffer/internal'
import { ProtocolError } from '@copycat/protocol'
import type { LogIndex, Term } from '@copycat/utils'

/**
 * Encodes a follower's request for a read index: its term as u64. For an empty request, the leader always confirms its leadership
 * with a heartbeat round.
 */
export function encodeReadIndexRequest(term: Term): Uint8Array {
  return encodeReadIndex(term)
}

/**
 * Decodes the term in a follower's request for a read index, if it has one.
 * @returns undefined if the request names no term.
 * @throws {ProtocolError}
 */
export function decodeReadIndexRequest(bytes: Uint8Array): Term | undefined {
  return bytes.length === 0 ? undefined : decodeReadIndex(bytes)
}

/** The leader's answer to a follower that asked for a read index: u64. */
export function encodeReadIndex(index: LogIndex): Uint8Array {
  const bytes = new Uint8Array(8)
  putSafeInteger(bytes, 0, index)
  return bytes
}

/**
 * Decodes the leader's answer to a follower's request for a read index.
 * @throws {ProtocolError}
 */
export function decodeReadIndex(bytes: Uint8Array): LogIndex {
  if (bytes.length !== 8) throw new ProtocolError('a read index is malformed')
  return takeSafeInteger(bytes, 0)
}
