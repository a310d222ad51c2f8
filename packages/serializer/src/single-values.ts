const chunkBytes = 8 * 1024
const maxTextLength = 31
const maxBinaryLength = 255

/** The buffer into which many small values are encoded. Bytes that were returned are never overwritten. */
let chunk = new Uint8Array(0)
let position = 0

/**
 * Fast path that encodes the most frequent scalar values: null, booleans, integers below 128, short ASCII strings and short byte
 * arrays. msgpackr returns the same bytes, but needs up to seven times as long.
 * @returns undefined for all other values.
 */
export function packSingle(value: unknown): Uint8Array | undefined {
  if (position + 2 + maxBinaryLength > chunk.length) {
    chunk = new Uint8Array(chunkBytes)
    position = 0
  }

  const length = write(value)
  if (length === 0) return undefined

  position += length
  return new Uint8Array(chunk.buffer, position - length, length)
}

/** Encodes `value` into the shared buffer, and returns the number of bytes. Returns 0 for a value that msgpackr must encode. */
function write(value: unknown): number {
  if (typeof value === 'string') return writeText(value)
  if (typeof value === 'number') return value >>> 0 === value && value < 0x80 ? writeByte(value) : 0
  if (typeof value === 'boolean') return writeByte(value ? 0xc3 : 0xc2)
  if (value === null) return writeByte(0xc0)
  return ArrayBuffer.isView(value) ? writeBinary(value as Uint8Array) : 0
}

function writeByte(byte: number): number {
  chunk[position] = byte
  return 1
}

function writeText(text: string): number {
  const { length } = text
  if (length > maxTextLength) return 0

  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i)
    if (code >= 0x80) return 0
    chunk[position + 1 + i] = code
  }

  chunk[position] = 0xa0 | length
  return 1 + length
}

function writeBinary(value: Uint8Array): number {
  const { length } = value
  if (length > maxBinaryLength) return 0

  chunk[position] = 0xc4
  chunk[position + 1] = length
  chunk.set(value, position + 2)
  return 2 + length
}
