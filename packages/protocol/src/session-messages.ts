import { HeapBuffer } from '@copycat/buffer'
import { takeSafeInteger } from '@copycat/buffer/internal'
import type { LogIndex, MemberId, SessionId } from '@copycat/utils'
import { decodeWhole } from './decode-whole.ts'
import { ProtocolError } from './errors.ts'
import type { Member } from './member.ts'

/**
 * The size in bytes of a session's secret key.
 * @experimental
 */
export const sessionKeyBytes = 16

/**
 * Registers a session: u8[16] key, u32 timeout, u64 replaces, u8[16] replaced key, string name (may be left out).
 * @experimental
 */
export interface RegisterRequest {
  /**
   * Random bytes that only the client and the servers know: whoever has them may use the session. The client repeats them when it
   * sends the request again, so that a lost answer does not cost a second session.
   */
  readonly key: Uint8Array
  /** Session timeout in milliseconds; 0: the cluster's default. */
  readonly timeout: number
  /** An earlier session that the new one replaces, so that the cluster ends it; 0: none. */
  readonly replaces: SessionId
  /** The key of the session in `replaces`. If it is wrong, the cluster does not end that session. */
  readonly replacedKey: Uint8Array
  /** The client's option `name`. It is not authenticated. */
  readonly name?: string
}

/**
 * Answer to {@link RegisterRequest}.
 * @experimental
 */
export interface RegisterResponse extends ClusterView {
  readonly session: SessionId
  /** The session timeout that the cluster granted, in milliseconds. */
  readonly timeout: number
  /**
   * The active revision of Copycat, if it is above 1. Only members see it: the client's server, which may not have applied the
   * switch yet, takes it out and sends it as `MessageType.revision`, which a client of revision 1 ignores.
   */
  readonly revision?: number | undefined
}

/**
 * Renews a session: u64 session, u64 acknowledged sequence, u64 event index, u32 binding, u8[16] key, optional u64 seen index.
 * @experimental
 */
export interface KeepAliveRequest {
  readonly session: SessionId
  /** Every result up to this sequence has reached the client. */
  readonly acknowledgedSequence: number
  /** Every event up to this index has reached the client. */
  readonly eventIndex: LogIndex
  /**
   * Binds the session to this connection, unless it is 0. With a binding number, this server sends the events after `eventIndex`
   * over this connection, unless a later binding exists. Numbers grow; registering is binding 1. With 0, the session is renewed
   * and its events stay on their connection.
   */
  readonly binding: number
  /** The key with which the session was registered. */
  readonly key: Uint8Array
  /** The highest index that the client has seen. A leader that lacks it has lost writes. Only from revision 2 of Copycat on. */
  readonly seenIndex?: LogIndex | undefined
}

/**
 * Answer to {@link KeepAliveRequest}: u64 event index, then the cluster view.
 * @experimental
 */
export interface KeepAliveResponse extends ClusterView {
  /**
   * Index of the last event that was published to the session; 0: none was. It shows a client that its server has failed to
   * deliver an event.
   */
  readonly eventIndex: LogIndex
}

/**
 * What a client learns about the cluster from answers: u32 leader, u16 count, then for each member u32 id, u16 port, string host;
 * string cluster id (empty: absent).
 */
export interface ClusterView {
  /** The leader's id; 0: unknown. */
  readonly leader: MemberId
  readonly members: readonly Member[]
  /** The unique id of the cluster. Absent if the server bootstrapped with `bootstrap: 'majority'` while members were missing. */
  readonly clusterId?: string | undefined
}

/**
 * Encodes a request for a new session.
 * @experimental
 */
export function encodeRegisterRequest(request: RegisterRequest): Uint8Array {
  const out = HeapBuffer.allocate(128)
  out.writeBytes(request.key).writeUint32(request.timeout).writeSafeInteger(request.replaces).writeBytes(request.replacedKey)
  if (request.name !== undefined) out.writeString(request.name)
  return written(out)
}

/**
 * Decodes a request for a new session.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeRegisterRequest(bytes: Uint8Array): RegisterRequest {
  return decodeWhole(bytes, 'a message', (input) => ({
    key: input.readBytes(sessionKeyBytes),
    timeout: input.readUint32(),
    replaces: input.readSafeInteger(),
    replacedKey: input.readBytes(sessionKeyBytes),
    ...(input.remaining === 0 ? {} : { name: input.readString() }),
  }))
}

/**
 * Encodes the content of the answer, without the status byte.
 * @experimental
 */
export function encodeRegisterResponse(response: RegisterResponse): Uint8Array {
  const out = HeapBuffer.allocate(256, 1 << 20)
  out.writeSafeInteger(response.session).writeUint32(response.timeout)
  writeClusterView(out, response)
  if (response.revision !== undefined) out.writeUint32(response.revision)
  return written(out)
}

