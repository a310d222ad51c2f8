import { MalformedBytesError } from './errors.ts'

/** Longest varint in bytes: 2^53 - 1 in groups of 7 bits. */
export const maxVarintBytes = 8

/** Returns the length of `value` as unsigned LEB128: 1 byte below 128, then one more for every 7 bits. */
export function varintLength(value: number): number {
  if (value < 0x80) return 1
  if (value < 0x4000) return 2
  if (value < 0x20_0000) return 3
  if (value < 0x1000_0000) return 4
  return 4 + varintLength(Math.floor(value / 0x1000_0000))
}

/**
 * Writes `value` as unsigned LEB128, and returns its length in bytes. The caller must check that there is enough space.
 * @param value from 0 to 2^53 - 1.
 * @throws {RangeError} for any other value.
 */
export function writeVarint(bytes: Uint8Array, at: number, value: number): number {
  if (!Number.isSafeInteger(value) || value < 0) throw new RangeError(`${value} is not a non-negative safe integer`)

  let rest = value
  let end = at

  // Use division as long as a shift would overflow. A mask reads the low 32 bits of any safe integer.
  while (rest >= 0x8000_0000) {
    bytes[end++] = (rest & 0x7f) | 0x80
    rest = Math.floor(rest / 0x80)
  }

  while (rest >= 0x80) {
    bytes[end++] = (rest & 0x7f) | 0x80
    rest >>>= 7
  }

  bytes[end++] = rest
  return end - at
}

/**
 * Reads the unsigned LEB128 number at `at`. Its length is {@link varintLength}, because only the shortest form is accepted, so
 * that every number has exactly one form. Returns `undefined` if the bytes end too early.
 * @param end index of the first byte after the input.
 * @param place index of the number for error messages, if `bytes` are a part of something larger.
 * @default at
 * @throws {MalformedBytesError} for a number above 2^53 - 1, or one with unnecessary bytes.
 */
export function readVarint(bytes: Uint8Array, at: number, end: number, place: number = at): number | undefined {
  let value = 0
  let scale = 1

  for (let i = at; i < end; i++) {
    const byte = bytes[i]!
    value += (byte & 0x7f) * scale
    if (value > Number.MAX_SAFE_INTEGER || i - at >= maxVarintBytes)
      throw new MalformedBytesError(`varint at ${place} is beyond 2^53 - 1`)

    if (byte < 0x80) {
      if (byte === 0 && i > at) throw new MalformedBytesError(`varint at ${place} has unnecessary bytes`)
      return value
    }

    scale *= 0x80
  }

  return undefined
}
