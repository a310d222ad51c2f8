/** UTF-16 code units that are converted in one call. More arguments could overflow the stack. */
const unitsAtOnce = 2048

/** The UTF-16 units of a string, little endian. */
export function utf16Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length * 2)
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    bytes[i * 2] = unit
    bytes[i * 2 + 1] = unit >> 8
  }
  return bytes
}

/** Decodes the result of {@link utf16Bytes}. A trailing odd byte is ignored. */
export function utf16Text(bytes: Uint8Array): string {
  const units = Uint16Array.from({ length: bytes.length >> 1 }, (_, i) => bytes[i * 2]! | (bytes[i * 2 + 1]! << 8))
  let text = ''
  for (let offset = 0; offset < units.length; offset += unitsAtOnce)
    text += String.fromCharCode(...units.subarray(offset, offset + unitsAtOnce))
  return text
}
