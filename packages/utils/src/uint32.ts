// Little-endian integers in plain arrays of bytes. For a few fields this is cheaper than a `DataView`, whose constructor costs
// as much as a small message, and makes V8 move a small array off its heap. The caller checks that the array is long enough.

export function takeUint32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0
}

export function putUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value
  bytes[at + 1] = value >>> 8
  bytes[at + 2] = value >>> 16
  bytes[at + 3] = value >>> 24
}
