/**
 * A target for values. Every `write…` writes at {@link position} and moves the position after the value. With `at`, it writes
 * there and does not move the position. All return `this`. They throw `RangeError` if the value does not fit its field, and
 * `BufferOverflowError` if it would pass the limit; nothing is written then.
 */
export interface BufferOutput {
  /** Index of the next byte to write. */
  position: number
  /** Index of the first byte that cannot be written. */
  readonly limit: number
  /** Moves {@link position} forward by `length` bytes without changing them. */
  skip(length: number): this
  /** One byte, 0 or 1. */
  writeBoolean(value: boolean, at?: number): this
  /** An integer from -128 to 127 in one byte. Any other value throws `RangeError`. */
  writeInt8(value: number, at?: number): this
  /** An integer from 0 to 255 in one byte. Any other value throws `RangeError`. */
  writeUint8(value: number, at?: number): this
  /** An integer from -32,768 to 32,767 in 2 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt16(value: number, at?: number): this
  /** An integer from 0 to 65,535 in 2 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint16(value: number, at?: number): this
  /** An integer from -2^23 to 2^23 - 1 in 3 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt24(value: number, at?: number): this
  /** An integer from 0 to 2^24 - 1 in 3 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint24(value: number, at?: number): this
  /** An integer from -2^31 to 2^31 - 1 in 4 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt32(value: number, at?: number): this
  /** An integer from 0 to 2^32 - 1 in 4 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint32(value: number, at?: number): this
  /** An integer from -2^63 to 2^63 - 1 in 8 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeInt64(value: bigint, at?: number): this
  /** An integer from 0 to 2^64 - 1 in 8 bytes, in the buffer's byte order. Any other value throws `RangeError`. */
  writeUint64(value: bigint, at?: number): this
  /** An integer from 0 to 2^53 - 1 in 8 bytes. Faster than a BigInt. */
  writeSafeInteger(value: number, at?: number): this
  /** A number that is rounded to 32 bits. */
  writeFloat(value: number, at?: number): this
  /** An IEEE 754 number in 8 bytes, in the buffer's byte order. */
  writeDouble(value: number, at?: number): this
  /** Unsigned LEB128, 0 to 2^53 - 1, 1 to 8 bytes. */
  writeVarint(value: number, at?: number): this
  /**
   * A varint with the length in bytes, then the text in UTF-8.
   * @throws {RangeError} if the text has a lone surrogate.
   */
  writeString(text: string, at?: number): this
  /**
   * The text in UTF-8, without its length.
   * @throws {RangeError} if the text has a lone surrogate.
   */
  writeUtf8(text: string, at?: number): this
  /**
   * The text with one byte for each character.
   * @throws {RangeError} if a character is above U+00FF.
   */
  writeLatin1(text: string, at?: number): this
  /** Copies `bytes`. A string or any other value that isn't a byte array throws `TypeError`. */
  writeBytes(bytes: Uint8Array, at?: number): this
}
