import type { Parts } from '@copycat/transport'
import { assert, ConfigurationError } from '@copycat/utils'

/**
 * The header of a batch: the frames that were sent within one turn of the event loop. Little-endian:
 *
 *      0  u32  CRC-32 of the rest of the batch
 *      4  u32  length of the frames in bytes
 *      8       complete frames, one after the other
 *
 * The checksum comes first, so that the covered bytes are contiguous and need only one call. With shared-secret authentication
 * and no channel binding, a MAC of 16 bytes replaces it (`batch-tags.ts`).
 */
export const batchHeaderBytes = 8

/**
 * Most bytes of frames in one batch. A batch is checked and delivered only when it is complete. A larger frame has a batch of its
 * own.
 */
export const maxBatchBytes = 65_536

/**
 * The header of a frame, little-endian:
 *
 *      0  u32  length of the body in bytes
 *      4  u8   kind
 *      5  u8   reserved, 0
 *      6  u16  type of the message; 0 for ping and pong
 *      8  u32  correlation: connects a request with its answer; 0 for other frames
 */
export const frameHeaderBytes = 12

/** The kinds of frames, with their numbers in the protocol. */
export const FrameKind = {
  request: 1,
  response: 2,
  /** Answers a request that could not be handled. Body: u8 `FailureReason`, then a text in UTF-8. */
  failure: 3,
  message: 4,
  ping: 5,
  pong: 6,
} as const

/** The number of a {@link FrameKind}. */
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind]

/** Why a request failed at the other side. */
export const FailureReason = { noHandler: 1, handlerThrew: 2, responseTooLarge: 3 } as const

/** The number of a {@link FailureReason}. */
export type FailureReason = (typeof FailureReason)[keyof typeof FailureReason]

/** Computes CRC-32 of bytes, continued from a seed: `Context.checksum`. */
export type Checksum = (bytes: Uint8Array, seed?: number) => number

/**
 * Checks the type and the parts of a message.
 * @returns the length of its body.
 */
export function messageLength(type: number, parts: Parts): number {
  assert(
    Number.isInteger(type) && type >= 0 && type <= 0xffff,
    () => `a message type must be an integer from 0 to 65535, not ${type}`,
  )

  return partsLength(parts)
}

/**
 * Returns the length of all parts together.
 * @throws {ConfigurationError} if they are not bytes. Copying a string, for example, would silently turn it into zeros.
 */
export function partsLength(parts: Parts): number {
  if (!Array.isArray(parts)) throw notBytesError(parts)

  let bytes = 0
  for (const part of parts as Parts) {
    if (!isBytes(part)) throw notBytesError(parts)
    bytes += part.length
  }

  return bytes
}

/** Unlike `instanceof`, this accepts the bytes of another realm, such as a `Buffer` under Jest. */
function isBytes(part: Uint8Array): boolean {
  return ArrayBuffer.isView(part) && part.BYTES_PER_ELEMENT === 1
}

function notBytesError(parts: unknown): ConfigurationError {
  const rule = 'must be an array of Uint8Arrays'
  return new ConfigurationError('parts', parts, rule, `a message ${rule}: to send text, pass [new TextEncoder().encode(text)]`)
}
