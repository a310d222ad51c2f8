import { takeUint32 } from '@copycat/buffer/internal'
import { commandFrameHeaderBytes, queryFrameHeaderBytes } from '@copycat/protocol/wire'

/**
 * Reads the operation count from the last field of a frame's header, without validating the frame. It is capped at the frame's
 * length.
 */
export function operationCountOf(frame: 'commands' | 'queries', bytes: Uint8Array): number {
  const end = frame === 'commands' ? commandFrameHeaderBytes : queryFrameHeaderBytes
  if (bytes.length < end) return 0

  const claimedCount = takeUint32(bytes, end - 4)
  return Math.min(bytes.length, claimedCount)
}
