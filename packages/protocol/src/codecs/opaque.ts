import type { BufferOutput } from '@copycat/buffer'
import { latin1FromBytes, writeLatin1 } from '@copycat/buffer/internal'

/**
 * An encoded key or value, which servers do not decode. Servers store it as a string of one character per byte, which is compact
 * and immutable, and equal exactly if the bytes are. Clients use the bytes themselves.
 */
export type Opaque = string | Uint8Array

/**
 * Converts an encoded value to the form that servers store: a string with one character per byte.
 * @experimental
 */
export function opaqueText(opaque: Opaque): string {
  return typeof opaque === 'string' ? opaque : latin1FromBytes(opaque)
}

/**
 * Converts an encoded value to the form that clients send and receive: a byte array.
 * @experimental
 */
export function opaqueBytes(opaque: Opaque): Uint8Array {
  if (typeof opaque !== 'string') return opaque

  const bytes = new Uint8Array(opaque.length)
  writeLatin1(bytes, 0, opaque)
  return bytes
}

/** Writes the bytes without a length. Only for the last field of an operation. */
export function writeOpaque(out: BufferOutput, opaque: Opaque): void {
  if (typeof opaque === 'string') out.writeLatin1(opaque)
  else out.writeBytes(opaque)
}

/**
 * Writes a varint of the length, then the bytes.
 * @experimental
 */
export function writeSizedOpaque(out: BufferOutput, opaque: Opaque): void {
  out.writeVarint(opaque.length)
  writeOpaque(out, opaque)
}
