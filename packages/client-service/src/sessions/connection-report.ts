import { HeapBuffer } from '@copycat/buffer'
import { ProtocolError } from '@copycat/protocol'
import type { SessionId } from '@copycat/utils'

const kinds = ['all', 'connected', 'disconnected'] as const

/** A follower tells the leader which sessions have their client connected to it. `all` replaces its earlier reports. */
export interface ConnectionReport {
  readonly kind: (typeof kinds)[number]
  readonly sessions: readonly SessionId[]
}

export function encodeConnectionReport({ kind, sessions }: ConnectionReport): Uint8Array {
  const out = HeapBuffer.allocate(1 + 8 * sessions.length).writeUint8(kinds.indexOf(kind))
  for (const session of sessions) out.writeSafeInteger(session)
  return out.bytes.subarray(0, out.position)
}

/** @throws {ProtocolError} {RangeError} if the report is malformed. */
export function decodeConnectionReport(bytes: Uint8Array): ConnectionReport {
  const input = HeapBuffer.wrap(bytes)
  const kind = kinds[input.readUint8()]
  if (kind === undefined || bytes.length % 8 !== 1) throw new ProtocolError('a report of connected clients is malformed')

  return { kind, sessions: Array.from({ length: (bytes.length - 1) / 8 }, () => input.readSafeInteger()) }
}
