import { MalformedBytesError } from './errors.ts'

export const twoTo32 = 0x1_0000_0000

/**
 * Reads a non-negative safe integer at `at`: 8 bytes, little endian. It uses two 32-bit halves instead of a BigInt, which would
 * cost 4 to 10 times as much in hot loops.
 * @throws {RangeError} if the view ends before `at + 8`.
 * @throws {MalformedBytesError} if the stored number is above 2^53 - 1.
 */
export function readSafeInteger(view: DataView, at: number): number {
  return joinHalves(view.getUint32(at + 4, true), view.getUint32(at, true), at)
}

/** @param at where the number was read, for the error. */
export function joinHalves(high: number, low: number, at: number): number {
  // V8 boxes the result of the multiplication however small it is, and then stores every field that it reaches as a double.
  if (high === 0) return low
  if (high > 0x1f_ffff) throw new MalformedBytesError(`integer at ${at} is beyond 2^53 - 1`)
  return high * twoTo32 + low
}

export function checkSafeInteger(value: number): void {
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${value} is not a non-negative safe integer`)
}

/**
 * Writes an integer for `readSafeInteger`.
 * @param value from 0 to 2^53 - 1.
 * @throws {RangeError} for any other value, or if the view ends before `at + 8`.
 */
export function writeSafeInteger(view: DataView, at: number, value: number): void {
  checkSafeInteger(value)
  // Write the high half first: if the view is too short, this fails before anything is written.
  view.setUint32(at + 4, value / twoTo32, true)
  view.setUint32(at, value >>> 0, true)
}
