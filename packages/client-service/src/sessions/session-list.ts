import type { SessionStatus } from '@copycat/protocol'
import {
  countField,
  encodeField,
  type FieldCodec,
  listField,
  optionalField,
  recordField,
  textField,
} from '@copycat/protocol/codecs'
import { decodeMessage } from '@copycat/protocol/internal'
import type { SessionId } from '@copycat/utils'

/** The most sessions in one answer, so that listing them does not block the leader. */
export const maxSessionPage = 500

/** Asks the leader for sessions. */
export interface SessionListRequest {
  readonly after: SessionId
  readonly limit: number
}

const what = 'a message about sessions'

/** Milliseconds with a fraction, as f64. */
const timeField: FieldCodec<number> = {
  write: (out, value) => void out.writeDouble(value),
  read: (input) => {
    const { buffer, byteOffset } = input.view(8)
    return new DataView(buffer, byteOffset, 8).getFloat64(0, true)
  },
}

const request = recordField<SessionListRequest>({ after: countField, limit: countField })

const list = listField(
  recordField<SessionStatus>({
    id: countField,
    client: textField,
    timeout: countField,
    age: timeField,
    results: countField,
    events: countField,
    eventBytes: countField,
    connectedFrom: optionalField(textField),
    account: textField,
    name: textField,
    address: textField,
    startedAt: timeField,
  }),
  maxSessionPage,
)

/** Encodes a request for a page of sessions. */
export function encodeSessionListRequest(value: SessionListRequest): Uint8Array {
  return encodeField(request, value)
}

/** @throws {ProtocolError} */
export function decodeSessionListRequest(bytes: Uint8Array): SessionListRequest {
  return decodeMessage(request, bytes, what)
}

export function encodeSessionList(sessions: readonly SessionStatus[]): Uint8Array {
  return encodeField(list, sessions)
}

/**
 * Decodes a page of sessions.
 * @throws {ProtocolError}
 */
export function decodeSessionList(bytes: Uint8Array): SessionStatus[] {
  return [...decodeMessage(list, bytes, what)]
}

/** Encodes the request to end a session. The leader responds with a u8, which is 1 if the session existed. */
export function encodeEndSession(session: SessionId): Uint8Array {
  return encodeField(countField, session)
}

/** @throws {ProtocolError} */
export function decodeEndSession(bytes: Uint8Array): SessionId {
  return decodeMessage(countField, bytes, what)
}
