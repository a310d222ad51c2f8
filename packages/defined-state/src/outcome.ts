import { type BufferOutput, utf8Length, varintLength } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'
import { OpaqueReader, sizedLength, writeSizedOpaque } from '@copycat/protocol/codecs'

/** An event with its encoded value. */
export type EncodedEvent = readonly [name: string, value: string]

/** What handlers have done to one resource. Setting and cancelling a timer are writes to the timer's key. */
export interface Changes {
  /** The new encoded value of each key, or null if it is deleted. */
  readonly writes: ReadonlyMap<string, string | null>
  readonly events: readonly EncodedEvent[]
}

/** The changes of a handler that wrote and published nothing. */
export const noChanges: Changes = { writes: new Map(), events: [] }

/** What the leader logs in place of a command or timer of a defined resource. */
export interface HandlerOutcome extends Changes {
  /** The stamp of the state on which the handlers ran. If the resource has another one, the entry is void. */
  readonly base: number
  /** The stamp of the state afterwards. It equals {@link base} if there are no writes. */
  readonly stamp: number
  /** The encoded result, or the encoded error if the handler has failed. Its changes are then those of the migrations. */
  readonly result: string | undefined
  readonly hasFailed: boolean
}

/**
 * Writes an outcome: varint base, varint stamp; varint count of writes, each a string key and a varint that is 0 for a deletion,
 * or else the value's length plus 1, followed by the value; varint count of events, each a string name and a sized value; u8 1
 * if it has failed; and the rest is the result or error.
 */
export function encodeOutcome({ base, stamp, writes, events, result, hasFailed }: HandlerOutcome, out: BufferOutput): void {
  out.writeVarint(base).writeVarint(stamp).writeVarint(writes.size)
  for (const [key, value] of writes) {
    out.writeString(key).writeVarint(value === null ? 0 : value.length + 1)
    if (value !== null) out.writeLatin1(value)
  }

  out.writeVarint(events.length)
  for (const [name, value] of events) writeSizedOpaque(out.writeString(name), value)

  out.writeUint8(Number(hasFailed)).writeLatin1(result ?? '')
}

/**
 * Reads an outcome. The result does not refer to the bytes.
 * @throws {RangeError} when it is malformed.
 */
export function readOutcome(bytes: Uint8Array, start: number, end: number): HandlerOutcome {
  const input = new OpaqueReader(bytes, start, end)
  const base = input.varint()
  const stamp = input.varint()

  const writes = new Map<string, string | null>()
  for (let left = input.varint(); left > 0; left--) {
    const key = input.text()
    const size = input.varint()
    const offset = input.skip(Math.max(0, size - 1))
    writes.set(key, size === 0 ? null : latin1FromBytes(bytes, offset, offset + size - 1))
  }

  const events: EncodedEvent[] = []
  for (let left = input.varint(); left > 0; left--) events.push([input.text(), input.sized()])

  const hasFailed = input.varint() === 1
  return { base, stamp, writes, events, hasFailed, result: input.isAtEnd ? undefined : input.rest() }
}

/** The bytes that these writes and events add to an encoded outcome. */
export function bytesOfChanges({ writes, events }: Changes): number {
  let bytes = 0
  for (const [key, value] of writes) {
    const keyBytes = utf8Length(key)
    const size = value?.length ?? 0
    bytes += varintLength(keyBytes) + keyBytes + varintLength(size + 1) + size
  }

  for (const [name, value] of events) bytes += sizedLength(name) + sizedLength(value)
  return bytes
}
