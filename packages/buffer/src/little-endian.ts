// Safe integers in plain arrays of bytes, for a few fields, which aren't worth a `DataView`. The caller checks the array's length.
import { putUint32, takeUint32 } from '@copycat/utils/internal'
import { checkSafeInteger, joinHalves, twoTo32 } from './safe-integer.ts'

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
