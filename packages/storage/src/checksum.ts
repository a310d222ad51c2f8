/** CRC-32 of bytes, continued from a seed. */
export type Checksum = (bytes: Uint8Array, seed?: number) => number

/** The bytes of a text of ASCII characters. */
export function textBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length)
  for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index)
  return bytes
}
