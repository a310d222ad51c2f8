import { readVarint, utf8FromBytes, varintLength } from '@copycat/buffer'
import { latin1FromBytes } from '@copycat/buffer/internal'

/**
 * The most items of a list in one operation. Each item blocks a server for up to 4 microseconds, so 80 ms in all. The limit must
 * be the same on all members, because it affects the results of commands.
 * @experimental
 */
// Decides replicated state.
export const maxListLength = 20_000

/**
 * Reads the fields of one operation or message, in order.
 * @experimental
 */
export class OpaqueReader {
  private readonly bytes: Uint8Array
  private readonly end: number
  private offset: number

  constructor(bytes: Uint8Array, start: number, end: number) {
    this.bytes = bytes
    this.offset = start
    this.end = end
  }

  get isAtEnd(): boolean {
    return this.offset === this.end
  }

  /**
   * Reads a varint.
   * @throws {RangeError} when it is cut short.
   */
  varint(): number {
    // Most numbers have one byte.
    if (this.offset < this.end && this.bytes[this.offset]! < 0x80) return this.bytes[this.offset++]!

    const value = readVarint(this.bytes, this.offset, this.end)
    if (value === undefined) throw new RangeError('a number is truncated')

    this.offset += varintLength(value)
    return value
  }

  /**
   * Reads length-prefixed bytes, as `writeSizedOpaque` writes them, into a Latin-1 string.
   * @throws {RangeError} when it is cut short.
   */
  sized(): string {
    const start = this.skip(this.varint())
    return latin1FromBytes(this.bytes, start, this.offset)
  }

  /**
   * As {@link sized}, but decodes UTF-8.
   * @throws {MalformedBytesError} when the bytes are not UTF-8.
   */
  text(): string {
    const start = this.skip(this.varint())
    return utf8FromBytes(this.bytes, start, this.offset)
  }

  /** As {@link sized}, but returns a view of the bytes. */
  sizedView(): Uint8Array {
    return this.view(this.varint())
  }

  /**
   * Reads a count and that many sized values, which must be the last field.
   * @throws {RangeError} when it is cut short, or bytes are left over.
   */
  list(): string[] {
    const count = this.varint()
    if (count > maxListLength) throw new RangeError(`a list of ${count} items is too long`)
    // Each item takes at least one byte. Checked first, so that a malformed count allocates nothing.
    if (count > this.end - this.offset) throw new RangeError('a list is truncated')

    const list = Array.from({ length: count }, () => this.sized())
    this.finish()
    return list
  }

  /**
   * A view of the next `length` bytes.
   * @throws {RangeError} when there are fewer.
   */
  view(length: number): Uint8Array {
    const start = this.skip(length)
    return this.bytes.subarray(start, this.offset)
  }

  /** Reads all remaining bytes into a Latin-1 string: a last field that was written without a length. */
  rest(): string {
    const start = this.offset
    this.offset = this.end
    return latin1FromBytes(this.bytes, start, this.end)
  }

  /** As {@link rest}, but returns a view of the bytes. */
  restView(): Uint8Array {
    return this.view(this.end - this.offset)
  }

  /** @throws {RangeError} when bytes are left over. */
  finish(): void {
    if (this.offset !== this.end) throw new RangeError(`${this.end - this.offset} bytes are left over`)
  }

  /**
   * Skips `length` bytes.
   * @returns where they start.
   * @throws {RangeError} when there are fewer.
   */
  skip(length: number): number {
    const start = this.offset
    if (length > this.end - start) throw new RangeError('a key or value is truncated')

    this.offset = start + length
    return start
  }
}
