/**
 * Length of the strings that {@link numberKey} returns.
 * @experimental
 */
// Decides replicated state.
export const numberKeyLength = 8

/**
 * Encodes a non-negative safe integer as a part of a string key. The strings have one length, and sort like the numbers.
 * @experimental
 */
export function numberKey(number: number): string {
  // Each character is one digit in base 128. Bit operators take only 32 bits, so the number is split into halves of four digits.
  const high = Math.floor(number / 2 ** 28)
  const low = number % 2 ** 28

  return String.fromCharCode(
    high >>> 21,
    (high >>> 14) & 127,
    (high >>> 7) & 127,
    high & 127,
    low >>> 21,
    (low >>> 14) & 127,
    (low >>> 7) & 127,
    low & 127,
  )
}

/**
 * Decodes the {@link numberKey} that begins at offset `start` of a key.
 * @experimental
 */
export function numberAt(key: string, start: number): number {
  let number = 0
  for (let offset = start; offset < start + numberKeyLength; offset++) number = number * 128 + key.charCodeAt(offset)
  return number
}
