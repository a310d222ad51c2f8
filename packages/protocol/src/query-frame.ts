import { putSafeInteger, putUint32, readSafeInteger } from '@copycat/buffer/internal'
import { type Consistency, consistencyFromByte, consistencyToByte } from './consistency.ts'
import { ProtocolError } from './errors.ts'

/**
 * A message of type `queries`: u64 session, u64 index, u64 sequence, u8 level, u32 staleness, u32 count, then for each query u32
 * length and payload.
 * @experimental
 */
export interface QueryFrame {
  readonly session: number
  /** The highest log index that this client has seen. The answer must reflect a state at least that new. */
  readonly index: number
  /**
   * The answer must show the effects of all commands of the session up to this sequence number. 0 means that there is no such
   * requirement.
   */
  readonly sequence: number
  readonly consistency: Consistency
  /**
   * Only for `SERIALIZABLE`: the answering server must have heard from the leader within this many milliseconds. Infinity: any
   * server may answer. undefined: within an election timeout.
   */
  readonly maxStaleness: number | undefined
  readonly count: number
}

/**
 * The size in bytes of a query frame's header, which precedes the first query.
 * @experimental
 */
export const queryFrameHeaderBytes = 33

/** The wire values of `maxStaleness` for undefined and for Infinity. All values between them are milliseconds. */
const stalenessUnnamed = 0
const stalenessUnlimited = 0xffff_ffff

/**
 * Encodes the header only. The queries follow it in the message.
 * @experimental
 */
export function encodeQueryFrameHeader(frame: QueryFrame): Uint8Array {
  const bytes = new Uint8Array(queryFrameHeaderBytes)
  putSafeInteger(bytes, 0, frame.session)
  putSafeInteger(bytes, 8, frame.index)
  putSafeInteger(bytes, 16, frame.sequence)
  bytes[24] = consistencyToByte(frame.consistency)
  putUint32(bytes, 25, stalenessToWire(frame.maxStaleness))
  putUint32(bytes, 29, frame.count)
  return bytes
}

/**
 * Reads the header and checks the lengths of all queries.
 * @throws {ProtocolError}
 * @experimental
 */
export function checkQueryFrame(bytes: Uint8Array, view: DataView): QueryFrame {
  if (bytes.length < queryFrameHeaderBytes) throw new ProtocolError('a query frame is truncated')
  const consistency = consistencyFromByte(view.getUint8(24))
  if (consistency === undefined) throw new ProtocolError(`a query frame has the unknown consistency level ${view.getUint8(24)}`)

  const count = view.getUint32(29, true)
  let offset = queryFrameHeaderBytes
  for (let query = 0; query < count; query++) {
    if (offset + 4 > bytes.length) throw new ProtocolError('a query frame is truncated')
    offset += 4 + view.getUint32(offset, true)
  }
  if (count === 0 || offset !== bytes.length) throw new ProtocolError('a query frame does not match its header')

  return {
    session: readSafeInteger(view, 0),
    index: readSafeInteger(view, 8),
    sequence: readSafeInteger(view, 16),
    consistency,
    maxStaleness: stalenessFromWire(view.getUint32(25, true)),
    count,
  }
}

function stalenessToWire(millis: number | undefined): number {
  if (millis === undefined) return stalenessUnnamed
  return millis === Infinity ? stalenessUnlimited : Math.min(stalenessUnlimited - 1, Math.max(1, Math.floor(millis)))
}

function stalenessFromWire(value: number): number | undefined {
  if (value === stalenessUnnamed) return undefined
  return value === stalenessUnlimited ? Infinity : value
}
