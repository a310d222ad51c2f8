import { OutdatedCodeError } from '@copycat/state-machine/runtime'

/** Sent by a member that stops with an error, so that `health()` of the others can report why it is missing. */
export interface StopNotification {
  /** Whether the sender stopped because its code is too old to apply the log. */
  readonly isOutdated: boolean
  readonly reason: string
}

/** Longest reason in bytes. */
const maxReasonBytes = 2_048

export function encodeStopNotification(error: Error): Uint8Array {
  const reason = new TextEncoder().encode(error.message).subarray(0, maxReasonBytes)
  return Uint8Array.of(error instanceof OutdatedCodeError ? 1 : 0, ...reason)
}

export function decodeStopNotification(bytes: Uint8Array): StopNotification {
  return { isOutdated: bytes[0] === 1, reason: new TextDecoder().decode(bytes.subarray(1, 1 + maxReasonBytes)) }
}
