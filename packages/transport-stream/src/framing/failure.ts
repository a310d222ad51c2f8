import { TransportError } from '@copycat/transport'
import { FailureReason } from './frame.ts'

const maxTextBytes = 1024

/** Encodes the body of a failure frame: u8 reason, then a text in UTF-8 of at most 1 KiB. */
export function encodeFailure(reason: FailureReason, text: string): Uint8Array {
  const bytes = new Uint8Array(1 + maxTextBytes)
  bytes[0] = reason
  const { written } = new TextEncoder().encodeInto(text, bytes.subarray(1))
  return bytes.subarray(0, 1 + written)
}

/**
 * Returns the error for a request that failed at the other side. It is `not-applied` only if there was no handler. A response
 * that is too large has its own code, because a repeated request would fail again.
 */
export function decodeFailure(body: Uint8Array): TransportError {
  const reason = body[0]
  const text = new TextDecoder().decode(body.subarray(1))
  return new TransportError(
    reason === FailureReason.responseTooLarge ? 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE' : 'COPYCAT_TRANSPORT_REMOTE_FAILURE',
    `the request failed on the other side: ${text}`,
    { outcome: reason === FailureReason.noHandler ? 'not-applied' : 'unknown' },
  )
}
