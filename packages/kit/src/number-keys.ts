/** Length of the strings that {@link numberKey} returns. */
export const numberKeyLength = 8

/** Encodes a non-negative safe integer as a part of a string key. The strings have one length, and sort like the numbers. */
export function numberKey(number: number): string {
  const high = Math.floor(number / 2 ** 28)
  const low = number % 2 ** 28
  const a = high >>> 21
  const b = (high >>> 14) & 127
  const c = (high >>> 7) & 127
  const d = high & 127
  return String.fromCharCode(a, b, c, d, low >>> 21, (low >>> 14) & 127, (low >>> 7) & 127, low & 127)
}

/** Decodes the {@link numberKey} that begins at offset `start` of a key. */
export function numberAt(key: string, start: number): number {
  let number = 0
  for (let offset = start; offset < start + numberKeyLength; offset++) number = number * 128 + key.charCodeAt(offset)
  return number
}
