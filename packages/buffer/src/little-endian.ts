// Integers in plain arrays of bytes. For a few fields this is cheaper than a `DataView`, whose constructor costs as much as a
// small message, and makes V8 move a small array off its heap. The caller checks that the array is long enough.
import { checkSafeInteger, joinHalves, twoTo32 } from './safe-integer.ts'

export function takeUint32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0
}

export function putUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value
  bytes[at + 1] = value >>> 8
  bytes[at + 2] = value >>> 16
  bytes[at + 3] = value >>> 24
}

/** @throws {MalformedBytesError} if the stored number is above 2^53 - 1. */
export function takeSafeInteger(bytes: Uint8Array, at: number): number {
  return joinHalves(takeUint32(bytes, at + 4), takeUint32(bytes, at), at)
}

/**
 * Writes into 8 bytes that are still zero, as those of a new array are.
 * @throws {RangeError} unless the value is from 0 to 2^53 - 1.
 */
export function putSafeInteger(bytes: Uint8Array, at: number, value: number): void {
  checkSafeInteger(value)
  putUint32(bytes, at, value)
  if (value >= twoTo32) putUint32(bytes, at + 4, value / twoTo32)
}
