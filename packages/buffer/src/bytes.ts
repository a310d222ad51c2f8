import type { Endian } from './buffer-input.ts'
import type { ReferenceCounted } from './reference-counted.ts'

/**
 * Bytes of a fixed size, without a position: every access has an index `at`, counted from the first byte. Values, formats and
 * errors are those of `BufferInput` and `BufferOutput`. The limit is {@link size}.
 */
export interface Bytes extends ReferenceCounted {
  /** Number of bytes. */
  readonly size: number
  /** Byte order of numbers, `'little'` at first. */
  readonly endian: Endian
  /** Sets {@link endian}. Anything but `'little'` or `'big'` throws `RangeError`. */
  order(endian: Endian): this
  /**
   * Changes the size. New bytes are 0.
   * @throws {RangeError} for an invalid size.
   */
  resize(size: number): this
  /**
   * Writes everything to where the bytes are stored: to the disk for a file, nothing to do for memory. Blocks until it is done.
   */
  flush(): this
  /** One byte, 0 or 1. Any other byte throws `MalformedBytesError`. */
  readBoolean(at: number): boolean
  /** An integer from -128 to 127 in one byte. */
  readInt8(at: number): number
  /** An integer from 0 to 255 in one byte. */
  readUint8(at: number): number
  /** An integer from -32,768 to 32,767 in 2 bytes, in the buffer's byte order. */
  readInt16(at: number): number
  /** An integer from 0 to 65,535 in 2 bytes, in the buffer's byte order. */
  readUint16(at: number): number
  /** An integer from -2^23 to 2^23 - 1 in 3 bytes, in the buffer's byte order. */
  readInt24(at: number): number
  /** An integer from 0 to 2^24 - 1 in 3 bytes, in the buffer's byte order. */
  readUint24(at: number): number
  /** An integer from -2^31 to 2^31 - 1 in 4 bytes, in the buffer's byte order. */
  readInt32(at: number): number
  /** An integer from 0 to 2^32 - 1 in 4 bytes, in the buffer's byte order. */
  readUint32(at: number): number
  /** An integer from -2^63 to 2^63 - 1 in 8 bytes, in the buffer's byte order. */
  readInt64(at: number): bigint
  /** An integer from 0 to 2^64 - 1 in 8 bytes, in the buffer's byte order. */
  readUint64(at: number): bigint
  /** An integer from 0 to 2^53 - 1 in 8 bytes, in the buffer's byte order. */
  readSafeInteger(at: number): number
  /** An IEEE 754 number in 4 bytes, in the buffer's byte order. */
  readFloat(at: number): number
  /** An IEEE 754 number in 8 bytes, in the buffer's byte order. */
  readDouble(at: number): number
  /** An integer from 0 to 2^53 - 1 as unsigned LEB128, in 1 to 8 bytes. */
  readVarint(at: number): number
  /** A text in UTF-8, after a varint with its length in bytes. Throws `MalformedBytesError` if it is not UTF-8. */
  readString(at: number): string
  /** A text in UTF-8 of `length` bytes. Throws `MalformedBytesError` if it is not UTF-8. */
  readUtf8(length: number, at: number): string
  /** A text with one byte for each character. */
  readLatin1(length: number, at: number): string
  /** A copy of `length` bytes, which belongs to the caller. */
  readBytes(length: number, at: number): Uint8Array
  /**
   * A view of `length` bytes. It is valid only until the next write, resize or release. Bytes in memory are not copied for this.
   */
  readView(length: number, at: number): Uint8Array
  /** One byte, 0 or 1. */
  writeBoolean(value: boolean, at: number): this
  /** An integer from -128 to 127 in one byte. Any other value throws `RangeError`. */
  writeInt8(value: number, at: number): this
  /** An integer from 0 to 255 in one byte. Any other value throws `RangeError`. */
  writeUint8(value: number, at: number): this
  /** An integer from -32,768 to 32,767 in 2 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt16(value: number, at: number): this
  /** An integer from 0 to 65,535 in 2 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint16(value: number, at: number): this
  /** An integer from -2^23 to 2^23 - 1 in 3 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt24(value: number, at: number): this
  /** An integer from 0 to 2^24 - 1 in 3 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint24(value: number, at: number): this
  /** An integer from -2^31 to 2^31 - 1 in 4 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt32(value: number, at: number): this
  /** An integer from 0 to 2^32 - 1 in 4 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint32(value: number, at: number): this
  /** An integer from -2^63 to 2^63 - 1 in 8 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt64(value: bigint, at: number): this
  /** An integer from 0 to 2^64 - 1 in 8 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint64(value: bigint, at: number): this
  /** An integer from 0 to 2^53 - 1 in 8 bytes, in the buffer's byte order. */
  writeSafeInteger(value: number, at: number): this
  /** A number that is rounded to 32 bits, in the buffer's byte order. */
  writeFloat(value: number, at: number): this
  /** An IEEE 754 number in 8 bytes, in the buffer's byte order. */
  writeDouble(value: number, at: number): this
  /** An integer from 0 to 2^53 - 1 as unsigned LEB128, in 1 to 8 bytes. */
  writeVarint(value: number, at: number): this
  /** A text in UTF-8, after a varint with its length in bytes. A lone surrogate throws `RangeError`. */
  writeString(text: string, at: number): this
  /** The text in UTF-8, without its length. A lone surrogate throws `RangeError`. */
  writeUtf8(text: string, at: number): this
  /** A text with one byte for each character. A character above U+00FF throws `RangeError`. */
  writeLatin1(text: string, at: number): this
  /** Copies `bytes`, without their length. */
  writeBytes(bytes: Uint8Array, at: number): this
}