/**
 * Decodes the content that `decodeResponse` returns for a registration.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeRegisterResponse(bytes: Uint8Array): RegisterResponse {
  return decodeWhole(bytes, 'a message', (input) => ({
    session: input.readSafeInteger(),
    timeout: input.readUint32(),
    ...readClusterView(input),
    ...(input.remaining === 0 ? {} : { revision: input.readUint32() }),
  }))
}

/**
 * Encodes the message that names the active revision of Copycat: u32 revision.
 * @experimental
 */
export function encodeRevisionNotice(revision: number): Uint8Array {
  return written(HeapBuffer.allocate(4, 4).writeUint32(revision))
}

/**
 * Decodes the active revision of Copycat.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeRevisionNotice(bytes: Uint8Array): number {
  return decodeWhole(bytes, 'a message', (input) => input.readUint32())
}

/**
 * Encodes a request to renew a session.
 * @experimental
 */
export function encodeKeepAliveRequest(request: KeepAliveRequest): Uint8Array {
  const out = HeapBuffer.allocate(52, 52)
  out
    .writeSafeInteger(request.session)
    .writeSafeInteger(request.acknowledgedSequence)
    .writeSafeInteger(request.eventIndex)
    .writeUint32(request.binding)
    .writeBytes(request.key)
  if (request.seenIndex !== undefined) out.writeSafeInteger(request.seenIndex)
  return written(out)
}

/**
 * Decodes a request to renew a session.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeKeepAliveRequest(bytes: Uint8Array): KeepAliveRequest {
  return decodeWhole(bytes, 'a message', (input) => ({
    session: input.readSafeInteger(),
    acknowledgedSequence: input.readSafeInteger(),
    eventIndex: input.readSafeInteger(),
    binding: input.readUint32(),
    key: input.readBytes(sessionKeyBytes),
    ...(input.remaining === 0 ? {} : { seenIndex: input.readSafeInteger() }),
  }))
}

/**
 * Encodes the content of the answer, without the status byte.
 * @experimental
 */
export function encodeKeepAliveResponse(response: KeepAliveResponse): Uint8Array {
  const out = HeapBuffer.allocate(256, 1 << 20)
  out.writeSafeInteger(response.eventIndex)
  writeClusterView(out, response)
  return written(out)
}

/**
 * Decodes the content that `decodeResponse` returns for a renewal.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeKeepAliveResponse(bytes: Uint8Array): KeepAliveResponse {
  return decodeWhole(bytes, 'a message', (input) => ({ eventIndex: input.readSafeInteger(), ...readClusterView(input) }))
}

/**
 * Reads the session id from the first 8 bytes of a `commands`, `queries` or `unregister` request.
 * @throws {ProtocolError}
 * @experimental
 */
export function requestSession(bytes: Uint8Array): SessionId {
  if (bytes.length < 8) throw new ProtocolError('a request is truncated')
  return takeSafeInteger(bytes, 0)
}

/**
 * Encodes the message that ends a session: u64 session.
 * @experimental
 */
export function encodeUnregisterRequest(session: SessionId): Uint8Array {
  const out = HeapBuffer.allocate(8, 8)
  out.writeSafeInteger(session)
  return written(out)
}

/**
 * Decodes which session a client wants to close.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeUnregisterRequest(bytes: Uint8Array): SessionId {
  return decodeWhole(bytes, 'a message', (input) => input.readSafeInteger())
}

/**
 * Encodes the leader and the members, so that a client can follow changes.
 * @experimental
 */
export function encodeClusterView(view: ClusterView): Uint8Array {
  const out = HeapBuffer.allocate(256, 1 << 20)
  writeClusterView(out, view)
  return written(out)
}

/**
 * Decodes the leader and the members that a server knows.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeClusterView(bytes: Uint8Array): ClusterView {
  return decodeWhole(bytes, 'a message', readClusterView)
}

function writeClusterView(out: HeapBuffer, view: ClusterView): void {
  out.writeUint32(view.leader).writeUint16(view.members.length)
  for (const member of view.members) out.writeUint32(member.id).writeUint16(member.port).writeString(member.host)
  out.writeString(view.clusterId ?? '')
}

function readClusterView(input: HeapBuffer): ClusterView {
  const leader = input.readUint32()

  const count = input.readUint16()
  const members: Member[] = []
  for (let member = 0; member < count; member++) {
    const id = input.readUint32()
    const port = input.readUint16()
    members.push({ id, port, host: input.readString() })
  }

  const clusterId = input.readString()
  return clusterId === '' ? { leader, members } : { leader, members, clusterId }
}

function written(out: HeapBuffer): Uint8Array {
  return out.flip().readBytes(out.remaining)
}
