/** CRC-32 of bytes, continued from a seed. */
export type Checksum = (bytes: Uint8Array, seed?: number) => number

/** The bytes of a text of ASCII characters. */
export function textBytes(text: string): Uint8Array {
  return new TextEncoder().encode(text)
}
