/**
 * Byte order of numbers. Copycat uses `'little'` by default everywhere.
 * @inline
 */
export type Endian = 'little' | 'big'

/**
 * A source of values. Every `read…` reads at {@link position} and moves the position after the value. With `at`, it reads there
 * and does not move the position. All throw `BufferUnderflowError` if the value would pass the limit.
 */
export interface BufferInput {
  /** Index of the next byte to read. */
  position: number
  /** Index of the first byte that cannot be read. */
  readonly limit: number
  /** Number of bytes from {@link position} to {@link limit}. */
  readonly remaining: number
  /** Moves {@link position} forward by `length` bytes. */
  skip(length: number): this
  /**
   * One byte, 0 or 1.
   * @throws {MalformedBytesError} for any other byte.
   */
  readBoolean(at?: number): boolean
  /** An integer from -128 to 127 in one byte. */
  readInt8(at?: number): number
  /** An integer from 0 to 255 in one byte. */
  readUint8(at?: number): number
  /** An integer from -32,768 to 32,767 in 2 bytes, in the buffer's byte order. */
  readInt16(at?: number): number
  /** An integer from 0 to 65,535 in 2 bytes, in the buffer's byte order. */
  readUint16(at?: number): number
  /** An integer from -2^23 to 2^23 - 1 in 3 bytes, in the buffer's byte order. */
  readInt24(at?: number): number
  /** An integer from 0 to 2^24 - 1 in 3 bytes, in the buffer's byte order. */
  readUint24(at?: number): number
  /** An integer from -2^31 to 2^31 - 1 in 4 bytes, in the buffer's byte order. */
  readInt32(at?: number): number
  /** An integer from 0 to 2^32 - 1 in 4 bytes, in the buffer's byte order. */
  readUint32(at?: number): number
  /** An integer from -2^63 to 2^63 - 1 in 8 bytes, in the buffer's byte order. */
  readInt64(at?: number): bigint
  /** An integer from 0 to 2^64 - 1 in 8 bytes, in the buffer's byte order. */
  readUint64(at?: number): bigint
  /**
   * An integer from 0 to 2^53 - 1 in 8 bytes.
   * @throws {MalformedBytesError} for a larger one.
   */
  readSafeInteger(at?: number): number
  /** An IEEE 754 number in 4 bytes, in the buffer's byte order. */
  readFloat(at?: number): number
  /** An IEEE 754 number in 8 bytes, in the buffer's byte order. */
  readDouble(at?: number): number
  /**
   * Unsigned LEB128 up to 2^53 - 1.
   * @throws {MalformedBytesError} for a larger number, or one with unnecessary bytes.
   */
  readVarint(at?: number): number
  /**
   * A text in UTF-8 after a varint with its length in bytes.
   * @throws {MalformedBytesError} if it is not UTF-8.
   */
  readString(at?: number): string
  /**
   * A text in UTF-8 of `length` bytes.
   * @throws {MalformedBytesError} if it is not UTF-8.
   */
  readUtf8(length: number, at?: number): string
  /** A text of `length` bytes, with one character for each byte. */
  readLatin1(length: number, at?: number): string
  /** A copy of `length` bytes, which belongs to the caller. */
  readBytes(length: number, at?: number): Uint8Array
  /** A view of `length` bytes. It is valid only until the next write or release. In-memory buffers return it without copying. */
  readView(length: number, at?: number): Uint8Array
}
