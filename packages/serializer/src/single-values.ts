const chunkBytes = 32 * 1024
/** Longer values get memory of their own. */
const maxSharedBytes = 4 * 1024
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
  reserve(2 + maxBinaryLength)

  const length = write(value)
  return length === 0 ? undefined : take(length)
}

/** Copies an encoded value to memory that is never overwritten. Small values share it, because a new buffer is slow. */
export function copyValue(bytes: Uint8Array): Uint8Array {
  if (bytes.length > maxSharedBytes) return bytes.slice()

  reserve(bytes.length)
  chunk.set(bytes, position)
  return take(bytes.length)
}

function reserve(length: number): void {
  if (position + length <= chunk.length) return

  chunk = new Uint8Array(chunkBytes)
  position = 0
}

function take(length: number): Uint8Array {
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
