import { commandFrameHeaderBytes, queryFrameHeaderBytes } from '@copycat/protocol/wire'

/**
 * Reads the operation count from the last field of a frame's header, without validating the frame. It is capped at the frame's
 * length.
 */
export function operationCountOf(frame: 'commands' | 'queries', bytes: Uint8Array): number {
  const end = frame === 'commands' ? commandFrameHeaderBytes : queryFrameHeaderBytes
  if (bytes.length < end) return 0

  const claimedCount = new DataView(bytes.buffer, bytes.byteOffset).getUint32(end - 4, true)
  return Math.min(bytes.length, claimedCount)
}
