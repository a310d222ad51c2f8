import { HeapBuffer } from '@copycat/buffer'
import { readSafeInteger, writeSafeInteger } from '@copycat/buffer/internal'
import type { ClientOrigin } from '@copycat/protocol'
import { recordEnd, sessionKeyBytes } from '@copycat/protocol/wire'
import { InvariantError, type LogIndex, type SessionId } from '@copycat/utils'
import { encodeOrigin, readOrigin } from './origin.ts'

/**
 * An entry of a `session` block. It is encoded as u32 length of the rest, u8 kind, then the fields in the order below: u32 for
 * the timeout, u64 for other numbers.
 */
export type SessionRecord =
  /** `client` is the hash of the session's key. The origin is three strings: account, name and address. */
  | {
      readonly kind: 'register'
      readonly client: Uint8Array
      readonly timeout: number
      readonly replaces: SessionId
      readonly origin: ClientOrigin
    }
  | {
      readonly kind: 'keepAlive'
      readonly session: SessionId
      readonly acknowledgedSequence: number
      readonly eventIndex: LogIndex
    }
  | { readonly kind: 'unregister'; readonly session: SessionId }
  /** The leader expires a session. It has no effect if a renewal of the session was logged after the index `lastRenewal`. */
  | { readonly kind: 'expire'; readonly session: SessionId; readonly lastRenewal: LogIndex }
  /** An operator ends the session. */
  | { readonly kind: 'end'; readonly session: SessionId }
  /** The leader knows of no connection to the session's client, or knows of one again. The session stays open. */
  | { readonly kind: 'disconnect' | 'reconnect'; readonly session: SessionId }

const kinds: readonly SessionRecord['kind'][] = [
  'register',
  'keepAlive',
  'unregister',
  'expire',
  'end',
  'disconnect',
  'reconnect',
]

/** The size in bytes of the fixed fields of each kind of session record. */
const fieldBytes: Readonly<Record<SessionRecord['kind'], number>> = {
  register: sessionKeyBytes + 12,
  keepAlive: 24,
  unregister: 8,
  expire: 16,
  end: 8,
  disconnect: 8,
  reconnect: 8,
}

/** Encodes one entry of a `session` block. */
export function encodeSessionRecord(record: SessionRecord): Uint8Array {
  const origin = record.kind === 'register' ? encodeOrigin(record.origin) : []
  const bytes = new Uint8Array(5 + fieldBytes[record.kind] + origin.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, bytes.length - 4, true)
  bytes[4] = kinds.indexOf(record.kind)

  switch (record.kind) {
    case 'register':
      bytes.set(record.client, 5)
      view.setUint32(5 + sessionKeyBytes, record.timeout, true)
      writeSafeInteger(view, 9 + sessionKeyBytes, record.replaces)
      bytes.set(origin, 5 + fieldBytes.register)
      break
    case 'keepAlive':
      writeSafeInteger(view, 5, record.session)
      writeSafeInteger(view, 13, record.acknowledgedSequence)
      writeSafeInteger(view, 21, record.eventIndex)
      break
    case 'unregister':
    case 'end':
    case 'disconnect':
    case 'reconnect':
      writeSafeInteger(view, 5, record.session)
      break
    case 'expire':
      writeSafeInteger(view, 5, record.session)
      writeSafeInteger(view, 13, record.lastRenewal)
  }

  return bytes
}

/**
 * Decodes the session record at `offset` of a committed block.
 * @throws {InvariantError} for an unknown kind. That is a bug, because only leaders write these records.
 */
export function decodeSessionRecord(bytes: Uint8Array, view: DataView, offset: number): SessionRecord {
  const kind = kinds[bytes[offset + 4]!]
  switch (kind) {
    case 'register':
      return {
        kind: 'register',
        client: bytes.slice(offset + 5, offset + 5 + sessionKeyBytes),
        timeout: view.getUint32(offset + 5 + sessionKeyBytes, true),
        replaces: readSafeInteger(view, offset + 9 + sessionKeyBytes),
        origin: readOrigin(HeapBuffer.wrap(bytes.subarray(offset + 5 + fieldBytes.register, recordEnd(view, offset)))),
      }
    case 'keepAlive':
      return {
        kind: 'keepAlive',
        session: readSafeInteger(view, offset + 5),
        acknowledgedSequence: readSafeInteger(view, offset + 13),
        eventIndex: readSafeInteger(view, offset + 21),
      }
    case 'expire':
      return { kind: 'expire', session: readSafeInteger(view, offset + 5), lastRenewal: readSafeInteger(view, offset + 13) }
    case 'unregister':
    case 'end':
    case 'disconnect':
    case 'reconnect':
      return { kind, session: readSafeInteger(view, offset + 5) }
    default:
      throw new InvariantError(`a session record has unknown kind ${bytes[offset + 4]}`)
  }
}
