/** Encodes a text in UTF-8. */
export function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text)
}

/** Decodes a text from UTF-8. */
export function text(of: Uint8Array): string {
  return new TextDecoder().decode(of)
}

/** Returns `length` bytes that depend on their position and on `seed`. */
export function pattern(length: number, seed: number): Uint8Array {
  const result = new Uint8Array(length)
  for (let index = 0; index < length; index++) result[index] = (index * 31 + seed * 17 + (index >>> 8)) & 0xff
  return result
}
