import { putSafeInteger, putUint32, readSafeInteger } from '@copycat/buffer/internal'
import { ProtocolError } from './errors.ts'
import { isRecord, recordEnd, recordSequence, recordSession } from './record.ts'

/**
 * A message of type `commands`: u64 session, u64 first sequence, u32 count, then the records of this many commands of this
 * session. Their sequence numbers follow each other without a gap.
 * @experimental
 */
export interface CommandFrame {
  readonly session: number
  readonly firstSequence: number
  readonly count: number
}

/**
 * The size in bytes of a command frame's header, which precedes the first record.
 * @experimental
 */
export const commandFrameHeaderBytes = 20

/**
 * Encodes the header only. The records follow it in the message.
 * @experimental
 */
export function encodeCommandFrameHeader(frame: CommandFrame): Uint8Array {
  const bytes = new Uint8Array(commandFrameHeaderBytes)
  putSafeInteger(bytes, 0, frame.session)
  putSafeInteger(bytes, 8, frame.firstSequence)
  putUint32(bytes, 16, frame.count)
  return bytes
}

/**
 * Reads the header and checks every record. After that the leader may log the records as they are.
 * @throws {ProtocolError} when the frame does not contain what its header says.
 * @experimental
 */
export function checkCommandFrame(bytes: Uint8Array, view: DataView): CommandFrame {
  if (bytes.length < commandFrameHeaderBytes) throw new ProtocolError('a command frame is truncated')

  const session = readSafeInteger(view, 0)
  const firstSequence = readSafeInteger(view, 8)
  const count = view.getUint32(16, true)

  let offset = commandFrameHeaderBytes
  for (let record = 0; record < count; record++) {
    if (
      !isRecord(view, offset, bytes.length)
      || recordSession(view, offset) !== session
      || recordSequence(view, offset) !== firstSequence + record
    ) {
      throw new ProtocolError(`record ${record} of a command frame is malformed`)
    }
    offset = recordEnd(view, offset)
  }

  if (count === 0 || firstSequence === 0 || offset !== bytes.length)
    throw new ProtocolError('a command frame does not match its header')
  return { session, firstSequence, count }
}
