import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import type { CopycatError, SessionId } from '@copycat/utils'
import { ProtocolError } from './errors.ts'
import { decodeError, encodeError } from './wire-error.ts'

/**
 * A message of type `sessionEnded`. A server sends it, without an answer, to the client that bound the session to this
 * connection: u64 session, error.
 */
export interface SessionEndedMessage {
  readonly session: SessionId
  /** Why the session ended. The client's calls fail with it. */
  readonly error: CopycatError
}

/**
 * Encodes the message that tells a client why its session has ended.
 * @experimental
 */
export function encodeSessionEnded({ session, error }: SessionEndedMessage): Uint8Array {
  const content = encodeError(error)
  const bytes = new Uint8Array(8 + content.length)
  writeSafeInteger(new DataView(bytes.buffer), 0, session)
  bytes.set(content, 8)
  return bytes
}

/**
 * Decodes which session has ended, and why.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeSessionEnded(bytes: Uint8Array): SessionEndedMessage {
  if (bytes.length < 8) throw new ProtocolError('a session-ended message is truncated')
  return {
    session: readSafeInteger(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), 0),
    error: decodeError(bytes.subarray(8)),
  }
}
