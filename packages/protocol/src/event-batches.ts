import { putSafeInteger, putUint32, takeSafeInteger, takeUint32 } from '@copycat/buffer/internal'
import type { LogIndex, SessionId } from '@copycat/utils'
import { ProtocolError } from './errors.ts'

/**
 * The events that one log entry published to one session, including those of timers and session hooks that ran with the entry.
 * @experimental
 */
export interface EventBatch {
  readonly index: LogIndex
  /** Index of the session's batch before this one, even if that batch was lost; 0: this is the first. */
  readonly previousIndex: LogIndex
  /**
   * The events in the order of publishing. An empty list means that the session's events up to `index` are lost, except those
   * that the client has.
   */
  readonly events: readonly Uint8Array[]
}

/**
 * A message of type `events`. A server sends it, without an answer, to the client that bound its session to this connection: u64
 * session, u32 binding, then batches in ascending order until the end. Each batch: u64 index, u64 previous index, u32 count, and
 * for each event u32 length and the bytes.
 */
export interface EventsMessage {
  readonly session: SessionId
  /**
   * The binding number, which grows each time the client binds its session to a connection. The client ignores events with an
   * earlier number.
   */
  readonly binding: number
  readonly batches: readonly EventBatch[]
}

const messageHeaderBytes = 12
const batchHeaderBytes = 20

/** The encoded size of a batch of events, in bytes. */
function eventBatchBytes({ events }: EventBatch): number {
  let bytes = batchHeaderBytes
  for (const event of events) bytes += 4 + event.length
  return bytes
}

/**
 * Encodes events for the client of one session.
 * @experimental
 */
export function encodeEvents({ session, binding, batches }: EventsMessage): Uint8Array {
  const bytes = new Uint8Array(batches.reduce((sum, batch) => sum + eventBatchBytes(batch), messageHeaderBytes))
  putSafeInteger(bytes, 0, session)
  putUint32(bytes, 8, binding)

  let offset = messageHeaderBytes
  for (const { index, previousIndex, events } of batches) {
    putSafeInteger(bytes, offset, index)
    putSafeInteger(bytes, offset + 8, previousIndex)
    putUint32(bytes, offset + 16, events.length)
    offset += batchHeaderBytes

    for (const event of events) {
      putUint32(bytes, offset, event.length)
      bytes.set(event, offset + 4)
      offset += 4 + event.length
    }
  }

  return bytes
}

/**
 * Reads the session id from a message of events, or returns 0 if it is too short. Several clients may share a connection.
 * @experimental
 */
export function eventsSession(bytes: Uint8Array): SessionId {
  return bytes.length < messageHeaderBytes ? 0 : takeSafeInteger(bytes, 0)
}

/**
 * Decodes the events that a server has sent.
 * @param bytes the decoded events are views of these bytes.
 * @throws {ProtocolError}
 * @experimental
 */
export function decodeEvents(bytes: Uint8Array): EventsMessage {
  if (bytes.length < messageHeaderBytes) throw new ProtocolError('an event message is truncated')

  const batches: EventBatch[] = []
  for (let offset = messageHeaderBytes; offset < bytes.length;) {
    if (offset + batchHeaderBytes > bytes.length) throw new ProtocolError('a batch of events is truncated')

    const index = takeSafeInteger(bytes, offset)
    const previousIndex = takeSafeInteger(bytes, offset + 8)
    const count = takeUint32(bytes, offset + 16)
    offset += batchHeaderBytes

    const events: Uint8Array[] = []
    while (events.length < count) {
      const end = offset + 4 > bytes.length ? Infinity : offset + 4 + takeUint32(bytes, offset)
      if (end > bytes.length) throw new ProtocolError('an event is truncated')
      events.push(bytes.subarray(offset + 4, end))
      offset = end
    }

    batches.push({ index, previousIndex, events })
  }

  return { session: takeSafeInteger(bytes, 0), binding: takeUint32(bytes, 8), batches }
}
